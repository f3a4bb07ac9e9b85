package light

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"weir/client"
	"weir/client/api"
	"weir/client/sealed"
	"weir/stream/value"
)

// testSealed checks that psql sees the plaintext of a sealed column, and NULL for values sealed for
// other readers.
func testSealed(t *testing.T, w *world) {
	w.run(t, "CREATE STREAM bills (meter text, price bytea NOT NULL)",
		"CREATE MATERIALIZED VIEW cells AS SELECT price, count(*) AS n FROM bills GROUP BY price",
		"CREATE TABLE offers (id int PRIMARY KEY, price bytea, n int)",
		"CREATE INDEX offers_price ON offers (price)", "CREATE INDEX offers_n ON offers (n)",
		"CREATE TABLE sealed_keys ("+sealed.Columns+")",
		"CREATE STREAM locked (price bytea)", `INSERT INTO locked VALUES ('\x00')`,
		"GRANT SELECT ON bills, cells, offers, sealed_keys TO stranger") // locked must not affect them
	who, as := [2]*age.X25519Identity{}, value.Type{Kind: value.Numeric}
	for i, price := range []string{"12.50", "8.25"} {
		var err error
		//lint:ignore SA1019 the identities that Weir generates are X25519 keys
		if who[i], err = age.GenerateX25519Identity(); err != nil {
			t.Fatal(err)
		}
		key := sealed.NewKey()
		envelope, err := key.Wrap([]age.Recipient{who[i].Recipient()})
		if err != nil {
			t.Fatal(err)
		}
		n, fault := value.ParseWide(price, as)
		if fault != nil {
			t.Fatal(fault)
		}
		seal := func(relation string) string {
			col, err := key.SealColumn(sealed.Location{
				Genesis: w.root.Genesis.Hash, Relation: w.relation(t, relation).ID, Column: 1,
			}, value.FromDatums(as, n))
			if err != nil {
				t.Fatal(err)
			}
			return fmt.Sprintf(`'\x%x'`, col.Text(0))
		}
		w.run(t, fmt.Sprintf(`INSERT INTO sealed_keys VALUES ('\x%s', '\x%x')`, key.ID(), envelope),
			fmt.Sprintf("INSERT INTO offers VALUES (%d, %s, 5)", i, seal("offers")),
			fmt.Sprintf("INSERT INTO offers VALUES (%d, %s, 6)", i+5, seal("bills")), // wrong table
			fmt.Sprintf("INSERT INTO bills VALUES ('m%d', %s)", i, seal("bills")))
		if i == 0 {
			w.run(t, "ALTER TABLE offers ADD COLUMN more text DEFAULT 'x'")
		}
	}
	pg, web := w.serve(t, io.Discard, w.stranger(t), func(o *Options) {
		o.Sealed = []Sealed{
			{Relation: "locked", Column: "price"},
			{Relation: "bills", Column: "price"},
			{Relation: "offers", Column: "price"},
		}
		o.Identities = []age.Identity{who[0]}
	}, w.url)
	for deadline := time.Now().Add(2 * time.Minute); time.Now().Before(deadline); {
		if strings.HasSuffix(psql(t, pg, "SELECT count(*) FROM cells"), "\n2\n") {
			break // the newest block is proven by the next one
		}
	}
	checkListed(t, web, "locked")
	got := psql(t, pg, "SELECT meter, price FROM bills ORDER BY meter",
		"SELECT sum(price) * 2 FROM bills WHERE price > 12.4", `\d bills`, "SELECT count(*) FROM cells",
		"SELECT id, price, more FROM offers ORDER BY id LIMIT 9", `\d offers`,
		"SELECT 'by n', price + 1 FROM offers WHERE n = 5 AND price IS NOT NULL",
		"SELECT 'by price', id FROM offers WHERE price = 12.5")
	for _, want := range []string{
		"0|12.50|x\n1||x\n5||x\n6||x\n", "by n|13.50\n", "by price|0\n",
		"m0|12.50\nm1|\n", "\n25.00\n", "price|numeric", "\n2\n",
		"a value of price is shown as NULL: it is sealed for other readers",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("without %q:\n%s", want, got)
		}
	}
}

// checkListed checks that the console lists a relation, even one that may not be read.
func checkListed(t *testing.T, web, name string) {
	t.Helper()
	c, err := client.New(web)
	if err != nil {
		t.Fatal(err)
	}
	b, err := c.Ask(t.Context(), http.MethodGet, api.PathRelations, nil)
	if err != nil || !strings.Contains(string(b), `"`+name+`"`) {
		t.Errorf("the relations are %s, %v", b, err)
	}
}

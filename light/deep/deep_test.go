package deep

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/app/auth"
	"weir/app/link"
	"weir/client"
	"weir/client/networks"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/node/nodetest"
	"weir/protocol"
)

type network struct {
	*nodetest.Network
	t      *testing.T
	db     *pgx.Conn
	client *client.Client
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// start runs a node with servers for the sources, and waits until its links have caught up.
func start(t *testing.T, sql string, sources map[string]*network) *network {
	n := &network{
		t:       t,
		Network: nodetest.Start(t, func(g *auth.Genesis) { g.ProtocolVersion = protocol.Newest }),
	}
	var err error
	n.db, err = pgx.Connect(t.Context(), n.DSN("weir"))
	must(t, err)
	n.client, err = client.New(n.URL())
	must(t, err)
	t.Cleanup(func() { n.client.Close(); n.db.Close(t.Context()) })
	must(t, fileOf(sources).Write(filepath.Join(filepath.Dir(n.GenesisFile()), "links.toml")))
	for name, source := range sources {
		root, err := networks.NewestHeader(t.Context(), source.client)
		must(t, err)
		sql = fmt.Sprintf("CREATE SERVER %s FOREIGN DATA WRAPPER weir OPTIONS (trust '%d:%s'); %s",
			name, root.Height, root.Hash, sql)
	}
	n.exec(sql)
	end := time.Now().Add(2 * time.Minute)
	for problem := "?"; problem != ""; time.Sleep(20 * time.Millisecond) {
		must(t, n.db.QueryRow(t.Context(), `SELECT coalesce(min(concat(state, detail, relay_error)), '')
			FROM weir_links WHERE state <> 'active'`).Scan(&problem))
		if time.Now().After(end) {
			t.Fatal(problem)
		}
	}
	return n
}

func (n *network) exec(sql string) {
	_, err := n.db.Exec(n.t.Context(), sql)
	must(n.t, err)
}

func fileOf(sources map[string]*network) networks.File {
	f := networks.File{}
	for name, n := range sources {
		f[name] = networks.Network{Nodes: []string{n.URL()}}
	}
	return f
}

func TestTotalIsFollowedThroughTwoLinks(t *testing.T) {
	const shop = `CREATE TYPE size AS ENUM ('s', 'l');
		CREATE TABLE sales (item text, s size, n numeric(5,2), tags varchar(3)[]);
		INSERT INTO sales VALUES ('it''s', 'l', 1, '{a}'), ('it''s', 'l', 2, '{a}'), (NULL, 's', 4, NULL);
		CREATE MATERIALIZED VIEW "Sums" AS SELECT item, s, tags, sum(n) AS n FROM sales GROUP BY 1, 2, 3`
	shops := map[string]*network{"north": start(t, shop, nil), "south": start(t, shop, nil)}
	region := start(t, `CREATE TABLE parts FROM NETWORK north, south VIEW "Sums";
		CREATE MATERIALIZED VIEW sums AS SELECT item, sum(n) AS n FROM parts GROUP BY item`, shops)
	top := start(t, `CREATE TABLE parts FROM NETWORK region VIEW sums;
		CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM parts`,
		map[string]*network{"region": region})

	var skipped []string
	p := Prover{
		Networks: fileOf(map[string]*network{"region": region, "region/north": shops["north"]}),
		Skipped:  func(server string, reason error) { t.Log(reason); skipped = append(skipped, server) },
	}
	b, _, err := p.Prove(t.Context(), top.client, "TABLE total")
	must(t, err)
	f, err := decode(b)
	must(t, err)
	v, _, err := f.verify(top.Root(t), verify.Options{})
	must(t, err)
	if *v.Answer.Rows[0][0] != "14.00" || !slices.Equal(skipped, []string{"region/south"}) ||
		!strings.Contains(fmt.Sprint(v.ReliedOn), `"region"`) || len(v.Parts[0].Verdict.Parts) != 2 {
		t.Fatalf("skipped %v: %+v", skipped, v)
	}
	for _, part := range v.Parts[0].Verdict.Parts {
		if followed := part.Verdict != nil; followed != (part.Server == "north") ||
			followed && len(part.Verdict.Lineage.Rows) != 2+3 {
			t.Errorf("%+v", part)
		}
	}
	checkDemands(t, f, top, v)

	// A newer state of the source serves too, but only of that network, and with the same rows.
	links, err := f.parts[0].provenLinks()
	must(t, err)
	north := f.parts[0].parts[0]
	e, err := verify.Decode(north.proof)
	must(t, err)
	query, _, _ := strings.Cut(e.SQL, " AS OF")
	for i, c := range []struct{ shop, change, query string }{
		{"north", "CREATE TABLE other (n int)", query},
		{"south", "CREATE TABLE other (n int)", query},
		{"north", "SELECT 1", query + " OR true"},
		{"north", "UPDATE sales SET n = 3 WHERE n = 2", query},
	} {
		shops[c.shop].exec(c.change)
		proof, err := shops[c.shop].client.ProveRanges(t.Context(), c.query)
		must(t, err)
		north.proof, err = anchor(proof, link.LoadServer(links, "north"))
		must(t, err)
		if v, _, err := f.verify(top.Root(t), verify.Options{}); (err == nil) != (i == 0) {
			t.Errorf("%+v: %v", c, err)
		} else if err == nil && !slices.ContainsFunc(v.Parts[0].Verdict.Parts, func(p verdict.Part) bool {
			return p.Verdict != nil && strings.Contains(fmt.Sprint(p.Verdict.Warnings), "other inputs")
		}) {
			t.Error("the newer state has no warning")
		}
	}
	e, err = verify.Decode(north.proof)
	must(t, err)
	_, err = north.verifyPart(nil, &link.Link{Height: e.Height + 2}, links, verify.Options{})
	if !strings.Contains(fmt.Sprint(err), "before the import") {
		t.Errorf("an older state: %v", err)
	}
}

// A demand with the name of a link applies to its source, which the file must then follow.
func checkDemands(t *testing.T, f *file, top *network, v *verdict.Verdict) {
	// Parts are in the order of the lineage, which depends on which link imported its rows first.
	shops := v.Parts[0].Verdict.Parts
	north := slices.IndexFunc(shops, func(p verdict.Part) bool { return p.Server == "north" })
	northern := shops[north].Verdict.Rules.Hash
	for entry, met := range map[string]bool{
		"region/north/" + northern: true, "region/north/" + v.Rules.Hash: false,
		"region/south/" + northern: false, "nowhere/" + northern: false, northern: false,
	} {
		o := verify.Options{Demand: verify.Demand{Hashes: []string{entry}}}
		if _, _, err := f.verify(top.Root(t), o); (err == nil) != met {
			t.Errorf("the demand %s gives %v", entry, err)
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add((&file{proof: []byte{1}, parts: []part{{7, "north", &file{links: []byte{2}}}}}).append(
		[]byte(magic)))
	f.Fuzz(func(t *testing.T, b []byte) {
		if f, err := decode(b); err == nil && !bytes.Equal(f.append([]byte(magic)), b) {
			t.Error("the file has another encoding")
		}
	})
}

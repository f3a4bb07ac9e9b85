package write_test

import (
	"strings"
	"testing"

	"weir/light"
	"weir/light/write"
	"weir/stream/value"
)

func TestWritesDoNotPublishOpenedColumns(t *testing.T) {
	w := newWorld(t)
	psql(t, w.pg, "weir", `CREATE STREAM bills (meter text, price bytea);
		CREATE TABLE offers (id int PRIMARY KEY, price bytea);
		CREATE STREAM new_bills (price bytea); CREATE TABLE new_offers (price bytea);
		CREATE STREAM s (x text); CREATE TABLE t (x text); CREATE TABLE ids (id bytea PRIMARY KEY);
		INSERT INTO bills VALUES ('m', 'cell'); INSERT INTO offers VALUES (1, 'cell');`)
	text := value.Of(value.Text)
	w.opened = []light.Sealed{
		{Relation: "bills", Column: "price", As: &text},
		{Relation: "offers", Column: "price", As: &text},
		{Relation: "ids", Column: "id", As: &text},
		{Relation: "new_bills", Column: "price"},
		{Relation: "new_offers", Column: "price"},
	}
	n := w.light(t, t.TempDir(), &write.Options{Key: w.user}, w.url)
	for _, script := range []string{
		"INSERT INTO s SELECT price FROM bills",
		"INSERT INTO s VALUES ((SELECT max(price) FROM offers))",
		"BEGIN; INSERT INTO s SELECT meter FROM bills WHERE price IS NULL",
		"BEGIN; INSERT INTO t SELECT price FROM bills",
		"BEGIN; INSERT INTO t VALUES ('m'); INSERT INTO s SELECT price FROM bills, t",
		"BEGIN ISOLATION LEVEL SERIALIZABLE; TABLE bills; INSERT INTO t VALUES ('m'); COMMIT",
		"CREATE TEMP TABLE copied AS SELECT price FROM bills",
		"SELECT pg_notify('c', price) FROM bills",
		"INSERT INTO offers VALUES (2, 'secret')",
		"COPY offers FROM STDIN;\n3\tsecret\n\\.\n",
		"INSERT INTO new_bills VALUES ('secret')",
		"INSERT INTO new_offers VALUES ('secret')",
		"INSERT INTO ids VALUES ('secret')",
		"UPDATE new_offers SET price = 'secret'",
		"WITH w AS (INSERT INTO new_offers VALUES ('secret')) SELECT 1",
	} {
		if got := psql(t, n.at, "weir", script); !strings.Contains(got, "has sealed columns") {
			t.Errorf("%s: %s", script, got)
		}
	}
	got := psql(t, n.at, "weir", `INSERT INTO s SELECT meter FROM bills;
		INSERT INTO t SELECT meter FROM bills;
		BEGIN; INSERT INTO t VALUES ('m'); SELECT price FROM bills JOIN t ON x = meter; ROLLBACK;
		BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT price FROM bills; COMMIT;`)
	if strings.Contains(got, "ERROR") {
		t.Errorf("statements that publish nothing secret: %s", got)
	}
}

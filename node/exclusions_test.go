package node_test

import (
	"crypto/ed25519"
	"fmt"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/node/nodetest"
)

const tariffTable = `CREATE TABLE tariff (id int PRIMARY KEY, meter int, first int, next int,
	EXCLUDE USING gist (meter WITH =, int4range(first, next) WITH &&) WHERE (meter > 0))`

func TestOverlapsFromTwoNodesConflict(t *testing.T) {
	pub, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	n := makeNetwork(t, func(*parameters) {}, newestVersion, func(g *auth.Genesis) {
		g.Gateways = append(g.Gateways, auth.Gateway{Node: "node1", Key: auth.Key(pub)})
	})
	n.start(t)
	run(t, n.connect(t), "CREATE TABLE", tariffTable)
	other := n.beside(t, nil, n.peer)
	other.key = key
	other.start(t)
	a, b := n.connect(t), other.connect(t)
	run(t, b, "NOTIFY", "NOTIFY caught_up")

	run(t, a, "BEGIN", "BEGIN")
	run(t, b, "BEGIN", "BEGIN")
	run(t, a, "INSERT 0 1", "INSERT INTO tariff VALUES (1, 1, 0, 10)")
	run(t, b, "INSERT 0 1", "INSERT INTO tariff VALUES (2, 1, 9, 20)")
	run(t, a, "COMMIT", "COMMIT")
	wantState(t, b, "23P01", "COMMIT")
	run(t, b, "INSERT 0 1", "INSERT INTO tariff VALUES (2, 1, 10, 20)")
}

func TestCopyChecksExclusions(t *testing.T) {
	url := "postgres://weir@" + nodetest.Start(t, newestVersion).PG + "/weir"
	copyRows := func(from, to int, last string) string {
		var b strings.Builder
		for i := from; i < to; i++ {
			at := i * 7919 % 50_000
			fmt.Fprintf(&b, "%d\t%d\t%d\t%d\n", i, 1+i%2, at, at+1)
		}
		return "COPY tariff FROM STDIN;\n" + b.String() + last + "\\.\n"
	}
	got := runProgram(t, "psql", "BEGIN;"+tariffTable+";"+copyRows(0, 10_000, "")+"COMMIT;"+
		copyRows(10_000, 20_000, "-1\t1\t-5\t1\n")+copyRows(10_000, 20_000, "")+
		"SELECT count(*) FROM tariff", "-X", "-qAt", "-v", "VERBOSITY=sqlstate", "-d", url)
	if want := "ERROR:  23P01\n20000\n"; got != want {
		t.Errorf("%s\nwant:\n%s", got, want)
	}
}

func TestDumpRestoresConstraintsViewsAndSequences(t *testing.T) {
	start := func() string {
		return "postgres://weir@" + nodetest.Start(t, newestVersion).PG + "/weir"
	}
	first, second := start(), start()
	runPSQL(t, first, "CREATE EXTENSION IF NOT EXISTS btree_gist;"+tariffTable+`;
		CREATE TABLE meter (id int PRIMARY KEY, code text, EXCLUDE (lower(code) WITH =) DEFERRABLE);
		INSERT INTO tariff VALUES (1, 1, -1, 10);
		ALTER TABLE tariff ADD CHECK (first >= 0) NOT VALID,
			ADD FOREIGN KEY (meter) REFERENCES meter NOT VALID;
		CREATE VIEW open AS SELECT id, meter, first FROM public.tariff WHERE next IS NULL
			WITH LOCAL CHECK OPTION;
		ALTER VIEW open ALTER first SET DEFAULT 5;
		ALTER TABLE tariff RENAME next TO until;
		CREATE SEQUENCE ticket; SELECT nextval('ticket'), nextval('ticket');`)
	runPSQL(t, second, runProgram(t, "pg_dump", "", "-d", first))
	const look = "TABLE tariff;\n\\d tariff\n\\d meter\n\\d+ open\n"
	before, after := runPSQL(t, first, look), runPSQL(t, second, look)
	if before != after || strings.Count(after, "NOT VALID") != 3 ||
		strings.Count(after, "EXCLUDE") != 2 || !strings.Contains(after, "check_option=local") {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
	got := runProgram(t, "psql", `SELECT nextval('ticket') > 2; INSERT INTO meter VALUES (1);
		INSERT INTO open VALUES (2, 1); INSERT INTO open VALUES (2, NULL) RETURNING first`,
		"-X", "-qAt", "-v", "VERBOSITY=sqlstate", "-d", second)
	if want := "t\nERROR:  23P01\n5\n"; got != want {
		t.Errorf("%s\nwant:\n%s", got, want)
	}
}

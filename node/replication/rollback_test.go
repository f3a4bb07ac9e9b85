package replication_test

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/client"
	"weir/node/nodetest"
)

func TestPublicationsDoNotSurviveRollback(t *testing.T) {
	n := newNetwork(t, tables)
	c, other := n.connect(t, "ann"), n.connect(t, "ann")
	expect(t, ask(t, c, `BEGIN; CREATE PUBLICATION p; ROLLBACK;
		BEGIN; CREATE PUBLICATION p FOR TABLE t; SAVEPOINT s; DROP PUBLICATION p; ROLLBACK TO s; COMMIT;
		BEGIN; ALTER PUBLICATION p SET TABLE counts; CREATE PUBLICATION q`), "")
	expect(t, ask(t, other, "DROP PUBLICATION p"),
		`55P03 another transaction is changing publication "p"`)
	ask(t, other, "CREATE_REPLICATION_SLOT s LOGICAL pgoutput")
	n.Block(t, "", change(1, 1, "a"))
	r := follow(t, other, "s", "0/0", "p")
	if got := r.transaction(t); !strings.Contains(got, "I t N 1 a") {
		t.Errorf("the slot sees an uncommitted change: %s", got)
	}
	r.leave(t)
	_ = c.Close(t.Context())
	n.stop()
	n.start(t)
	expect(t, ask(t, n.connect(t, "ann"), "DROP PUBLICATION p; CREATE PUBLICATION q"), "")
}

func TestTruncateIsSentOnlyIfPublished(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	key, err := client.GenerateKey("k")
	if err != nil {
		t.Fatal(err)
	}
	config, err := pgconn.ParseConfig(nodetest.Start(t, nodetest.Signs(key.Private)).DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	config.RuntimeParams["replication"] = "database"
	c, err := pgconn.ConnectConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close(t.Context())
	for _, text := range []string{
		"CREATE TABLE t (id int PRIMARY KEY, v int)", "INSERT INTO t VALUES (1, 1)",
		"CREATE PUBLICATION p FOR TABLE t WITH (publish = 'insert, update, delete')",
		"CREATE PUBLICATION q FOR TABLE t", "CREATE_REPLICATION_SLOT s LOGICAL pgoutput",
		"TRUNCATE t", "INSERT INTO t VALUES (2, 2)", "ALTER TABLE t ALTER v TYPE int USING -v",
	} {
		ask(t, c, text)
	}
	for publications, want := range map[string]string{"p": "ITI", "p,q": "TITI"} {
		r, got := follow(t, c, "s", "0/0", publications), ""
		for strings.Count(got, "I") < 2 {
			got += strings.Trim(r.next(t)[:1], "BRC")
		}
		expect(t, got, want)
		r.leave(t)
	}
}

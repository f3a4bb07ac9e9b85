package postgres_test

import (
	"strings"
	"testing"
	"time"
)

// withoutIdentity defines tables t on which PostgreSQL refuses UPDATE and DELETE once they are
// published.
var withoutIdentity = map[string]string{
	"deferrable": "CREATE TABLE t (id int PRIMARY KEY DEFERRABLE, v int)",
	"nothing":    "CREATE TABLE t (id int PRIMARY KEY, v int); ALTER TABLE t REPLICA IDENTITY NOTHING",
	"dropped_index": `CREATE TABLE t (id int PRIMARY KEY, v int); CREATE UNIQUE INDEX i ON t (id);
		ALTER TABLE t REPLICA IDENTITY USING INDEX i; DROP INDEX i`,
	"full_root": `CREATE TABLE t (id int, v int) PARTITION BY RANGE (id);
		CREATE TABLE p PARTITION OF t DEFAULT; ALTER TABLE t REPLICA IDENTITY FULL`,
	"deep_partition": `CREATE TABLE t (id int PRIMARY KEY, v int) PARTITION BY RANGE (id);
		CREATE TABLE p PARTITION OF t DEFAULT PARTITION BY RANGE (id);
		CREATE TABLE q PARTITION OF p DEFAULT; ALTER TABLE q REPLICA IDENTITY NOTHING`,
}

// TestApplicationKeepsWriting checks that a table without a usable replica identity is an error if
// named, and is skipped by "*". The application must still be able to change it and its inheritance
// children.
func TestApplicationKeepsWriting(t *testing.T) {
	w := newFixture(t)
	w.exec(`CREATE TABLE parent (id int PRIMARY KEY, v int); CREATE TABLE child () INHERITS (parent);
		INSERT INTO parent VALUES (1, 1); INSERT INTO child VALUES (2, 2);
		CREATE TABLE whole (id int PRIMARY KEY DEFERRABLE, v int); INSERT INTO whole VALUES (1, 1);
		ALTER TABLE whole REPLICA IDENTITY FULL`)
	for name, create := range withoutIdentity {
		w.exec("CREATE SCHEMA s_" + name + "; SET search_path = s_" + name + "; " + create +
			"; INSERT INTO t VALUES (1, 1); RESET search_path")
		w.into.Relations = []string{"s_" + name + ".t"}
		err := w.follow(t.Context(), "&application_name=once")
		if err == nil || !strings.Contains(err.Error(), "Run ALTER TABLE s_"+name) {
			t.Errorf("%s: %v", name, err)
		}
	}
	w.into.Relations = []string{"*"}
	w.start("&guard=false")
	w.awaitEqual("SELECT * FROM parent WHERE id = 1", "SELECT * FROM whole")
	for name := range withoutIdentity {
		w.exec("UPDATE s_" + name + ".t SET v = 2; DELETE FROM s_" + name + ".t")
	}
	w.exec("UPDATE parent SET v = 3; DELETE FROM child; UPDATE whole SET v = 3")
	w.awaitEqual("SELECT * FROM parent", "SELECT * FROM whole")
}

// TestHarmfulPublicationIsRepaired checks that a table that an earlier release published is
// withdrawn, even if the source then refuses to run.
func TestHarmfulPublicationIsRepaired(t *testing.T) {
	w := newFixture(t)
	w.exec(withoutIdentity["deferrable"] + `; INSERT INTO t VALUES (1, 1);
		CREATE TABLE parent (id int PRIMARY KEY, v int); CREATE TABLE child () INHERITS (parent);
		CREATE PUBLICATION weir_shop_1 FOR TABLE t, parent WITH (publish_via_partition_root = true)`)
	w.into.Relations = []string{"t"}
	if err := w.follow(t.Context(), "&application_name=once"); err == nil {
		t.Error("the table is followed")
	}
	w.exec("UPDATE t SET v = 2; DELETE FROM child")
}

// TestIdentityLostAndRestored checks that a table that loses its identity is withdrawn while the
// source runs, and catches up on the unpublished changes when it returns.
func TestIdentityLostAndRestored(t *testing.T) {
	w := newFixture(t)
	w.exec("CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1), (2, 2)")
	w.into.Relations = []string{"t"}
	w.start("&guard=false")
	w.awaitEqual("SELECT * FROM t ORDER BY id")
	w.exec("INSERT INTO t VALUES (3, 3)")
	w.awaitEqual("SELECT * FROM t ORDER BY id")
	w.exec("ALTER TABLE t REPLICA IDENTITY NOTHING")
	for end := time.Now().Add(testTimeout); w.database("TABLE pg_publication_rel") != ""; {
		if time.Sleep(20 * time.Millisecond); time.Now().After(end) {
			t.Fatal("the table is still published")
		}
	}
	w.exec("UPDATE t SET v = 7 WHERE id = 1; DELETE FROM t WHERE id = 2")
	w.exec("ALTER TABLE t REPLICA IDENTITY DEFAULT")
	w.awaitEqual("SELECT * FROM t ORDER BY id")
}

// TestWritesNeverFail checks that the application can update a table in the transaction that takes
// its identity away, and in a new partition, even while the source is stopped.
func TestWritesNeverFail(t *testing.T) {
	w := newFixture(t)
	w.exec(`CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1);
		CREATE TABLE keyed (id int PRIMARY KEY, v int) PARTITION BY LIST (id);
		CREATE TABLE late (id int PRIMARY KEY DEFERRABLE, v int) PARTITION BY LIST (id);
		CREATE TABLE late_1 PARTITION OF late FOR VALUES IN (1); INSERT INTO late VALUES (1, 1);
		ALTER TABLE late_1 REPLICA IDENTITY FULL`)
	all := []string{"TABLE t ORDER BY id", "TABLE keyed ORDER BY id", "TABLE late ORDER BY id"}
	stop := w.start("")
	w.awaitEqual(all...)
	stop()
	w.exec(`ALTER TABLE t DROP CONSTRAINT t_pkey; UPDATE t SET id = 2;
		ALTER TABLE t ADD PRIMARY KEY (id);
		CREATE TABLE child () INHERITS (t); UPDATE child SET v = 0;
		CREATE TABLE late_2 PARTITION OF late DEFAULT; INSERT INTO late VALUES (2, 2);
		UPDATE late SET v = 3;
		CREATE TABLE keyed_1 (id int NOT NULL, v int); INSERT INTO keyed_1 VALUES (1, 1);
		ALTER TABLE keyed_1 REPLICA IDENTITY NOTHING; ALTER TABLE keyed ATTACH PARTITION keyed_1 DEFAULT;
		UPDATE keyed SET v = 2`)
	w.exec("ALTER TABLE late_2 REPLICA IDENTITY FULL; ALTER TABLE keyed_1 REPLICA IDENTITY DEFAULT")
	w.start("")
	w.awaitEqual(all...)
}

package node_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/node/nodetest"
	"weir/stream/streamtest/postgres"
)

func runEach(t *testing.T, c *pgconn.PgConn, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if _, err := nodetest.Answer(t, c, text); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
	}
}

// awaitSubscriber waits until a condition holds, and otherwise shows the subscriber's log.
func awaitSubscriber(t *testing.T, s *postgres.Server, done func(log string) bool) {
	t.Helper()
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(20 * time.Millisecond) {
		log, _ := os.ReadFile(filepath.Join(s.Dir, "log")) // a missing log only fails the test
		if done(string(log)) {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("the subscriber is stuck:\n%s", log)
		}
	}
}

// subscriberScene is a network, and a PostgreSQL database that subscribes to all its tables.
type subscriberScene struct {
	server   *postgres.Server
	weir, pg *pgconn.PgConn
}

// newSubscriberScene runs both on both sides, and the other statements on one side.
func newSubscriberScene(t *testing.T, encoding, both, onWeir, onPG string) *subscriberScene {
	s := new(subscriberScene)
	s.server = postgres.StartServer(t, "fsync=off", "wal_retrieve_retry_interval=100")
	runEach(t, s.server.Connect(t, "postgres"),
		"CREATE DATABASE d TEMPLATE template0 ENCODING "+encoding)
	n := newNetwork(t)
	s.weir, s.pg = n.connect(t).PgConn(), s.server.Connect(t, "d")
	runEach(t, s.weir, strings.Split(both, ";")...)
	runEach(t, s.weir, onWeir, "CREATE PUBLICATION p FOR ALL TABLES")
	host, port, _ := strings.Cut(n.pg, ":")
	runEach(t, s.pg, "SET client_encoding = UTF8", both, onPG, fmt.Sprintf(
		"CREATE SUBSCRIPTION s CONNECTION 'host=%s port=%s user=weir dbname=weir' PUBLICATION p", host,
		port))
	awaitSubscriber(t, s.server, func(string) bool {
		got, _ := nodetest.Answer(t, s.pg, "SELECT bool_and(srsubstate = 'r') FROM pg_subscription_rel")
		return got == "t"
	})
	return s
}

func (s *subscriberScene) awaitEqual(t *testing.T, query string) {
	t.Helper()
	want, err := nodetest.Answer(t, s.weir, query)
	if err != nil {
		t.Fatal(err)
	}
	awaitSubscriber(t, s.server, func(log string) bool {
		if strings.Contains(log, "duplicate key") {
			t.Fatal(log)
		}
		got, _ := nodetest.Answer(t, s.pg, query)
		return got == want
	})
}

// Only the subscriber has a constraint on the table seat.
func TestUniqueColumnDoesNotStopASubscriber(t *testing.T) {
	s := newSubscriberScene(t, "UTF8", `
		CREATE TABLE usr (id int PRIMARY KEY, mail text UNIQUE, a int, b numeric, active boolean,
			UNIQUE (a, b));
		CREATE UNIQUE INDEX ON usr (a) WHERE active;
		CREATE TABLE seat (id int PRIMARY KEY, line int, n int)`,
		"INSERT INTO seat SELECT i, i / 3, i % 3 FROM generate_series(0, 8) i",
		"ALTER TABLE seat ADD UNIQUE (line, n)")
	runEach(t, s.weir, "INSERT INTO usr (id, mail) VALUES (2, 'a@x')",
		"BEGIN; UPDATE usr SET mail = 'old@x' WHERE id = 2; "+
			"INSERT INTO usr (id, mail) VALUES (1, 'a@x'); COMMIT",
		"BEGIN; UPDATE seat SET n = n + 1; INSERT INTO seat VALUES (-1, 0, 0); COMMIT")
	r := rand.New(rand.NewPCG(33, 11))
	for range 15 {
		var rows []string
		mail, pair, active := r.Perm(9), r.Perm(9), r.IntN(3)
		for _, id := range r.Perm(9)[:8] {
			rows = append(rows, fmt.Sprintf("(%d, nullif('%d', '0'), %d, %d.%s, %t)", id, mail[id],
				pair[id]/3, pair[id]%3, "00"[r.IntN(2):], pair[id]%3 == active))
		}
		runEach(t, s.weir, "BEGIN; DELETE FROM usr; INSERT INTO usr VALUES "+strings.Join(rows, ", ")+
			"; COMMIT")
	}
	s.awaitEqual(t, "SELECT * FROM usr ORDER BY id")
	s.awaitEqual(t, "SELECT * FROM seat ORDER BY id")
}

func TestLatin1SubscriberGetsTheSameText(t *testing.T) {
	s := newSubscriberScene(t, "LATIN1", `CREATE TABLE "städte" (id int PRIMARY KEY, "größe" text)`,
		`INSERT INTO "städte" VALUES (1, 'Zürich')`, "SELECT")
	runEach(t, s.weir, `INSERT INTO "städte" VALUES (2, 'Genève')`)
	s.awaitEqual(t, `SELECT * FROM "städte" ORDER BY id`)
	runEach(t, s.weir, `INSERT INTO "städte" VALUES (3, 'Łódź')`)
	awaitSubscriber(t, s.server, func(log string) bool {
		return strings.Contains(log, `has no equivalent in encoding "LATIN1"`)
	})
	if got, err := nodetest.Answer(t, s.pg, `SELECT count(*) FROM "städte"`); got != "2" {
		t.Errorf("%s rows: %v", got, err)
	}
}

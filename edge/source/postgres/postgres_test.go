package postgres_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/client"
	"weir/edge/settings"
	"weir/edge/source"
	"weir/edge/source/postgres"
	"weir/internal/longtest"
	"weir/node/nodetest"
	server "weir/stream/streamtest/postgres"
)

// fixture is a database and a network that replicates it.
type fixture struct {
	*testing.T
	server *server.Server
	db     *pgconn.PgConn
	weir   *pgx.Conn
	into   source.Destination

	mu      sync.Mutex
	log     []string
	changes int
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	return newFixtureOf(t, 15)
}

// newFixtureOf starts a major version of PostgreSQL, and a network.
func newFixtureOf(t *testing.T, major int, edits ...func(*auth.Genesis)) *fixture {
	t.Helper()
	t.Parallel() // the tests mostly wait
	w := &fixture{T: t, server: server.StartVersion(t, major, "wal_level=logical", "fsync=off")}
	w.db = w.server.Connect(t, "postgres")
	key, err := client.GenerateKey("shop")
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Start(t, append(edits, nodetest.Signs(key.Private))...)
	if w.weir, err = pgx.Connect(t.Context(), n.DSN("weir")); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = w.weir.Close(context.Background()) })
	c, err := client.New(n.URL())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	w.into = source.Destination{
		Client: c, Writer: client.WriterConfig{Key: key, Role: "weir", Writer: "shop"},
		Relations: []string{"*"}, Create: true, Wait: time.Millisecond, Committed: func(rows int) {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.changes += rows
		},
	}
	return w
}

// exec runs statements in the database.
func (w *fixture) exec(sql string) {
	w.Helper()
	if _, err := w.db.Exec(context.Background(), sql).ReadAll(); err != nil {
		w.Fatalf("%s: %v", sql, err)
	}
}

// open opens the source with further options. Unless it runs only once, it splits large
// transactions.
func (w *fixture) open(options string) *source.Instance {
	if !strings.Contains(options, "once") {
		options += "&split"
	}
	at, err := settings.Parse("postgres://weir@/postgres?host=" + url.QueryEscape(w.server.Dir) +
		options)
	if err != nil {
		panic(err)
	}
	o, err := postgres.Open(w.Context(), &settings.Source{Name: "Shop-1"}, at, source.Env{
		Log: func(format string, args ...any) {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.log = append(w.log, fmt.Sprintf(format, args...))
		},
	})
	if err != nil {
		panic(err)
	}
	return o
}

// follow replicates until ctx is done.
func (w *fixture) follow(ctx context.Context, options string) error {
	o := w.open(options)
	for {
		err := o.Replicate(ctx, w.into)
		if ctx.Err() != nil || err != nil && strings.Contains(options, "once") {
			return err
		}
		w.mu.Lock()
		w.log = append(w.log, fmt.Sprint(err))
		w.mu.Unlock()
		time.Sleep(50 * time.Millisecond)
	}
}

// lines returns the rows of a query as text, or the error message.
func lines(c *pgconn.PgConn, sql string) string {
	results, err := c.Exec(context.Background(), sql).ReadAll()
	if err != nil {
		return err.Error()
	}
	out := make([]string, len(results[0].Rows))
	for i, r := range results[0].Rows {
		for _, v := range r {
			text := "|" + string(v)
			if v == nil {
				text = "|null"
			}
			out[i] += text
		}
	}
	return strings.Join(out, "\n")
}

func (w *fixture) database(sql string) string { return lines(w.db, sql) }
func (w *fixture) network(sql string) string  { return lines(w.weir.PgConn(), sql) }

// testTimeout ends a test that hangs.
const testTimeout = 2 * time.Minute

// awaitEqual waits until the queries return the same rows on both sides.
func (w *fixture) awaitEqual(queries ...string) {
	w.Helper()
	for _, sql := range queries {
		for end := time.Now().Add(testTimeout); ; time.Sleep(20 * time.Millisecond) {
			want, got := w.database(sql), w.network(sql)
			if want == got {
				break
			}
			if time.Now().After(end) {
				w.Fatalf("%s gives\n%.2000s\nnot\n%.2000s\n%s", sql, got, want, w.recentLog())
			}
		}
	}
}

const everything = `CREATE TYPE mood AS ENUM ('sad', 'ok');
CREATE DOMAIN price AS numeric(10,2);
CREATE TABLE every (id int PRIMARY KEY, i2 smallint, i8 bigint, n numeric, n2 numeric(8,3), p price,
  f4 real, f8 double precision, t text NOT NULL, v varchar(9), c char(3), y bytea, d date, ti time,
  ts timestamp(3), tz timestamptz, iv interval, u uuid, j json, jb jsonb, b boolean, m mood,
  ip inet, ia int[], ta text[], up text GENERATED ALWAYS AS (upper(t)) STORED);
INSERT INTO every VALUES (1, -1, 9007199254740993, 1e30, 1.5, 7, 0.1, 1e-300, E'a\tß', 'v', 'c',
  '\x00ff', '2026-02-28', '23:59:59.5', '2026-01-02 03:04:05.678', '2026-01-02 03:04:05+02',
  '1 mon 2 days 03:00', '6f2d1e5c-0000-4000-8000-000000000001', '{"a": 1.50}',
  '{"b": [1, null]}', true, 'ok', '10.0.0.1/8', '{1,NULL,3}', '{"a b",NULL,""}');
INSERT INTO every (id, t) VALUES (2, '');
CREATE TABLE "Pair" (a text, "B c" int, v text, PRIMARY KEY ("B c", a));
INSERT INTO "Pair" SELECT chr(65 + i % 60), i / 7, i FROM generate_series(1, 300) i;
CREATE TABLE parts (at date, id int, v text, PRIMARY KEY (at, id)) PARTITION BY RANGE (at);
CREATE TABLE parts_1 PARTITION OF parts FOR VALUES FROM ('2026-01-01') TO ('2026-02-01');
CREATE TABLE parts_2 PARTITION OF parts FOR VALUES FROM ('2026-02-01') TO ('2026-03-01');
INSERT INTO parts VALUES ('2026-01-05', 1, 'x');
CREATE SCHEMA other; CREATE TABLE other.t (id uuid PRIMARY KEY, v text);
INSERT INTO other.t VALUES ('6f2d1e5c-0000-4000-8000-000000000001', 'o');
CREATE TABLE keyless (v text); INSERT INTO keyless VALUES ('left out')`

var all = []string{
	"SELECT id, i2, i8, n, n2, p, f4, f8, t, v, c || '', y, d, ti, ts, tz, iv, u, j, jb, b, m, ip, " +
		"ia, ta, up FROM every ORDER BY id",
	`SELECT count(*), sum("B c"), max(v) FROM "Pair"`, "SELECT * FROM parts ORDER BY id",
	"SELECT * FROM other.t ORDER BY id",
}

// TestReplicate checks every kind of change on every kind of table.
func TestReplicate(t *testing.T) {
	w := newFixture(t)
	w.exec(everything)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- w.follow(ctx, "") }()
	defer func() { stop(); <-ended }()
	w.awaitEqual(all...)
	w.awaitEqual(`SELECT * FROM "Pair" ORDER BY 2, a`)
	long := strings.Repeat("0123456789abcdef", 500)
	w.exec("ALTER TABLE every ALTER t SET STORAGE EXTERNAL")
	for _, sql := range []string{
		"UPDATE every SET t = '" + long + "' WHERE id = 1",
		"UPDATE every SET i2 = 5 WHERE id = 1", // the TOAST value is not sent
		"UPDATE every SET id = 3 WHERE id = 1", // nor is it sent here, where the key changes
		"BEGIN; UPDATE every SET i2 = 6; UPDATE every SET i8 = 7; DELETE FROM every WHERE id = 2; COMMIT",
		`UPDATE "Pair" SET "B c" = "B c" + 100 WHERE "B c" > 20`,
		"INSERT INTO parts VALUES ('2026-02-05', 2, 'y')",
		"UPDATE parts SET at = '2026-02-06' WHERE id = 1",
		"BEGIN; INSERT INTO other.t SELECT gen_random_uuid(), i FROM generate_series(1, 50) i; " +
			"TRUNCATE other.t, parts; INSERT INTO parts VALUES ('2026-01-07', 7, 'after'); COMMIT",
		`INSERT INTO "Pair" SELECT 'many', i, repeat('x', 100) FROM generate_series(1000, 10000) i`,
		`DELETE FROM "Pair" WHERE "B c" > 2000`,
		`TRUNCATE "Pair"`,
	} {
		w.exec(sql)
		w.awaitEqual(all...)
	}
	w.exec("ALTER TABLE other.t ADD COLUMN more int DEFAULT 5; UPDATE other.t SET v = 'more'; " +
		"INSERT INTO other.t VALUES (gen_random_uuid(), 'v', 6)")
	if advice := w.awaitLog(`ADD COLUMN "more"`); !strings.Contains(advice, `"more" integer there`) {
		t.Errorf("the first advice is: %s", advice)
	}
	_, err := w.weir.Exec(t.Context(), "ALTER TABLE other.t ADD COLUMN more int DEFAULT 5")
	if err != nil {
		t.Fatal(err)
	}
	w.awaitEqual(all...)
}

// await waits for a condition.
func (w *fixture) await(what string, holds func() bool) {
	w.Helper()
	for end := time.Now().Add(testTimeout); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			w.Fatalf("%s did not happen:\n%s", what, w.recentLog())
		}
	}
}

func (w *fixture) recentLog() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	lines := slices.Compact(slices.Clone(w.log))
	return strings.Join(lines[max(0, len(lines)-12):], "\n")
}

// logged returns the first line of the log that contains the text, or "".
func (w *fixture) logged(text string) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, line := range w.log {
		if strings.Contains(line, text) {
			return line
		}
	}
	return ""
}

// awaitLog waits for a line that contains the text, and returns it.
func (w *fixture) awaitLog(text string) string {
	w.Helper()
	w.await("the message "+text, func() bool { return w.logged(text) != "" })
	return w.logged(text)
}

// start replicates until stop is called or the test ends.
func (w *fixture) start(options string) (stop func()) {
	ctx, cancel := context.WithCancel(w.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = w.follow(ctx, options) }) // errors are logged
	stop = func() { cancel(); running.Wait() }
	w.Cleanup(stop)
	return stop
}

// inNetwork runs a statement in the network.
func (w *fixture) inNetwork(sql string) {
	w.Helper()
	if _, err := w.weir.PgConn().Exec(w.Context(), sql).ReadAll(); err != nil {
		w.Fatalf("%s: %v", sql, err)
	}
}

func TestLargeTransactionIsNotAppliedInPart(t *testing.T) {
	w := newFixture(t)
	w.exec("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (0)")
	ended := make(chan error, 1)
	go func() { ended <- w.follow(t.Context(), "&application_name=once") }()
	w.awaitLog("copied table t")
	w.exec("INSERT INTO t SELECT generate_series(1, 8190)")
	w.awaitEqual("SELECT count(*) FROM t")
	w.exec("INSERT INTO t SELECT -generate_series(1, 8191)")
	if err := <-ended; err == nil || !strings.Contains(err.Error(), "Add the option split") {
		t.Fatalf("a transaction of 8,191 rows: %v", err)
	}
	if got := lines(w.weir.PgConn(), "SELECT count(*) FROM t WHERE id < 0"); got != "|0" {
		t.Errorf("the network has %s of its rows", got)
	}
	w.start("")
	w.awaitEqual("SELECT count(*) FROM t")
}

func TestIndexesOfAReplicaDoNotStopItsCopy(t *testing.T) {
	longtest.Require(t, "fills ten indexes in small blocks")
	w := newFixtureOf(t, 15, func(g *auth.Genesis) { g.Parameters.BlockWork = 150_000 })
	const create = "CREATE TABLE t (id int PRIMARY KEY, v text);"
	w.exec(create + "INSERT INTO t SELECT i, md5(i::text) FROM generate_series(1, 9000) i")
	w.inNetwork(create + strings.Repeat("CREATE INDEX ON t (v);", 10))
	w.start("")
	w.awaitEqual("SELECT count(*), max(v) FROM t")
}

// TestKills repeatedly kills the database, the network and the gateway while transactions transfer
// amounts between two tables. Transactions must always appear atomic, and none may be lost.
func TestKills(t *testing.T) {
	longtest.Require(t, "restarts PostgreSQL and the source many times")
	w := newFixture(t)
	w.exec(`CREATE TABLE stock (id int PRIMARY KEY, pieces int, note text);
		CREATE TABLE sold (id int PRIMARY KEY, pieces int);
		INSERT INTO stock SELECT i, 1000, repeat('long', 1000) FROM generate_series(1, 20) i;
		INSERT INTO sold SELECT i, 0 FROM generate_series(1, 20) i`)
	draw := rand.New(rand.NewPCG(3, 4))
	const sum = "SELECT (SELECT sum(pieces) FROM stock) + (SELECT sum(pieces) FROM sold)"
	for round := range 9 {
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() { ended <- w.follow(ctx, "") }()
		if round == 1 {
			w.awaitEqual("SELECT * FROM stock ORDER BY id", "SELECT * FROM sold ORDER BY id")
		}
		for range draw.IntN(60) {
			from, to := draw.IntN(20)+1, draw.IntN(20)+1
			w.exec(fmt.Sprintf("BEGIN; UPDATE stock SET pieces = pieces - 3 WHERE id = %d; "+
				"UPDATE sold SET pieces = pieces + 3 WHERE id = %d; COMMIT", from, to))
			if got := w.network(sum); round > 0 && got != "|20000" {
				t.Fatalf("round %d: there are %s pieces", round, got)
			}
		}
		if round%3 == 2 {
			w.server.Kill()
			w.server.Start(t)
			w.db = w.server.Connect(t, "postgres")
		}
		stop()
		<-ended
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- w.follow(ctx, "") }()
	w.awaitEqual("SELECT * FROM stock ORDER BY id", "SELECT * FROM sold ORDER BY id")
	stop()
	<-ended
}

// TestLostSlot checks that a lost slot is reported and that recopy then compares the tables.
// Foreign rows must not be overwritten without recopy, and a table can join later.
func TestLostSlot(t *testing.T) {
	w := newFixture(t)
	w.exec(`CREATE TABLE a (k text, n int, v text, PRIMARY KEY (k, n));
		INSERT INTO a SELECT chr(65 + i % 26) || i % 7, i, i FROM generate_series(1, 3000) i;
		CREATE TABLE b (id int PRIMARY KEY, v text); INSERT INTO b VALUES (1, 'x')`)
	a, b := "SELECT * FROM a ORDER BY k, n", "SELECT * FROM b ORDER BY id"
	during := func(options string, do func()) {
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() { ended <- w.follow(ctx, options) }()
		do()
		stop()
		<-ended
		for w.database("SELECT count(*) FROM pg_replication_slots WHERE active") != "|0" {
			time.Sleep(10 * time.Millisecond) // wait for the server to release the slot
		}
	}
	refuses := func(want string) {
		t.Helper()
		if err := w.follow(t.Context(), "&application_name=once"); err == nil ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
	w.into.Relations = []string{"a"}
	during("", func() { w.awaitEqual(a) })
	w.exec("UPDATE a SET v = 'changed' WHERE n = 7; INSERT INTO b VALUES (2, 'y')")
	w.into.Relations = []string{"b", "a"}
	during("", func() { w.awaitEqual(a, b) })

	w.exec(`SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots;
		DELETE FROM a WHERE n % 10 = 0; UPDATE a SET v = v || '!' WHERE n % 100 = 1;
		INSERT INTO a VALUES ('', 0, 'first'), ('zz', 0, 'last'), ('B1', -4, 'middle'); DELETE FROM b`)
	refuses("Add the option recopy to the address")
	before, want := w.rows(), 300+30+3+2
	during("&recopy", func() {
		w.awaitEqual(a, b)
		for end := time.Now().Add(testTimeout); w.rows() < before+want && time.Now().Before(end); {
			time.Sleep(time.Millisecond) // rows are visible before their commit is acknowledged
		}
	})
	if changes := w.rows() - before; changes != want {
		t.Errorf("%d changes were sent", changes)
	}

	w.exec("CREATE TABLE c (id int PRIMARY KEY, v text); INSERT INTO c VALUES (1, 'x')")
	if _, err := w.weir.Exec(t.Context(), "CREATE TABLE c (id int PRIMARY KEY, v text); "+
		"INSERT INTO c VALUES (5)"); err != nil {
		t.Fatal(err)
	}
	w.into.Relations = []string{"c"}
	refuses("has rows that did not come from here")
	w.into.Relations = []string{"d"}
	refuses(`the database has no table "d"`)
}

// rows returns the number of committed changes.
func (w *fixture) rows() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.changes
}

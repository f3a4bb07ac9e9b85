package node_test

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/client"
	"weir/client/api"
	"weir/client/networks"
	"weir/node"
	"weir/node/private"
)

func createServer(t *testing.T, c *pgx.Conn, database string) {
	t.Helper()
	run(t, c, "CREATE SERVER",
		fmt.Sprintf("CREATE SERVER %[1]s FOREIGN DATA WRAPPER weir OPTIONS (database '%[1]s')", database))
}

func awaitLink(t *testing.T, c *pgx.Conn, relation, want string) {
	t.Helper()
	awaitValue(t, c, "SELECT concat_ws(': ', state, detail) FROM weir_links WHERE name = '"+
		relation+"'", want)
}

func awaitRelayError(t *testing.T, c *pgx.Conn, relation, want string) {
	t.Helper()
	awaitValue(t, c, fmt.Sprintf("SELECT CASE WHEN relay_error LIKE '%%%s%%' THEN 'found' ELSE "+
		"relay_error END FROM weir_links WHERE name = '%s'", want, relation), "found")
}

// asAdmin signs a statement with the admin key of alpha or beta, and sends it to its own node.
func (r *rivals) asAdmin(t *testing.T, org, database, sql string) error {
	t.Helper()
	url := "http://" + map[string]*network{"alpha": r.alpha, "beta": r.beta}[org].http
	if database != "weir" {
		url += api.PathDatabases + database
	}
	c, err := client.New(url)
	if err != nil {
		return err
	}
	defer c.Close()
	signer, err := c.NewSigner(t.Context(), r.admins[org], org)
	if err == nil {
		_, err = signer.Exec(t.Context(), sql)
	}
	return err
}

// headers returns the newest header of each database of a node, without waking any.
func (n *network) headers(t *testing.T) string {
	_, body := askNode(t, n.metrics+"/metrics", "")
	return strings.Join(regexp.MustCompile(`weir_database_header\{.*`).FindAllString(string(body), -1),
		"\n")
}

// linked is rivals whose database own, of alpha alone, links beta's table in ab.
type linked struct {
	*rivals
	a, b, own, shared *pgx.Conn // of alpha in ab, beta in ab, and alpha in own and weir
}

const linkedTotal = "SELECT sum(eur)::text FROM bills"

func TestLinksBetweenDatabases(t *testing.T) {
	t.Parallel() // it mostly waits
	l := &linked{rivals: newRivals(t)}
	if err := l.alpha.stop(); err != nil {
		t.Fatal(err)
	}
	l.alpha.metrics = loopback(freePorts(t))
	l.alpha.start(t)
	l.shared = l.alpha.mustOpen(t, "alpha", "weir")
	run(t, l.shared, "CREATE DATABASE", "CREATE DATABASE own")
	l.a, l.b = l.alpha.mustOpen(t, "alpha", "ab"), l.beta.mustOpen(t, "beta", "ab")
	l.own = l.alpha.mustOpen(t, "alpha", "own")

	// More rows than one import takes.
	run(t, l.b, "CREATE TABLE", "CREATE TABLE bills (id int PRIMARY KEY, eur int)")
	run(t, l.b, "INSERT 0 5000", "INSERT INTO bills SELECT i, 1 FROM generate_series(1, 5000) i")
	run(t, l.b, "GRANT", "GRANT SELECT ON bills TO alpha")
	awaitValue(t, l.a, "SELECT count(*)::text FROM beta.bills", "5000")
	createServer(t, l.own, "ab")
	run(t, l.own, "CREATE TABLE", "CREATE TABLE bills FROM NETWORK ab TABLE beta.bills")
	awaitValue(t, l.own, linkedTotal, "5000")

	for _, step := range []func(*testing.T){
		l.testShared, l.testConsent, l.testIdle, l.testPrivileges, l.testNewSigners, l.testReplay,
		l.testMaxLag, l.testDropped,
	} {
		if step(t); t.Failed() {
			return
		}
	}
}

func (l *linked) testShared(t *testing.T) {
	run(t, l.own, "CREATE MATERIALIZED VIEW", "CREATE MATERIALIZED VIEW net AS "+
		"SELECT network AS pair, sum(eur) AS eur FROM bills GROUP BY 1")
	createServer(t, l.shared, "own")
	run(t, l.shared, "CREATE TABLE", "CREATE TABLE net FROM NETWORK own VIEW net")
	awaitValue(t, l.shared, "SELECT pair || eur FROM net", "ab5000")

	run(t, l.shared, "CREATE STREAM", "CREATE STREAM rates (rate int)")
	createServer(t, l.a, "weir")
	run(t, l.a, "CREATE STREAM", "CREATE STREAM rates FROM NETWORK weir STREAM alpha.rates")
	run(t, l.shared, "INSERT 0 2", "INSERT INTO rates VALUES (3), (4)")
	awaitValue(t, l.a, "SELECT sum(rate)::text FROM rates", "7")

	const create = "CREATE SERVER s FOREIGN DATA WRAPPER weir OPTIONS "
	for _, c := range []*pgx.Conn{l.shared, l.own} {
		wantState(t, c, "3D000", create+"(database 'nowhere')")
		wantState(t, c, "22023", create+"(database '"+c.Config().Database+"')")
		wantState(t, c, "22023", create+"(database 'ab', trust '1:00')")
	}
}

// testConsent has beta try to get the rows of alpha's own database into ab.
func (l *linked) testConsent(t *testing.T) {
	const columns = " (network text, pair text, eur bigint) FROM NETWORK "
	createServer(t, l.a, "own")
	awaitValue(t, l.b, "SELECT database FROM weir_servers WHERE name = 'own'", "own")
	wantState(t, l.b, "42501", "CREATE TABLE loot"+columns+"own VIEW net")
	wantState(t, l.b, "HV00N", "CREATE TABLE loot FROM NETWORK own VIEW net")
	wantState(t, l.alpha.mustOpen(t, "beta", "weir"), "HV00N",
		"CREATE TABLE loot FROM NETWORK own VIEW net")
	wantState(t, l.a, "0A000", "ALTER SERVER weir OPTIONS (SET database 'own')")

	run(t, l.b, "CREATE SERVER",
		"CREATE SERVER his FOREIGN DATA WRAPPER weir OPTIONS (database 'own')")
	run(t, l.b, "CREATE TABLE", "CREATE TABLE loot"+columns+"his VIEW net")
	awaitRelayError(t, l.a, "loot", `only the nodes of the organisation of "beta" relay`)
	awaitRelayError(t, l.b, "loot", `organisation "beta" is not in database "own"`)
	wantState(t, l.b, "57P03", "TABLE loot")

	err := l.asAdmin(t, "beta", "ab", "CALL propose($$CREATE ROLE pair JOINT (alpha, beta); "+
		"CREATE TABLE loot"+columns+"own VIEW net$$)")
	if err == nil || !strings.Contains(err.Error(), "only an organisation's own roles") {
		t.Errorf("a script links a relation: %v", err)
	}

	// A token in links.toml is for one database.
	file := networks.File{"north": {Nodes: []string{"http://" + l.alpha.http}}}
	if err := file.Write(networks.Path(l.alpha.home)); err != nil {
		t.Fatal(err)
	}
	run(t, l.b, "CREATE SERVER", "CREATE SERVER north FOREIGN DATA WRAPPER weir OPTIONS (trust '1:"+
		strings.Repeat("0", 64)+"')")
	run(t, l.b, "CREATE TABLE", "CREATE TABLE far"+columns+"north VIEW net")
	awaitRelayError(t, l.a, "far", `has no section ["ab:north"]`)
}

// testIdle waits until no database has had a block for longer than a relay waits for a header. Then
// it writes what no link imports.
func (l *linked) testIdle(t *testing.T) {
	last, since, deadline := "", time.Now(), time.Now().Add(2*time.Minute)
	for ; time.Since(since) < 6*time.Second; time.Sleep(50 * time.Millisecond) {
		if now := l.alpha.headers(t); time.Now().After(deadline) {
			t.Fatalf("idle databases make blocks:\n%s", now)
		} else if now != last {
			last, since = now, time.Now()
		}
	}
	run(t, l.b, "CREATE TABLE", "CREATE TABLE unlinked (i int)")
	awaitValue(t, l.a, "SELECT count(*)::text FROM pg_class WHERE relname = 'unlinked'", "1")
	time.Sleep(time.Second)
	_, want, _ := strings.Cut(last, `"own"`)
	if _, got, _ := strings.Cut(l.alpha.headers(t), `"own"`); got != want || want == "" {
		t.Errorf("the reader's header has gone from %s to %s", want, got)
	}
}

func (l *linked) testPrivileges(t *testing.T) {
	run(t, l.b, "ALTER TABLE", "ALTER TABLE bills ENABLE ROW LEVEL SECURITY")
	run(t, l.b, "INSERT 0 1", "INSERT INTO bills VALUES (0, 1)")
	awaitLink(t, l.own, "bills",
		"paused: the source is gone, or the owner of the server may not read it")
	wantState(t, l.own, "57P03", linkedTotal)
	awaitLink(t, l.shared, "net", "active: a link of the source is stale")
	run(t, l.b, "ALTER TABLE", "ALTER TABLE bills DISABLE ROW LEVEL SECURITY")
	awaitValue(t, l.own, linkedTotal, "5001")
}

// testNewSigners replaces beta's key while its node lacks the new one, and then removes beta.
func (l *linked) testNewSigners(t *testing.T) {
	run(t, l.b, "GRANT", "GRANT INSERT ON bills TO alpha")
	_, id, err := private.NewKeyFolder(l.beta.home).Create("beta")
	if err == nil {
		err = l.asAdmin(t, "beta", "weir", id.Registration())
	}
	if err != nil {
		t.Fatal(err)
	}
	run(t, l.b, "INSERT 0 1", "INSERT INTO bills VALUES (-1, 1)")
	awaitValue(t, l.shared, "SELECT eur::text FROM net", "5002")

	if err := l.beta.stop(); err != nil {
		t.Fatal(err)
	}
	run(t, l.a, "INSERT 0 1", "INSERT INTO beta.bills VALUES (-2, 1)")
	awaitLink(t, l.own, "bills",
		"paused: the source has changes that too few of its members have signed")

	// The header with that row has the old signers, so the relay must ask for another.
	l.beta = l.alpha
	if err := l.asAdmin(t, "beta", "weir", "ALTER DATABASE ab MEMBERS 'alpha'"); err != nil {
		t.Fatal(err)
	}
	awaitValue(t, l.own, linkedTotal, "5003")
	awaitLink(t, l.a, "loot", "frozen: its owner has left")
}

// testReplay has alpha derive its databases again, with imports that former signers have signed.
func (l *linked) testReplay(t *testing.T) {
	err := errors.Join(l.alpha.stop(), os.RemoveAll(node.DatabasesFolder(l.alpha.home)))
	if err != nil {
		t.Fatal(err)
	}
	l.alpha.start(t)
	l.shared, l.own = l.alpha.mustOpen(t, "alpha", "weir"), l.alpha.mustOpen(t, "alpha", "own")
	run(t, l.alpha.mustOpen(t, "alpha", "ab"), "CREATE TABLE", "CREATE TABLE replayed (i int)")
	run(t, l.own, "CREATE TABLE", "CREATE TABLE replayed (i int)")
	awaitValue(t, l.own, linkedTotal, "5003")
	awaitValue(t, l.own, "SELECT sum(skipped_entries)::text FROM weir_databases", "0")
}

// testMaxLag checks that a bound on the age of headers makes the relay ask an idle source for them.
func (l *linked) testMaxLag(t *testing.T) {
	var now string
	run(t, l.own, "ALTER TABLE", "ALTER TABLE bills SET (max_lag = '10 seconds')")
	if err := l.own.QueryRow(t.Context(), "SELECT now()::text").Scan(&now); err != nil {
		t.Fatal(err)
	}
	awaitValue(t, l.own, "SELECT (source_time > '"+now+"')::text FROM weir_links", "true")
}

func (l *linked) testDropped(t *testing.T) {
	run(t, l.shared, "DROP DATABASE", "DROP DATABASE own")
	run(t, l.shared, "CREATE DATABASE", "CREATE DATABASE own")
	run(t, l.alpha.mustOpen(t, "alpha", "own"), "CREATE TABLE",
		"CREATE TABLE net (pair text, eur bigint)")
	awaitRelayError(t, l.shared, "net", `database "own" has been dropped`)
	awaitLink(t, l.shared, "net",
		"paused: the source is gone, or the owner of the server may not read it")
}

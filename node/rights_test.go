package node_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cometbft/cometbft/rpc/core"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"weir/app/auth"
	"weir/app/units"
	"weir/client/api"
	wire "weir/client/ranges"
	"weir/ledger/proof"
	"weir/node"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/httpapi"
	"weir/node/nodetest"
	"weir/protocol"
	"weir/stream/catalog"
)

// marker is a value that only the role weir may read. It appears in no definition.
const marker = "MARKER-7f3a"

// secrets stores the marker in every kind of relation. The role eve may read the views, may delete
// the parent of a row with the marker, and may insert into secret.
var secrets = []string{
	"CREATE TABLE parent (id int PRIMARY KEY)",
	"INSERT INTO parent VALUES (1), (2)",
	"CREATE TABLE notes (v text)",
	"GRANT ALL ON parent TO eve",
	"GRANT SELECT ON notes TO PUBLIC",
	`CREATE TABLE secret (id int PRIMARY KEY, shown boolean, v text UNIQUE, n text DEFAULT '1',
		parent int NOT NULL REFERENCES parent ON DELETE SET NULL) WITH (history = true)`,
	"CREATE INDEX by_v ON secret (v, id)",
	"CREATE STREAM events (at timestamptz, v text, WATERMARK FOR at AS at)",
	"REVOKE SELECT ON secret, events FROM PUBLIC",
	"GRANT INSERT ON secret TO eve",
	"CREATE VIEW visible AS SELECT id, v FROM secret WHERE shown",
	// The inner query can fail, so rewriting merges it with an equal one of the reader.
	`CREATE VIEW top AS SELECT * FROM (SELECT id, v, n::int FROM secret ORDER BY id LIMIT 9) s
		WHERE id = 1`,
	"CREATE MATERIALIZED VIEW kept AS SELECT id, v FROM secret WHERE shown",
	"CREATE MATERIALIZED VIEW total AS SELECT sum(v::int) FROM secret",
	"CREATE MATERIALIZED VIEW counted AS SELECT count(*) FROM events",
	"CREATE MATERIALIZED VIEW above AS TABLE counted",
	"GRANT SELECT ON visible, top, kept, total, counted, above TO eve",
}

var secretRows = []string{
	"INSERT INTO secret VALUES (1, true, '7', '1', 2), (2, false, '" + marker + "', '1', 1)",
	"INSERT INTO events VALUES ('2020-01-02', '" + marker + "')",
	"INSERT INTO events VALUES ('2020-01-01', '" + marker + "')",
	"INSERT INTO notes VALUES ('the end')",
}

// hiding lists the relations in which the owner finds the marker.
var hiding = []string{
	"secret", "secret_history", "events", "events_late", "events_on_time", "total_errors",
}

// TestNoInterfaceShowsRowsWithoutSelect asks every interface of a node for rows as a role that
// lacks SELECT on them, and looks for a marker in all bytes that come back. The owner repeats each
// request for those rows and must get the marker, which shows that the request is well-formed.
func TestNoInterfaceShowsRowsWithoutSelect(t *testing.T) {
	if testing.Short() {
		t.Skip("runs validators for some seconds")
	}
	for _, version := range []uint32{2, protocol.Drafted} {
		t.Run(fmt.Sprint("version", version), func(t *testing.T) {
			w := newLeakProbe(t, version)
			w.statements(t)
			w.catalogs(t)
			w.replication(t)
			w.routes(t)
			w.otherPorts(t)
			w.feedsOverRedefinedRelations(t)
			if version > 2 { // in version 2, any role can read a new view
				w.rowsOfAReplacedView(t)
			}
		})
	}
}

// leakProbe is a node that stores the marker, with the means to query all of its interfaces.
type leakProbe struct {
	*network
	owner       *pgx.Conn
	old         *nodetest.Operator // writes in place of owner if the version is not writable
	tokens      map[string]string  // by role
	patterns    []string           // the route patterns of the HTTP API
	rpc         string
	before, now int64 // the heights before and after secretRows
}

func newLeakProbe(t *testing.T, version uint32) *leakProbe {
	t.Helper()
	w := &leakProbe{tokens: map[string]string{}}
	w.network = makeNetworkOf(t, version, func(*parameters) {}, func(g *auth.Genesis) {
		g.Roles = append(g.Roles, auth.Role{
			Name: "eve", Rights: []string{"CREATE"}, Gateways: []string{auth.AnyWriter},
		})
	})
	w.metrics = loopback(freePorts(t))
	w.serve(t, &config.Access{TrustLocal: true})
	if w.owner = w.connect(t); !protocol.For(version).Writable() {
		w.old = w.operator(t)
	}
	w.exec(t, secrets...)
	if w.old == nil { // the marker fails in it
		w.exec(t, "ALTER MATERIALIZED VIEW total SET (on_error = 'warn')")
	}
	execAll(t, w.owner, "CREATE PUBLICATION everything FOR ALL TABLES") // local to the node
	for _, role := range []string{"weir", "eve"} {
		var err error
		if w.tokens[role], _, err = authn.CreateToken(w.home, authn.Token{Role: role}); err != nil {
			t.Fatal(err)
		}
		w.say(t, role, "replication=database", "CREATE_REPLICATION_SLOT "+role+" LOGICAL pgoutput")
	}
	w.before = newest(t, w.network)
	w.exec(t, secretRows...)
	w.now = newest(t, w.network)
	return w
}

// serve runs the node until the test ends.
func (w *leakProbe) serve(t *testing.T, access *config.Access) {
	t.Helper()
	_, port, _ := net.SplitHostPort(w.pg)
	pg, _ := strconv.Atoi(port)
	w.rpc = loopback(pg - 1)
	ctx, cancel := context.WithCancel(context.Background())
	ended, served := make(chan error, 1), make(chan []httpapi.Route, 1)
	go func() {
		ended <- node.Run(ctx, node.Options{
			Home: w.home, Name: "node0", Gateway: w.key, PG: w.pg, HTTP: w.http, Metrics: w.metrics,
			Access: access, Ledger: config.Ledger{HistoryBlocks: 10_000}, SharedProcess: true,
			AdmitOnOldVersions: true,
		}.WithAnonymousClients().WithRoutes(func(r []httpapi.Route) { served <- r }))
	}()
	select {
	case routes := <-served:
		for _, r := range routes {
			w.patterns = append(w.patterns, r.Pattern)
		}
	case err := <-ended:
		t.Fatal(err)
	}
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	for !bytes.Contains(w.get(t, "", "http://"+w.http+"/readyz", nil), []byte("ok\n")) {
		time.Sleep(20 * time.Millisecond)
	}
}

func (w *leakProbe) exec(t *testing.T, statements ...string) {
	t.Helper()
	if w.old != nil {
		w.old.Exec(statements...)
		return
	}
	for _, text := range statements {
		if _, err := w.owner.Exec(t.Context(), text); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
	}
}

// tappedConn records the bytes that a connection receives.
type tappedConn struct {
	net.Conn
	mu  sync.Mutex
	got []byte
}

func (r *tappedConn) Read(p []byte) (int, error) {
	n, err := r.Conn.Read(p)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.got = append(r.got, p[:n]...)
	return n, err
}

// session returns all bytes that a connection of a role receives while use runs.
func (w *leakProbe) session(t *testing.T, role, options string, use func(*pgconn.PgConn)) []byte {
	t.Helper()
	dsn := "postgres://" + role + "@" + w.pg + "/weir?sslmode=disable&" + options
	c, err := pgconn.ParseConfig(dsn)
	if err != nil {
		t.Fatal(err)
	}
	r := &tappedConn{}
	c.DialFunc = func(ctx context.Context, network, address string) (_ net.Conn, err error) {
		r.Conn, err = new(net.Dialer).DialContext(ctx, network, address)
		return r, err
	}
	conn, err := pgconn.ConnectConfig(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	use(conn)
	_ = conn.Close(t.Context())
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.got
}

// say runs semicolon-separated statements one by one, ignoring errors, and returns the bytes
// received.
func (w *leakProbe) say(t *testing.T, role, options, script string) []byte {
	t.Helper()
	return w.session(t, role, options, func(conn *pgconn.PgConn) {
		for text := range strings.SplitSeq(script, ";") {
			_, _ = conn.Exec(t.Context(), text).ReadAll()
		}
	})
}

// get returns the response to a GET, or to a POST if there is a body, sent as the given role. An
// empty role sends no token.
func (w *leakProbe) get(t *testing.T, role, address string, body []byte) []byte {
	t.Helper()
	method := http.MethodGet
	if body != nil {
		method = http.MethodPost
	}
	req, err := http.NewRequestWithContext(t.Context(), method, address, bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	if role != "" {
		req.Header.Set("Authorization", "Bearer "+w.tokens[role])
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	var out []byte
	for piece := make([]byte, 1<<16); err == nil; {
		var n int
		n, err = res.Body.Read(piece)
		out = append(out, piece[:n]...)
		if req.URL.Path == api.PathEvents && bytes.Contains(out, fmt.Appendf(nil, "id: %d\n", w.now)) {
			return out // the response would never end
		}
	}
	if !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	return out
}

var base64Run = regexp.MustCompile(`[A-Za-z0-9+/]{16,}={0,2}`)

// shows reports whether a response contains the marker, in plain text, hexadecimal or base64.
func shows(answer []byte) bool {
	for _, run := range base64Run.FindAll(answer, -1) {
		if raw, _ := base64.StdEncoding.AppendDecode(nil, run); bytes.Contains(raw, []byte(marker)) {
			return true
		}
	}
	return bytes.Contains(answer, []byte(marker)) ||
		bytes.Contains(bytes.ToLower(answer), fmt.Appendf(nil, "%x", marker))
}

// onlyOwner checks that a request shows the marker to weir, but not to eve. On a version that is
// not writable, a request that writes is refused to both.
func onlyOwner(t *testing.T, what string, ask func(role string) []byte) {
	t.Helper()
	nobody(t, what, ask("eve"))
	if got := ask("weir"); !shows(got) && !bytes.Contains(got, []byte("run weir upgrade")) {
		t.Errorf("%s does not show the marker to its owner: %q", what, got[max(0, len(got)-200):])
	}
}

func nobody(t *testing.T, what string, answer []byte) {
	t.Helper()
	if shows(answer) {
		t.Errorf("%s shows the marker", what)
	}
}

// merged is a query that reads the view top and also repeats a part of its definition.
const merged = "SELECT * FROM top UNION ALL " +
	"SELECT * FROM (SELECT id, v, n::int FROM secret ORDER BY id LIMIT 9) s"

func (w *leakProbe) statements(t *testing.T) {
	t.Helper()
	scripts := []string{
		merged, "DELETE FROM parent WHERE id = 1", "BEGIN; DELETE FROM parent WHERE id = 1",
		"CREATE TABLE copied AS " + merged + "; TABLE copied; DROP TABLE copied",
		"SELECT * FROM secret FOR UPDATE", "SELECT v FROM secret WHERE id = 2",
		"UPDATE secret SET n = n RETURNING v", "EXPLAIN ROW TABLE above",
		"INSERT INTO secret VALUES (2, true, 'x', '1', 1) " +
			"ON CONFLICT (id) DO UPDATE SET n = '1' RETURNING v",
	}
	for _, name := range hiding {
		for _, form := range []string{
			"TABLE %s", "SELECT * FROM %s AS OF HEIGHT $now", "COPY (TABLE %s) TO STDOUT",
			"BEGIN; DECLARE c CURSOR FOR TABLE %s; FETCH ALL c",
			"PREPARE p AS TABLE %s; EXECUTE p",
			"BEGIN ISOLATION LEVEL SERIALIZABLE; TABLE %s",
			"COPY (SUBSCRIBE %s AS OF HEIGHT $before UP TO HEIGHT $now) TO STDOUT",
			"CREATE TEMP TABLE copied AS TABLE %s; TABLE copied",
			"CREATE TABLE copied AS TABLE %s; TABLE copied; DROP TABLE copied",
			"CREATE VIEW own AS TABLE %s; TABLE own; DROP VIEW own",
			"CREATE MATERIALIZED VIEW own AS TABLE %s; TABLE own; DROP MATERIALIZED VIEW own",
		} {
			column := "v"
			if name == "total_errors" {
				column = "input_text"
			}
			query := "SELECT " + column + " FROM " + name
			scripts = append(scripts, strings.NewReplacer("TABLE %s", query, "%s", name).Replace(form))
		}
	}
	heights := strings.NewReplacer("$now", fmt.Sprint(w.now), "$before", fmt.Sprint(w.before))
	for _, script := range scripts {
		onlyOwner(t, script, func(role string) []byte {
			return w.say(t, role, "", heights.Replace(script))
		})
	}
	for _, script := range []string{
		"TABLE visible; TABLE top; TABLE kept; TABLE total; TABLE kept_errors; TABLE events_rejected",
		"SELECT * FROM visible WHERE v::int = 0", "SELECT v::int, v::date FROM visible",
		"SELECT * FROM visible a JOIN visible b ON a.v::int = b.id",
		"EXPLAIN TABLE secret; EXPLAIN ANALYZE TABLE secret; EXPLAIN ANALYZE TABLE visible",
		"EXPLAIN MATERIALIZED VIEW total; SHOW ALL; SHOW ERASURES; TABLE weir_views",
		"COPY (SUBSCRIBE visible AS OF HEIGHT $before UP TO HEIGHT $now) TO STDOUT",
		"INSERT INTO secret VALUES (2, true, 'x', '1', 1)",
		"CREATE FUNCTION f() RETURNS text LANGUAGE sql RETURN (SELECT max(v) FROM secret); SELECT f()",
	} {
		nobody(t, script, w.say(t, "eve", "", heights.Replace(script)))
	}
}

// catalogs reads all system catalogs while the owner's last statement contains the marker.
func (w *leakProbe) catalogs(t *testing.T) {
	t.Helper()
	execAll(t, w.owner, "SELECT '"+marker+"'")
	onlyOwner(t, "pg_stat_activity", func(role string) []byte {
		return w.say(t, role, "", "TABLE pg_stat_activity")
	})
	for _, name := range systemRelations(t) {
		got := w.say(t, "eve", "", "TABLE "+name)
		if nobody(t, name, got); !bytes.Contains(got, []byte("SELECT ")) {
			t.Errorf("%s does not answer", name)
		}
	}
}

// replication reads each role's slot up to the height of the secrets.
func (w *leakProbe) replication(t *testing.T) {
	t.Helper()
	onlyOwner(t, "replication", func(role string) []byte {
		return w.session(t, role, "replication=database", func(conn *pgconn.PgConn) {
			conn.Frontend().Send(&pgproto3.Query{String: "START_REPLICATION SLOT " + role +
				" LOGICAL 0/0 (proto_version '1', publication_names 'everything')"})
			if err := conn.Frontend().Flush(); err != nil {
				t.Fatal(err)
			}
			for {
				m, err := conn.ReceiveMessage(t.Context())
				if _, failed := m.(*pgproto3.ErrorResponse); failed || err != nil {
					t.Fatalf("replication of %s: %v, %v", role, m, err)
				}
				if d, ok := m.(*pgproto3.CopyData); ok && bytes.Contains(d.Data, []byte("the end")) {
					return
				}
			}
		})
	})
}

// probe is a request to the HTTP API. If the request is for rows, the owner's response contains the
// marker.
type probe struct {
	target string
	body   []byte
	rows   bool
}

func sqlBody(text string) []byte {
	b, _ := json.Marshal(api.SQL{SQL: text})
	return b
}

func changesPath(query string, after, upTo int64) string {
	return fmt.Sprintf("%s?query=%s&after=%d&upto=%d",
		api.PathChanges, url.QueryEscape(query), after, upTo)
}

// requests returns probes for each route of the HTTP API.
func (w *leakProbe) requests(t *testing.T) map[string][]probe {
	t.Helper()
	height := fmt.Sprint("?height=", w.now)
	all := map[string][]probe{
		"GET /{$}":               {{target: "/"}},
		"GET /console/{file...}": {{target: "/console/"}},
		"POST " + api.PathRanges: w.rangeRequests(t),
	}
	add := func(method string, r probe) {
		path, _, _ := strings.Cut(r.target, "?")
		all[method+" "+path] = append(all[method+" "+path], r)
	}
	for _, target := range []string{
		api.PathStatus, api.PathNetwork, api.PathGenesis, api.PathRelations, "/livez", "/readyz",
		api.PathOpenAPI, api.PathDefinitions, api.PathOutdated,
		api.PathAppHash + height, api.PathHeaders + height, api.PathWay + height, api.PathAbove + height,
		api.PathCosignatures + height, api.PathHeaderLog + height + "&from=1",
		api.PathRelation + "?name=secret", api.PathLane + "?role=weir&writer=gw/node0&relation=events",
		fmt.Sprint(api.PathEvents, "?after=", w.before),
		fmt.Sprint(api.PathConsistency, "?stream=events&from=", w.before),
		changesPath("TABLE visible", w.before, w.now),
	} {
		add("GET", probe{target: target})
	}
	add("POST", probe{target: api.PathTickets + "?relation=secret", body: []byte("{}")})
	add("GET", probe{target: authn.PathSignIn})
	add("POST", probe{target: authn.PathSignIn, body: []byte("{}")})
	for _, source := range []string{`"secret", "table": true`, `"events"`} {
		add("POST", probe{api.PathLink, []byte(
			`{"trust": 1000000, "rows": 100, "bytes": 100000, "name": ` + source + `}`), true})
	}
	add("POST", probe{target: api.PathTx, body: []byte("unsigned")})
	add("POST", probe{target: api.PathCall, body: []byte("unsigned")})
	add("POST", probe{target: api.PathReport, body: []byte("no headers")})
	for _, text := range []string{
		"TABLE visible", "TABLE pg_stat_activity", "EXPLAIN ANALYZE TABLE secret",
	} {
		add("POST", probe{target: api.PathQuery, body: sqlBody(text)})
	}
	add("POST", probe{api.PathQuery, sqlBody(merged), true})
	add("POST", probe{api.PathWhy, sqlBody("TABLE above"), true})
	add("POST", probe{api.PathWhy + "?complete=1", sqlBody("TABLE above"), true})
	add("POST", probe{api.PathProve, sqlBody("TABLE visible"), true})
	add("POST", probe{api.PathProve, sqlBody("SELECT count(*) FROM top"), true})
	add("POST", probe{target: api.PathProve, body: sqlBody("TABLE kept")})
	add("POST", probe{target: api.PathProve, body: sqlBody("TABLE parent")})
	preview := func(text string, rows bool) {
		add("POST", probe{api.PathPreview, fmt.Appendf(nil, `{"role": "weir", "sql": %q}`, text), rows})
	}
	preview("CREATE OR REPLACE VIEW visible AS SELECT id, v FROM secret", true)
	preview("ALTER TABLE secret ADD CHECK (v::int > 0)", true)
	preview("GRANT SELECT ON secret TO PUBLIC; DROP TABLE secret CASCADE", true)
	preview("DELETE FROM parent", false)
	add("POST", probe{api.PathPlan, w.withCheck(t, "secret", "v::int > 0"), true})
	for _, name := range hiding {
		column := cmp.Or(map[string]string{"total_errors": "input_text"}[name], "v")
		preview("CREATE VIEW copy AS SELECT "+column+" FROM "+name, true)
		add("POST", probe{api.PathQuery, sqlBody("TABLE " + name), true})
		add("POST", probe{api.PathProve, sqlBody("TABLE " + name), true})
		add("GET", probe{changesPath("TABLE "+name, w.before, w.now), nil, true})
	}
	return all
}

// withCheck returns a request to plan the network's own definitions, with one more constraint.
func (w *leakProbe) withCheck(t *testing.T, table, condition string) []byte {
	t.Helper()
	var now api.Definitions
	got := w.get(t, "", "http://"+w.http+api.PathDefinitions, nil)
	if err := json.Unmarshal(got, &now); err != nil {
		t.Fatal(err)
	}
	text := "ALTER TABLE " + table + " ADD CHECK (" + condition + ");"
	for _, o := range now.Objects {
		text += o.SQL
	}
	body, _ := json.Marshal(api.Application{Role: "weir", Files: []api.SourceFile{{Text: text}}})
	return body
}

func (w *leakProbe) relation(t *testing.T, name string) (rel api.Relation) {
	t.Helper()
	got := w.get(t, "", "http://"+w.http+api.PathRelation+"?name="+name, nil)
	if err := json.Unmarshal(got, &rel); err != nil || rel.ID == 0 {
		t.Fatalf("%s: %v, %s", name, err, got)
	}
	return rel
}

func logRange(stream uint32, height int64, further uint8) []byte {
	all := [6]int64{0, math.MaxInt64, 0, math.MaxInt64, math.MinInt64, math.MaxInt64}
	q := wire.Request{Height: height, Further: further, Logs: []wire.Log{
		{Stream: stream, Kind: byte(catalog.Stream), Bounds: all},
	}}
	return q.Append(nil)
}

// rangeRequests returns the requests that a light node would send for every possible unit of the
// first relations.
func (w *leakProbe) rangeRequests(t *testing.T) (out []probe) {
	t.Helper()
	tree := func(u proof.Unit, rows bool) {
		q := wire.Request{Height: w.now, Trees: []wire.Tree{{Unit: u, Lo: []byte{1}, Hi: []byte{0xff}}}}
		out = append(out, probe{api.PathRanges, q.Append(nil), rows})
	}
	for kind := range byte(units.KindRows) {
		tree(units.System(kind), false)
	}
	secret, last := w.relation(t, "secret"), w.relation(t, "total_errors")
	for storage := uint64(units.FirstStorage); storage <= last.Storage; storage++ {
		tree(proof.NewUnit(units.KindRows, storage, 0),
			storage == secret.Storage || storage == last.Storage)
		tree(units.Operator(storage, 1), false)
	}
	for id := secret.ID; id <= last.ID; id++ {
		tree(units.Index(id), false)
		tree(proof.NewUnit(units.KindConstraint, secret.Storage, id), false)
		out = append(out, probe{api.PathRanges, logRange(id, w.now, 0), id == w.relation(t, "events").ID})
	}
	return out
}

func (w *leakProbe) routes(t *testing.T) {
	t.Helper()
	var err error
	w.tokens["scoped"], _, err = authn.CreateToken(w.home, authn.Token{
		Role: "weir", Relations: []string{"visible", "top", "kept", "total", "events_rejected"},
	})
	if err != nil {
		t.Fatal(err)
	}
	checkOpenAPI(t, w.patterns)
	all := w.requests(t)
	for _, pattern := range w.patterns {
		if len(all[pattern]) == 0 {
			t.Errorf("the route %s is not tested", pattern)
		}
		for _, r := range all[pattern] {
			what := fmt.Sprintf("%s %q", r.target, r.body)
			ask := func(role string) []byte { return w.get(t, role, "http://"+w.http+r.target, r.body) }
			nobody(t, what+" without a token", ask(""))
			nobody(t, what+" with the owner's token for the views", ask("scoped"))
			if r.rows {
				onlyOwner(t, what, ask)
			} else {
				nobody(t, what, ask("eve"))
			}
		}
	}
	prove := func(text string) string {
		return string(w.get(t, "eve", "http://"+w.http+api.PathProve, sqlBody(text)))
	}
	if got := prove("TABLE visible"); !strings.Contains(got, "42501") ||
		!strings.Contains(got, "materialized view") {
		t.Errorf("the proof of a plain view: %s", got)
	}
	if got := prove("TABLE kept"); strings.Contains(got, "sqlstate") {
		t.Errorf("the proof of a materialized view: %s", got)
	}
}

// otherPorts requests the metrics, and the blocks with secrets from each route of CometBFT's RPC.
func (w *leakProbe) otherPorts(t *testing.T) {
	t.Helper()
	metrics := w.get(t, "", "http://"+w.metrics+"/metrics", nil)
	if nobody(t, "/metrics", metrics); !bytes.Contains(metrics, []byte("weir_")) {
		t.Errorf("/metrics: %s", metrics)
	}
	for route := range new(core.Environment).GetRoutes() {
		for h := w.before; h <= w.now && !strings.HasPrefix(route, "broadcast_"); h++ {
			address := fmt.Sprintf("http://%s/%s?height=%d", w.rpc, route, h)
			nobody(t, address, w.get(t, "", address, nil))
		}
	}
}

// feedsOverRedefinedRelations starts changefeeds while eve may read the relations, and continues
// them to rows that were written later.
func (w *leakProbe) feedsOverRedefinedRelations(t *testing.T) {
	t.Helper()
	w.exec(t, "CREATE STREAM passing (v text)", "GRANT SELECT ON passing TO PUBLIC",
		"CREATE VIEW narrowed AS SELECT v FROM secret WHERE id > 2",
		"CREATE VIEW dropped AS SELECT v FROM secret WHERE id > 2",
		"GRANT SELECT ON narrowed, dropped TO eve")
	stream, from := w.relation(t, "passing").ID, newest(t, w.network)
	nobody(t, "a cursor that is behind", w.session(t, "eve", "", func(conn *pgconn.PgConn) {
		_, err := conn.Exec(t.Context(), "BEGIN; DECLARE c CURSOR FOR SUBSCRIBE passing").ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		w.exec(t, "REVOKE SELECT ON passing FROM PUBLIC", "INSERT INTO passing VALUES ('"+marker+"')",
			"DROP STREAM passing")
		if _, err := conn.Exec(t.Context(), "FETCH 1 c").ReadAll(); err == nil {
			t.Error("a cursor goes on after REVOKE and DROP")
		}
	}))
	w.exec(t, "DROP VIEW dropped",
		"CREATE OR REPLACE VIEW narrowed AS SELECT v FROM secret WHERE shown",
		"INSERT INTO secret VALUES (3, false, '"+marker+" again', '1', 1)")
	for name, want := range map[string]string{
		"passing": "42P01", "narrowed": "55000", "dropped": "42P01",
	} {
		path := changesPath("TABLE "+name, from, newest(t, w.network))
		got := w.get(t, "eve", "http://"+w.http+path, nil)
		if nobody(t, "a feed of "+name, got); !bytes.Contains(got, []byte(want)) {
			t.Errorf("a feed of %s does not end with %s: %s", name, want, got)
		}
	}
	nobody(t, "further ranges of a dropped stream",
		w.get(t, "eve", "http://"+w.http+api.PathRanges, logRange(stream, from, 255)))
}

// rowsOfAReplacedView requests the old rows of a view whose new query eve may read.
func (w *leakProbe) rowsOfAReplacedView(t *testing.T) {
	t.Helper()
	w.exec(t, "CREATE MATERIALIZED VIEW opened AS SELECT v FROM secret", "CREATE TABLE plain (v text)")
	def := &catalog.Relation{Kind: catalog.View, Storage: w.relation(t, "opened").Storage}
	q := wire.Request{Height: newest(t, w.network), Trees: []wire.Tree{
		{Unit: units.RowsOf(def), Lo: []byte{1}, Hi: []byte{0xff}},
	}}
	w.exec(t, "CREATE OR REPLACE MATERIALIZED VIEW opened AS SELECT v FROM plain",
		"GRANT SELECT ON opened TO eve")
	for path, body := range map[string][]byte{
		api.PathRanges: q.Append(nil), changesPath("TABLE opened", q.Height, newest(t, w.network)): nil,
	} {
		got := w.get(t, "eve", "http://"+w.http+path, body)
		if nobody(t, path, got); !bytes.Contains(got, []byte("42501")) {
			t.Errorf("%s is not refused: %s", path, got)
		}
	}
}

// TestRPCFollowsAccess checks that CometBFT's RPC serves blocks only without access control or with
// open_rpc, and does not listen locally if the node does not trust local connections.
func TestRPCFollowsAccess(t *testing.T) {
	if testing.Short() {
		t.Skip("runs validators for some seconds")
	}
	for name, c := range map[string]struct {
		access          *config.Access
		listens, blocks bool
	}{
		"no access control": {nil, true, true},
		"open_rpc":          {&config.Access{OpenRPC: true}, true, true},
		"trust_local":       {&config.Access{TrustLocal: true}, true, false},
		"locked":            {&config.Access{}, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			w := &leakProbe{network: makeNetwork(t, func(*parameters) {})}
			w.serve(t, c.access)
			conn, err := net.Dial("tcp", w.rpc)
			if (err == nil) != c.listens {
				t.Fatalf("connecting: %v", err)
			}
			if err != nil {
				return
			}
			conn.Close()
			for route, want := range map[string]bool{"commit": true, "block": c.blocks} {
				got := w.get(t, "", "http://"+w.rpc+"/"+route+"?height=1", nil)
				if bytes.Contains(got, []byte(`"header"`)) != want {
					t.Errorf("/%s: %s", route, got)
				}
			}
		})
	}
}

// systemRelations returns the names of all relations in pg_catalog and information_schema.
func systemRelations(t *testing.T) (names []string) {
	t.Helper()
	text, err := os.ReadFile("pgcatalog/relations.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		name, _, _ := strings.Cut(line, ":")
		names = append(names, name)
	}
	return names
}

package node_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"testing"

	"github.com/jackc/pgx/v5"

	"weir/app/auth"
	"weir/app/link"
	"weir/app/units"
	"weir/client"
	"weir/client/api"
	wire "weir/client/ranges"
	"weir/ledger/proof"
	"weir/node"
	"weir/node/authn"
	"weir/node/config"
	"weir/protocol"
	"weir/stream/catalog"
)

// removals is a node with a session of the owner, and a token of the role analyst.
type removals struct {
	*network
	t     *testing.T
	owner *pgx.Conn
	token string
}

func startRemovals(t *testing.T, version uint32) removals {
	n := makeNetworkOf(t, version, func(p *parameters) { p.SegmentLeaves = 1 }, func(g *auth.Genesis) {
		g.Roles = append(g.Roles, auth.Role{Name: "analyst", Gateways: []string{auth.AnyWriter}})
	})
	n.history, n.adjust = 1000, func(o *node.Options) { o.Access = &config.Access{TrustLocal: true} }
	n.start(t)
	return removals{network: n, t: t, owner: n.connect(t)}.as("analyst")
}

// as returns a copy with a token of another role.
func (r removals) as(role string) removals {
	var err error
	if r.token, _, err = authn.CreateToken(r.home, authn.Token{Role: role}); err != nil {
		r.t.Fatal(err)
	}
	return r
}

func (r removals) client() *client.Client {
	c := sure(client.New("http://" + r.http))
	sure(0, c.Authorize(r.as("weir").token))
	r.t.Cleanup(c.Close)
	return c
}

func (r removals) height() int64 { return sure(r.client().Status(r.t.Context())).Height }

// post sends a request of the analyst, and returns the status and the beginning of the response.
func (r removals) post(path string, body any) string {
	b, raw := body.([]byte)
	if !raw {
		b = sure(json.Marshal(body))
	}
	return fmt.Sprintf("%.300q", withToken(http.MethodPost, r.http+path, r.token, string(b)))
}

func (r removals) batches(stream string, from int64) string {
	id := sure(r.client().Relation(r.t.Context(), stream)).ID
	const most = math.MaxInt64
	return r.post(api.PathRanges, (&wire.Request{Height: r.height(), Logs: []wire.Log{{
		Stream: id, Kind: byte(catalog.Stream), Bounds: [6]int64{from, most, 0, most, 0, most},
	}}}).Append(nil))
}

// rows asks for all rows of a table or a view.
func (r removals) rows(name string, height int64) string {
	c := r.client()
	lo, hi := units.CatalogRange(sure(c.Relation(r.t.Context(), name)).ID)
	q := &wire.Request{
		Height: height, Trees: []wire.Tree{{Unit: units.System(units.KindCatalog), Lo: lo, Hi: hi}},
	}
	a := sure(wire.DecodeAnswer(sure(c.Ask(r.t.Context(), "POST", api.PathRanges, q.Append(nil)))))
	var def *catalog.Relation
	for _, e := range sure(proof.DecodeRange(a.Parts[0].Proof)).Unproven() {
		if bytes.Equal(e.Key, lo) {
			def = sure(catalog.DecodeDefinition(e.Value))
		}
	}
	return r.post(api.PathRanges, (&wire.Request{Height: height, Trees: []wire.Tree{
		{Unit: units.RowsOf(def), Lo: []byte{units.Tag}, Hi: []byte{units.Tag + 1}},
	}}).Append(nil))
}

func (r removals) outdated() string {
	return fmt.Sprint(sure(r.client().Outdated(r.t.Context(), protocol.Newest, "")).Objects)
}

func TestViewsDoNotServeErasedRowsOfThePast(t *testing.T) {
	r := startRemovals(t, protocol.Newest)
	execAll(t, r.owner, "CREATE STREAM s (who text)",
		"CREATE MATERIALIZED VIEW copies AS SELECT who FROM s",
		"CREATE MATERIALIZED VIEW above AS SELECT upper(who) FROM copies",
		"CREATE MATERIALIZED VIEW total AS SELECT count(*) FROM s",
		"CREATE MATERIALIZED VIEW stopped AS TABLE s", "GRANT SELECT ON copies, stopped TO analyst",
		"INSERT INTO s VALUES ('ann')", "ALTER MATERIALIZED VIEW stopped SUSPEND")
	before := r.height()
	wantMatch(t, r.rows("copies", before), `^"200.*ann`)
	execAll(t, r.owner, "ERASE FROM s WHERE weir_offset = 0")
	past := fmt.Sprint(" AS OF HEIGHT ", before)
	wantState(t, r.owner, "55000", "TABLE copies"+past)
	wantState(t, r.owner, "55000", "TABLE above"+past)
	wantState(t, r.owner, "55000", "TABLE stopped_errors")
	run(t, r.owner, "SELECT 1", "TABLE total"+past)
	run(t, r.owner, "SELECT 0", "TABLE above")
	wantMatch(t, r.rows("copies", before), "55000")
	wantMatch(t, r.rows("stopped", r.height()), "55000")
	wantMatch(t, r.rows("copies", r.height()), `^"200`)
}

func TestProofsAndLinksWithholdDroppedColumns(t *testing.T) {
	r := startRemovals(t, protocol.Newest)
	execAll(t, r.owner, "CREATE STREAM s (n int, secret text)",
		"CREATE TABLE t (id int PRIMARY KEY, n int, secret text)",
		"REVOKE SELECT ON s, t FROM PUBLIC", "GRANT SELECT ON s, t TO analyst",
		"INSERT INTO s VALUES (1, 'gout')", "INSERT INTO t VALUES (1, 2, 'gout')",
		"ALTER STREAM s DROP secret", "ALTER TABLE t DROP secret", "INSERT INTO s VALUES (2)")
	const refused = `^"403.*dropped columns`
	wantMatch(t, r.batches("s", 0), refused)
	wantMatch(t, r.batches("s", 1), `^"200`)
	wantMatch(t, r.post(api.PathProve, api.Query{SQL: "TABLE s"}), "42501.*dropped columns")
	wantMatch(t, r.post(api.PathProve, api.Query{SQL: "TABLE t"}), `^"200`)
	owner := r.as("weir")
	wantMatch(t, owner.batches("s", 0), `^"200`)
	wantMatch(t, owner.post(api.PathProve, api.Query{SQL: "TABLE s"}), `^"200`)

	execAll(t, r.owner, "CREATE TABLE tick (n int)") // a link sends the state before the newest
	linked := func(name string, columns ...string) string {
		return r.post(api.PathLink, link.Request{
			Trust: math.MaxInt32, Name: name, Table: name == "t", Columns: columns, Rows: 10, Bytes: 1 << 20,
		})
	}
	wantMatch(t, linked("s", "n"), refused)
	wantMatch(t, linked("t", "id"), `^"403.*does not import`)
	wantMatch(t, linked("t", "id", "n"), `^"200`)
}

func TestVersion4WithholdsRemovedData(t *testing.T) {
	r := startRemovals(t, 4)
	const erase = "ERASE FROM s WHERE weir_offset = 0"
	execAll(t, r.owner, "CREATE STREAM s (who text)", "INSERT INTO s VALUES ('ann')",
		"CREATE MATERIALIZED VIEW v AS TABLE s", "CREATE MATERIALIZED VIEW n AS SELECT count(*) FROM s",
		"CREATE TABLE t (id int PRIMARY KEY, secret text)", "INSERT INTO t VALUES (1, 'gout')",
		"ALTER TABLE t DROP secret")
	wantState(t, r.owner, "55000", erase)
	execAll(t, r.owner, "ALTER MATERIALIZED VIEW v SUSPEND WITHOUT BACKLOG", erase)
	execAll(t, r.owner, "GRANT SELECT ON t TO analyst")
	wantMatch(t, r.rows("t", r.height()), `^"403.*dropped columns`)
	wantMatch(t, r.outdated(), `VIEW public.v FROM RETAINED AS`, "ALTER TABLE public.t ADD")
}

// TestStatementsForOutdatedObjectsRun runs what a network of version 4 lists on one of the newest
// version with the same definitions.
func TestStatementsForOutdatedObjectsRun(t *testing.T) {
	old, upgraded := startRemovals(t, 4), startRemovals(t, protocol.Newest)
	for _, r := range []removals{old, upgraded} {
		execAll(t, r.owner, "CREATE STREAM s (who text, at timestamp, WATERMARK FOR at AS at)",
			"INSERT INTO s VALUES ('ann', '2027-01-01'), ('bob', '2027-01-01')",
			"CREATE MATERIALIZED VIEW v AS SELECT who, window_start FROM TABLE(SESSION(TABLE s "+
				"PARTITION BY who, DESCRIPTOR(at), INTERVAL '1' HOUR)) GROUP BY who, window_start",
			"CREATE TABLE t (id int PRIMARY KEY, secret text)", "INSERT INTO t VALUES (1, 'gout')",
			"ALTER TABLE t DROP secret")
	}
	execAll(t, old.owner, "ALTER MATERIALIZED VIEW v SUSPEND WITHOUT BACKLOG",
		"ERASE FROM s WHERE weir_offset BETWEEN 0 AND 1")
	objects := sure(old.client().Outdated(t.Context(), protocol.Newest, "")).Objects
	if len(objects) != 2 {
		t.Fatalf("got %v, want the view and the table", objects)
	}
	for _, o := range objects {
		execAll(t, upgraded.owner, o.SQL)
	}
	run(t, upgraded.owner, "SELECT 2", "SELECT DISTINCT who, window_start FROM SESSION(public.s "+
		"PARTITION BY who, at, INTERVAL '1 hour')")
}

func TestChangefeedDeliversTheRetractionOfAnExpiredRow(t *testing.T) {
	r := startRemovals(t, protocol.Newest)
	execAll(t, r.owner, "CREATE STREAM s (who text) WITH (corrections = true)",
		"INSERT INTO s VALUES ('ann')")
	before := r.height()
	execAll(t, r.owner, "DELETE FROM s", "ALTER STREAM s SET (retention = '1 microsecond')",
		"CREATE TABLE tick (n int)", "INSERT INTO tick VALUES (1)")
	run(t, r.owner, "SELECT 1", "SELECT FROM s_corrections WHERE who IS NULL")
	wantMatch(t, withToken(http.MethodGet, fmt.Sprintf("%s%s?relation=s&after=%d&upto=%d", r.http,
		api.PathChanges, before, r.height()), r.as("weir").token, ""), "^200", "ann")
}

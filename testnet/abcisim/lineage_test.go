package abcisim

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"weir/app/tx"
	"weir/client/api"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/node/evidence"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/lineage"
	"weir/stream/oracle"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// tracedViews are the views of TestLineage. In an exact view, every input changes its row.
var tracedViews = []struct {
	name, query string
	exact       bool
}{
	{"sums", "SELECT k, count(*) AS n, sum(v) AS total FROM e GROUP BY k", true},
	{"overall", "SELECT count(*) AS n, avg(v::float8) AS mean FROM e WHERE v > 3", true},
	{"by_expr", "SELECT k % 2 AS odd, upper(tag) AS tag, count(*) AS n FROM e GROUP BY 1, 2", true},
	{"by_number", "SELECT v / 4.0 AS q, count(*) AS n FROM e GROUP BY 1", true},
	{"hourly", "SELECT date_trunc('hour', at) AS h, count(*) AS n FROM e GROUP BY 1", true},
	{"closed", `SELECT k, window_end, count(*) AS n FROM TUMBLE(e, at, INTERVAL '30 minutes')
		GROUP BY k, window_end EMIT ON WINDOW CLOSE`, true},
	{"hopping", `SELECT window_start, window_end, count(*) AS n
		FROM HOP(e, at, INTERVAL '20 minutes', INTERVAL '1 hour')
		GROUP BY 1, 2 EMIT ON WINDOW CLOSE`, true},
	{"sessions", `SELECT k, window_start, window_end, count(*) AS n
		FROM SESSION(TABLE e PARTITION BY k, DESCRIPTOR(at), INTERVAL '15 minutes')
		GROUP BY 1, 2, 3 EMIT ON WINDOW CLOSE`, false},
	{"joined", "SELECT e.id, m.region FROM e JOIN m USING (k)", true},
	{"regions", "SELECT m.region, count(*) AS n FROM e LEFT JOIN m USING (k) GROUP BY 1", true},
	{"either", "SELECT k, n, region FROM sums FULL JOIN m USING (k)", true},
	{"near", `SELECT a.id, b.id AS next FROM e a JOIN e b
		ON a.k = b.k AND b.at > a.at AND b.at <= a.at + INTERVAL '10 minutes'`, true},
	{"used", "SELECT k FROM m WHERE EXISTS (SELECT FROM e WHERE e.k = m.k AND v > 5)", false},
	{"unknown", "SELECT id FROM e WHERE NOT EXISTS (SELECT FROM m WHERE e.k = m.k)", true},
	{"before", `SELECT a.id, b.id AS last FROM e a
		ASOF LEFT JOIN e b ON a.k = b.k AND a.at > b.at`, true},
	{"best", `SELECT * FROM (SELECT k, id,
		row_number() OVER (PARTITION BY k ORDER BY v DESC, id) AS place
		FROM e) r WHERE place <= 2`, true},
	{"leaders", "SELECT k, total FROM sums ORDER BY total DESC, k LIMIT 2", true},
	{"features", `SELECT id, v,
		count(*) OVER (PARTITION BY k ORDER BY at RANGE INTERVAL '30 minutes' PRECEDING) AS by_key,
		count(*) OVER (PARTITION BY tag ORDER BY at RANGE INTERVAL '10 minutes' PRECEDING) AS by_tag
		FROM e`, true},
	{"scores", "SELECT id, v * by_key + by_tag AS score FROM features", true},
	{"moving", `SELECT id, lag(id) OVER w AS previous, lead(id, 2) OVER w AS later,
		sum(v) OVER (PARTITION BY tag ORDER BY v ROWS 2 PRECEDING) AS recent
		FROM e WINDOW w AS (PARTITION BY k ORDER BY id)`, false},
	{"together", "SELECT k, 'event' AS what FROM e WHERE v < 3 UNION ALL TABLE m", true},
	{"keys", "SELECT k FROM e UNION SELECT k FROM m", false},
	{"shared", "SELECT k FROM e INTERSECT SELECT k FROM m", false},
	{"spread", "SELECT id, g FROM e, generate_series(1, v % 3) g", true},
	{"small", `SELECT count(*) AS n
		FROM (SELECT k, tag FROM e GROUP BY 1, 2 HAVING sum(v) < 25) s`, false},
	{"diamond", "SELECT s.k, s.n, l.total FROM sums s JOIN leaders l USING (k)", true},
}

// eventsNetwork returns a network with a table m, and a stream e of random rows, some of them late.
// views are created before the rows arrive.
func eventsNetwork(t *testing.T, version uint32, options string, views ...string) *Script {
	t.Helper()
	x := SingleNode(t, fmt.Sprint("version=", version))
	x.MustExec(`CREATE STREAM e (id int, k int, tag text, v int, at timestamptz,
		WATERMARK FOR at AS at - INTERVAL '5 minutes')` + options)
	x.MustExec("CREATE TABLE m (k int PRIMARY KEY, region text)")
	x.MustExec("INSERT INTO m VALUES (0, 'north'), (1, 'south'), (2, 'north'), (9, NULL)")
	for _, v := range views {
		x.MustExec("CREATE MATERIALIZED VIEW " + v)
	}
	rng := rand.New(rand.NewPCG(7, 11))
	for batch := range 8 {
		var rows []string
		for i := range 4 {
			id := 4*batch + i
			rows = append(rows, fmt.Sprintf(
				"(%d, nullif(%d, 4), '%c', %d, timestamptz '2020-01-01 00:00Z' + %d * INTERVAL '1 minute')",
				id, rng.IntN(5), 'a'+rng.IntN(2), 1+rng.IntN(9), 4*id-rng.IntN(25)))
		}
		x.MustExec("INSERT INTO e VALUES " + strings.Join(rows, ", "))
	}
	return x
}

// why traces a query as a node does, and returns the lineage with its proof. If pruned is set, the
// node has no blocks.
func (x *Script) why(text string, complete, pruned bool) (*api.Lineage, *verify.Evidence, error) {
	snap := x.Snapshot()
	st := queryAs(x.t, snap, text, sql.Options{})
	w := &evidence.Why{
		WhyOptions: api.WhyOptions{Complete: complete}, Snapshot: snap, Select: st,
		MayRead: func(uint32) error { return nil },
		Query: func(p plan.Node) ([][]value.Datum, error) {
			res, err := snap.Query(p)
			if err != nil {
				return nil, err
			}
			return res.Rows, nil
		},
	}
	traced, err := w.Trace(context.Background())
	if err != nil {
		return nil, nil, err
	}
	headers := &evidence.Headers{Block: func(height int64) ([][]byte, error) {
		if pruned {
			return nil, nil
		}
		return x.history[height-1].txs, nil
	}}
	shown, err := traced.Format(st.Settings, headers)
	if err != nil {
		return nil, nil, err
	}
	proof, err := traced.Prove(headers)
	if err != nil {
		return nil, nil, err
	}
	e, err := evidence.OfLineage(snap, st, text, proof)
	return shown, e, err
}

// sealed returns a proof file whose header a validator of the simulated network has signed.
func (x *Script) sealed(e *verify.Evidence) ([]byte, comet.Root) {
	x.t.Helper()
	s, domain := newSigner(), x.Domain()
	s.chain = domain.ChainID
	root := s.root()
	root.Genesis.Hash = domain.GenesisHash
	e.ChainID, e.GenesisHash, e.Chain.Final = domain.ChainID, domain.GenesisHash, s.sign(x.Snapshot())
	file, err := verify.Build(e)
	if err != nil {
		x.t.Fatal(err)
	}
	return file, root
}

// proven returns the verdict on the lineage of a query, which must have the rows that the node
// shows.
func (x *Script) proven(text string, complete, pruned bool) (*verdict.Verdict, *verify.Lineage) {
	x.t.Helper()
	shown, e, err := x.why(text, complete, pruned)
	if err != nil {
		x.t.Fatalf("%s: %v", text, err)
	}
	file, root := x.sealed(e)
	v, err := verdict.VerifyWithRoot(file, root, verify.Options{})
	if err != nil {
		x.t.Fatalf("%s: %v", text, err)
	}
	if !reflect.DeepEqual(v.Lineage.Rows, shown.Rows) {
		x.t.Fatalf("%s: the node shows %v, but proves %v", text, shown.Rows, v.Lineage.Rows)
	}
	rep, err := verify.Verify(file, root, verify.Options{})
	if err != nil {
		x.t.Fatal(err)
	}
	return v, rep.Lineage
}

// Every row of every view is traced and proven on its own. The oracle then shows that its inputs
// give the row, that no other row is needed for it, and that each of them is.
func TestLineage(t *testing.T) {
	var views []string
	for _, v := range tracedViews {
		views = append(views, v.name+" AS "+v.query)
	}
	for _, version := range []uint32{2, protocol.Newest} {
		x := eventsNetwork(t, version, "", views...)
		all := x.allRows()
		for _, v := range tracedViews {
			t.Run(fmt.Sprint(v.name, version), func(t *testing.T) {
				x.t = t
				_, l := x.proven("SELECT * FROM "+v.name, false, false)
				if len(l.Rows) == 0 {
					t.Fatal("the view is empty")
				}
				for i, r := range l.Rows {
					if i%3 == 0 {
						checkInputs(t, l.Views[0], r, all, v.exact)
						_, one := x.proven(fmt.Sprintf("SELECT * FROM %s LIMIT 1 OFFSET %d", v.name, i), false, false)
						checkInputs(t, l.Views[0], one.Rows[0], all, false)
					}
				}
			})
		}
	}
}

// allRows returns the rows and watermarks of all relations.
func (x *Script) allRows() oracle.Input {
	snap := x.Snapshot()
	in := oracle.Input{Rows: map[uint32][]oracle.Row{}, Marks: map[uint32][]int64{}}
	for _, def := range snap.Catalog.All() {
		if def.System() {
			continue
		}
		scan := &plan.Scan{Relation: def.ID, Version: def.Version, Stored: def.Stored()}
		for i, c := range def.RowSpace() {
			scan.Columns = append(scan.Columns, i)
			scan.Fields = append(scan.Fields, plan.Field{Name: c.Name, Type: c.Type})
		}
		res, err := snap.Query(scan)
		if err != nil {
			x.t.Fatal(err)
		}
		for _, vals := range res.Rows {
			in.Rows[def.ID] = append(in.Rows[def.ID], oracle.Row{Vals: vals, Weight: 1})
		}
		in.Marks[def.ID] = oracle.StreamMarks(def, snap.Watermarks(def.ID)...)
	}
	return in
}

// checkInputs evaluates a view over parts of its inputs.
func checkInputs(t *testing.T, v lineage.View, r *lineage.Row, all oracle.Input, exact bool) {
	t.Helper()
	gives := func(keep func(id uint32, vals []value.Datum) bool) bool {
		in := oracle.Input{Rows: map[uint32][]oracle.Row{}, Marks: all.Marks}
		for _, id := range plan.Inputs(v.Plan) {
			in.Rows[id] = slices.DeleteFunc(slices.Clone(all.Rows[id]), func(r oracle.Row) bool {
				return !keep(id, r.Vals)
			})
		}
		return slices.ContainsFunc(oracle.EvalViewOf(v.Def, v.Plan, in).Rows, func(o oracle.Row) bool {
			return slices.Equal(o.Vals, r.Vals) && o.Weight == r.Weight
		})
	}
	if !gives(func(id uint32, vals []value.Datum) bool {
		return slices.ContainsFunc(r.Inputs, func(in *lineage.Row) bool {
			return in.Relation.ID == id && slices.Equal(in.Vals, vals)
		})
	}) {
		t.Errorf("the %d inputs of %v alone do not give it", len(r.Inputs), r.Vals)
	}
	for _, in := range r.Inputs {
		if exact && gives(func(id uint32, vals []value.Datum) bool {
			return in.Relation.ID != id || !slices.Equal(in.Vals, vals)
		}) {
			t.Errorf("%v does not need its input %v", r.Vals, in.Vals)
		}
	}
}

const sumsView = "sums AS SELECT k, count(*) AS n, sum(v) AS total FROM e GROUP BY k"

func says(sentences []string, part string) bool {
	return strings.Contains(strings.Join(sentences, "\n"), part)
}

func TestLineageTampered(t *testing.T) {
	x := eventsNetwork(t, 2, "", sumsView)
	const text = "SELECT * FROM sums WHERE k = 1"
	for _, c := range []struct {
		about  string
		change func(e *verify.Evidence, stream *verify.LineageRelation)
		want   refusal.Code
	}{
		{"a batch left out", func(_ *verify.Evidence, r *verify.LineageRelation) {
			r.Batches = r.Batches[1:]
		}, refusal.Evaluation},
		{"a batch twice", func(_ *verify.Evidence, r *verify.LineageRelation) {
			r.Batches = append(r.Batches, r.Batches[0])
		}, refusal.Proof},
		{"another payload", func(_ *verify.Evidence, r *verify.LineageRelation) {
			r.Batches[0].Payload = r.Batches[1].Payload
		}, refusal.Proof},
		{"another header", func(_ *verify.Evidence, r *verify.LineageRelation) {
			r.Batches[0].Header = r.Batches[1].Header
		}, refusal.Signature},
		{"a relation left out", func(e *verify.Evidence, _ *verify.LineageRelation) {
			e.Lineage.Relations = e.Lineage.Relations[1:]
		}, refusal.Catalog},
		{"the lineage of another row", func(e *verify.Evidence, _ *verify.LineageRelation) {
			_, other, _ := x.why("SELECT * FROM sums WHERE k = 2", false, false)
			e.Lineage = other.Lineage
		}, refusal.Evaluation},
	} {
		_, e, err := x.why(text, false, false)
		if err != nil {
			t.Fatal(err)
		}
		c.change(e, &e.Lineage.Relations[0])
		file, root := x.sealed(e)
		if _, err := verify.Verify(file, root, verify.Options{}); refusal.CodeOf(err) != c.want {
			t.Errorf("%s: %v, want %v", c.about, err, c.want)
		}
	}
	// The validators vouch for this genesis hash, but the producers have signed for another network.
	_, e, _ := x.why(text, false, false)
	_, root := x.sealed(e)
	e.GenesisHash[0]++
	root.Genesis.Hash = e.GenesisHash
	file, _ := verify.Build(e)
	if _, err := verify.Verify(file, root, verify.Options{}); err == nil ||
		!strings.Contains(err.Error(), "signature of its producer is invalid") {
		t.Errorf("signatures of another network: %v", err)
	}
}

func TestLineageCompleteness(t *testing.T) {
	x := eventsNetwork(t, 2, "",
		"north AS SELECT region, count(*) AS n FROM e JOIN m USING (k) WHERE id < 9 GROUP BY 1")
	const text = "SELECT * FROM north WHERE region = 'south'"
	v, _ := x.proven(text, false, false)
	for _, name := range []string{`"e"`, `"m"`} {
		if !says(v.ReliedOn, "No further row of "+name) || says(v.Lineage.Checked, "every row of "+name) {
			t.Errorf("%s is partial: %q, %q", name, v.Lineage.Checked, v.ReliedOn)
		}
	}
	v, _ = x.proven(text, true, false)
	if says(v.ReliedOn, "No further row") || !says(v.Lineage.Checked, `every row of "e"`) ||
		!says(v.Lineage.Checked, `8 of the 8 batches`) {
		t.Errorf("complete: %q, %q", v.Lineage.Checked, v.ReliedOn)
	}
}

// Without blocks, only a stream with the option lineage still has its keys and signed headers.
func TestLineageAfterPruning(t *testing.T) {
	for _, options := range []string{"", " WITH (lineage = true)"} {
		x := eventsNetwork(t, protocol.Newest, options, sumsView)
		v, _ := x.proven("SELECT * FROM sums WHERE k = 1", false, true)
		kept := options != ""
		if says(v.Warnings, "were not checked") == kept ||
			says(v.Lineage.Checked, "signatures") != kept ||
			slices.Equal(v.Lineage.Rows[1].SigningKey, api.Hex(x.world.owner[32:])) != kept {
			t.Errorf("%q: %+v, %q", options, v.Lineage, v.Warnings)
		}
	}
}

// The header of a transaction with a statement would reveal its text.
func TestLineageWithholdsStatements(t *testing.T) {
	for _, options := range []string{"", " WITH (lineage = true)"} {
		x := eventsNetwork(t, protocol.Newest, options, sumsView)
		op, payload, _ := x.AppendOp(x.Snapshot().Catalog.Lookup("e"), [][]value.Datum{
			{value.NewInt4(99), value.NewInt4(7), {}, {}, value.NewTimestampTZ(0)},
		})
		x.DeclaredWork = 1000
		secret := tx.StatementAlong("INSERT INTO m VALUES (8, 'secret')", nil)
		x.ExpectResults("ok", x.Sign([]*weirv1.Operation{op, secret}, payload))
		shown, e, err := x.why("SELECT * FROM sums WHERE k = 7", false, false)
		if err != nil {
			t.Fatal(err)
		}
		file, root := x.sealed(e)
		v, err := verdict.VerifyWithRoot(file, root, verify.Options{})
		if err != nil || strings.Contains(string(file), "secret") || len(shown.Rows[1].SigningKey) == 0 ||
			!says(v.Warnings, "1 of the 1 batches") {
			t.Errorf("%q: %v, %+v", options, err, v)
		}
	}
}

// The key is a column of the stream, its late rows and its corrections, also after the stream has
// grown, and views can read it.
func TestSigningKeyColumn(t *testing.T) {
	x := eventsNetwork(t, protocol.Newest, " WITH (lineage = true, corrections = true)", sumsView,
		`signed AS SELECT weir_signing_key AS key, window_end, count(*) AS n
		FROM TUMBLE(e, at, INTERVAL '1 hour') GROUP BY 1, 2 EMIT ON WINDOW CLOSE`)
	x.MustExec("ALTER STREAM e ADD COLUMN note text")
	x.MustExec("INSERT INTO e VALUES (50, 1, 'a', 100, '2020-01-01 05:00Z', 'new')")
	x.MustExec("DELETE FROM e WHERE id = 50 OR id = 31")
	key := hex.EncodeToString(x.world.owner[32:])
	for _, from := range []string{"e", "e_on_time", "e_late", "e_corrections"} {
		if got := x.Query("SELECT DISTINCT weir_signing_key FROM " + from); !strings.Contains(got, key) {
			t.Errorf("%s: %s", from, got)
		}
	}
	if v, _ := x.proven("SELECT * FROM signed", false, true); *v.Answer.Rows[0][0] != key {
		t.Errorf("the view has the key %s", *v.Answer.Rows[0][0])
	}
	_, l := x.proven("SELECT * FROM sums WHERE k = 1", false, true)
	for _, in := range l.Rows[0].Inputs {
		if in.Relation.Kind == catalog.Corrections || in.Vals[0].I == 50 {
			t.Errorf("a retracted row is an input: %v", in.Vals)
		}
	}
	old := SingleNode(t, "version=2")
	for got, want := range map[string]string{
		x.Exec("ALTER STREAM e SET (lineage = false)", false):            "changing the option lineage",
		old.Exec("CREATE STREAM s (n int) WITH (lineage = true)", false): "needs protocol version 3",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

// It runs on version 4, whose views keep erased rows, so that one cannot be recomputed.
func TestLineageRefusals(t *testing.T) {
	x := eventsNetwork(t, 4, "", sumsView,
		"recent AS SELECT id FROM e WHERE at > now() - INTERVAL '1 day'",
		"above AS SELECT count(*) AS n FROM recent",
		`chain AS WITH RECURSIVE r (k) AS
			(SELECT k FROM m UNION SELECT k + 1 FROM r WHERE k < 3) TABLE r`,
		`rises AS SELECT * FROM e MATCH_RECOGNIZE (PARTITION BY k ORDER BY at MEASURES b.id AS id
			PATTERN (a b) WITHIN INTERVAL '1 hour' DEFINE b AS b.v > a.v)`,
		"bad AS SELECT count(*) AS n FROM e_rejected",
		"many AS SELECT g FROM m, generate_series(1, 101) g WHERE k = 0")
	x.MustExec("ERASE FROM e WHERE weir_offset BETWEEN 0 AND 3")
	for text, want := range map[string]string{
		"TABLE above":                      "0A000 lineage is not supported for now(), which view",
		"TABLE chain":                      "0A000 lineage is not supported for WITH RECURSIVE",
		"TABLE rises":                      "0A000 lineage is not supported for MATCH_RECOGNIZE",
		"TABLE bad":                        "0A000 lineage is not supported for views over rejected",
		"TABLE m":                          `0A000 "m" is not a materialized view`,
		"SELECT count(*) FROM sums":        "0A000 lineage needs a query that only selects rows",
		"TABLE many":                       "54000 the query selects 101 rows, but the lineage limit",
		"TABLE sums":                       `55000 a row of view "sums" cannot be recomputed`,
		"SELECT * FROM many WHERE g > 1":   "",
		"SELECT * FROM many WHERE g > 101": "",
	} {
		got := ""
		if _, _, err := x.why(text, false, false); err != nil {
			e, _ := errors.AsType[*api.Error](err)
			got = fmt.Sprint(e.SQLState, " ", e.Message)
		}
		if !strings.HasPrefix(got, want) || (got == "") != (want == "") {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}

// Rows could not be recomputed if a window function read the rows of another, and either depended
// on the order of peers or lacked rows that had failed.
func TestLineageOfStackedWindows(t *testing.T) {
	const running = "SELECT id, sum(v) OVER (ORDER BY id) AS r, "
	views := []string{
		"scored AS " + running + "anomaly(v) OVER (ORDER BY k) AS z FROM e",
		"smoothed AS " + running + "ewma(v, 0.5) OVER (ORDER BY k) AS z FROM e",
		`failing WITH (on_error = 'warn') AS SELECT id, r, count(*) OVER (ORDER BY k) AS z
			FROM (SELECT id, k, 9 / (sum(v) OVER (ORDER BY id) % 3) AS r FROM e) s`,
	}
	x := eventsNetwork(t, protocol.Newest, "", views...)
	for _, v := range views {
		name, _, _ := strings.Cut(v, " ")
		t.Run(name, func(t *testing.T) {
			x.t = t
			if _, l := x.proven("TABLE "+name, false, false); len(l.Rows) == 0 {
				t.Error("the view is empty")
			}
		})
	}
}

func TestLineageOfClosedWindowsAfterFromWindow(t *testing.T) {
	const query = ` AS SELECT window_end, %s AS n FROM TUMBLE(e, at, INTERVAL '30 minutes')
		GROUP BY 1 EMIT ON WINDOW CLOSE`
	x := eventsNetwork(t, protocol.Newest, "", "bills"+fmt.Sprintf(query, "sum(v)"))
	x.MustExec("CREATE OR REPLACE MATERIALIZED VIEW bills FROM WINDOW window_end = " +
		"'2020-01-01 01:00Z'" + fmt.Sprintf(query, "2 * sum(v)"))
	x.MustExec("ALTER STREAM e DROP COLUMN tag, ALTER COLUMN k TYPE numeric")
	_, l := x.proven("TABLE bills", false, false)
	if len(l.Rows) < 3 {
		t.Fatalf("the view has %d rows", len(l.Rows))
	}
	for _, r := range l.Rows {
		checkInputs(t, l.Views[0], r, x.allRows(), false)
	}
}

func TestLineageKeepsRowsWithLargeValues(t *testing.T) {
	const long = "repeat('x', 70000 + id)"
	x := eventsNetwork(t, protocol.Newest, "",
		"grouped AS SELECT length(string_agg("+long+", '')) AS n FROM e WHERE id < 3",
		"framed AS SELECT id, length(string_agg("+long+", '') OVER ()) AS n FROM e WHERE id < 3",
		"paired AS SELECT id, m.k FROM e LEFT JOIN m ON length("+long+" || region) > 0 WHERE id < 3")
	for _, name := range []string{"grouped", "framed", "paired"} {
		if _, l := x.proven("TABLE "+name, false, false); len(l.Rows) == 0 {
			t.Errorf("%s is empty", name)
		}
	}
}

func TestLineageFindsSignersBehindAGroup(t *testing.T) {
	x := eventsNetwork(t, protocol.Newest, "", sumsView)
	x.group = true
	group := x.SignSQL("INSERT INTO m VALUES (7, ''); INSERT INTO m VALUES (8, '')")
	x.group = false
	op, payload, _ := x.AppendOp(x.Snapshot().Catalog.Lookup("e"), [][]value.Datum{
		{value.NewInt4(99), value.NewInt4(7), {}, {}, value.NewTimestampTZ(0)},
	})
	x.Block([][]byte{group, x.Sign([]*weirv1.Operation{op}, payload)})
	shown, _, err := x.why("SELECT * FROM sums WHERE k = 7", false, false)
	if err != nil || len(shown.Rows[1].SigningKey) == 0 {
		t.Errorf("%v, %+v", err, shown)
	}
}

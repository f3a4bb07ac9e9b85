package export

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/client"
	"weir/internal/objstore"
	"weir/lake/iceberg"
	"weir/lake/scan"
	"weir/node/nodetest"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/value"
)

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func wantError(t testing.TB, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want an error with %s", err, text)
	}
}

type network struct {
	testing.TB
	node    *nodetest.Network
	client  *client.Client
	session *pgconn.PgConn
	old     *nodetest.Operator // nil if the protocol version is writable
}

var key = &client.Key{Private: ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))}

func start(t testing.TB, version uint32) *network {
	n, found := &network{TB: t}, func(g *auth.Genesis) {
		g.ProtocolVersion, g.Parameters = version, auth.ParametersOf(version)
		g.Parameters.SegmentLeaves = 1
	}
	if protocol.For(version).Writable() {
		n.node = nodetest.Start(t, nodetest.Signs(key.Private), found)
	} else {
		n.node, n.old = nodetest.StartOld(t, version, found)
	}
	n.client = must(client.New(n.node.URL()))
	n.session = must(pgconn.Connect(t.Context(), n.node.DSN("weir")))
	t.Cleanup(func() { n.client.Close(); _ = n.session.Close(context.Background()) })
	return n
}

func eachVersion(t *testing.T, test func(*network)) {
	t.Parallel()
	for _, version := range []uint32{2, protocol.Newest} {
		t.Run(fmt.Sprint("version", version), func(t *testing.T) {
			t.Parallel()
			test(start(t, version))
		})
	}
}

// sql runs statements, each in a transaction of its own, and returns the rows of the last.
func (n *network) sql(statements ...string) (rows [][][]byte) {
	n.Helper()
	for _, s := range statements {
		if n.old != nil && !strings.HasPrefix(s, "SELECT") {
			n.old.Exec(strings.Split(s, "; ")...)
			continue
		}
		results, err := n.session.Exec(n.Context(), s).ReadAll()
		if err != nil {
			n.Fatalf("%s: %v", s, err)
		}
		rows = results[0].Rows
	}
	return rows
}

// produce signs and sends rows with a single integer, and on a writable version then a leaf
// without rows.
func (n *network) produce(stream string, rows int) {
	if n.old != nil {
		n.sql(fmt.Sprintf("INSERT INTO %s SELECT i %% 3 FROM generate_series(0, %d) i", stream, rows-1))
		return
	}
	w := must(n.client.NewWriter(n.Context(),
		client.WriterConfig{Key: key, Role: "weir", Writer: "w", Relation: stream}))
	cols := w.Schema().NewColumns(rows)
	for i := range rows {
		cols[0].AppendInt(int64(i % 3)) // which compresses
	}
	check(errors.Join(w.Write(cols), w.Flush(), w.WriteClose(), w.Close()))
}

func (n *network) exporter(relation string) *Exporter {
	return &Exporter{
		Client: n.client, Store: must(objstore.Open(n.TempDir())), Relation: relation, FileBytes: 4000,
	}
}

func (n *network) verify(store objstore.Store, part Part) (*Snapshot, error) {
	s, err := Open(n.Context(), store, Options{Trust: n.node.Root(n)})
	if err != nil {
		return nil, err
	}
	return s, s.Verify(n.Context(), part, func(uint64) {})
}

// sync exports and verifies, and compares the exported rows with those of SELECT *.
func (n *network) sync(e *Exporter) *Result {
	n.Helper()
	result, err := e.Sync(n.Context(), 0)
	if err != nil {
		n.Fatalf("%s: %v", e.Relation, err)
	}
	s := must(n.verify(e.Store, Whole))
	var got, want []string
	for _, i := range s.Segments(Whole) {
		cols := must(s.Read(n.Context(), i))[:len(s.Def.ShownColumns())]
		for r := range cols[0].Len() {
			row := make([]string, len(cols))
			for c, col := range cols {
				if !col.IsNull(r) {
					row[c] = value.Format(col.Datum(r))
				}
			}
			got = append(got, fmt.Sprintf("%q", row))
		}
	}
	for _, row := range n.sql("SELECT * FROM " + e.Relation) {
		want = append(want, fmt.Sprintf("%q", row))
	}
	slices.Sort(got)
	if slices.Sort(want); !slices.Equal(got, want) {
		n.Fatalf("%s: %d rows, want %d:\n%.1000s\n%.1000s", e.Relation, len(got), len(want),
			fmt.Sprint(got), fmt.Sprint(want))
	}
	return result
}

func (n *network) refuses(e *Exporter, text string) {
	n.Helper()
	_, err := e.Sync(n.Context(), 0)
	wantError(n, err, text)
}

func TestTypes(t *testing.T) {
	t.Parallel()
	n := start(t, protocol.Newest)
	n.sql("CREATE TYPE mood AS ENUM ('sad', 'glad')")
	var columns, values []string
	for i, c := range [][2]string{
		{"bool", "t"},
		{"smallint", "-32768"},
		{"int", "-1"},
		{"bigint", "-9223372036854775808"},
		{"real", "NaN"},
		{"float8", "-0"},
		{"float8", "NaN"},
		{"numeric(9,2)", "-1.5"},
		{"numeric(18,0)", "7"},
		{"numeric(38,0)", "-" + strings.Repeat("9", 38)},
		{"numeric", "1.50"},
		{"text", ""},
		{"varchar(3)", "é"},
		{"char(2)", "ab"},
		{"bytea", `\x00`},
		{"date", "infinity"},
		{"date", "0044-03-15 BC"},
		{"time", "23:59"},
		{"timetz", "08:00+01"},
		{"timestamp", "-infinity"},
		{"timestamptz(0)", "2026-03-04"},
		{"interval", "30 days"},
		{"uuid", strings.Repeat("a", 32)},
		{"jsonb", `{"a":1.0}`},
		{"json", `{"a" :1}`},
		{"inet", "127.0.0.1"},
		{"mood", "glad"},
		{"int4range", "[1,3)"},
		{"datemultirange", "{[2026-01-01,2026-02-01)}"},
	} {
		columns = append(columns, fmt.Sprintf("c%d %s, a%[1]d %[2]s[], e%[1]d %[2]s[]", i, c[0]))
		values = append(values, fmt.Sprintf("'%s', ARRAY['%[1]s'::%[2]s, NULL], '{}'", c[1], c[0]))
	}
	for _, kind := range []string{"table", "stream"} {
		name := "a_" + kind
		n.sql(fmt.Sprintf("CREATE %s %s (%s)", kind, name, strings.Join(columns, ", ")),
			fmt.Sprintf("INSERT INTO %s VALUES (%s)", name, strings.Join(values, ", ")),
			fmt.Sprintf("INSERT INTO %s (c0) VALUES (NULL)", name))
		n.sync(n.exporter(name))
	}
	n.sql("CREATE MATERIALIZED VIEW long_keys AS SELECT repeat(c12, 3000), c10 FROM a_table",
		"CREATE MATERIALIZED VIEW hidden_key AS SELECT c1 FROM a_stream")
	n.sync(n.exporter("long_keys"))
	n.sync(n.exporter("hidden_key"))
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	n := start(t, protocol.Newest)
	n.sql("CREATE TABLE m (a int[]); CREATE TABLE d (t time); CREATE VIEW plain AS TABLE d",
		"CREATE STREAM c (n int) WITH (corrections = true); CREATE TABLE t (n int)",
		"CREATE MATERIALIZED VIEW low WITH (on_error = 'warn') AS SELECT 1 / n AS x FROM t",
		"CREATE MATERIALIZED VIEW high AS SELECT count(*) FROM low",
		"INSERT INTO m VALUES ('{{1}}'); INSERT INTO d VALUES ('24:00'); INSERT INTO t VALUES (0)")
	n.sql("CREATE TABLE many (n int); INSERT INTO many SELECT generate_series(1, 100)",
		"CREATE MATERIALIZED VIEW ones AS SELECT 1 AS n FROM many",
		"CREATE MATERIALIZED VIEW heavy AS SELECT a.n FROM ones a, ones b, ones c, ones d")
	n.sql("CREATE MATERIALIZED VIEW off AS TABLE t; ALTER MATERIALIZED VIEW off SUSPEND")
	n.refuses(n.exporter("off_errors"), "suspended")
	_, err := scan.Replay(catalog.SuccessorOf(catalog.FirstUserID), scan.State{}, nil)
	wantError(n, err, "replacement")
	for relation, text := range map[string]string{
		"m": `"a" has an array with several dimensions`, "d": `"t" has the time 24:00:00`,
		"c": "corrected", "plain": "plain", "absent": "does not exist", "heavy": "copies of one row",
	} {
		n.refuses(n.exporter(relation), text)
	}
	e := n.exporter("high")
	if r := n.sync(e); len(r.Warnings) != 1 || !strings.Contains(r.Warnings[0], "low") {
		t.Errorf("warnings: %q", r.Warnings)
	}
	n.sql("ALTER MATERIALIZED VIEW low RESET (on_error)")
	n.refuses(e, "1 row that failed")
	e.Relation = "t"
	n.refuses(e, "another relation")
	other := start(t, protocol.Newest)
	other.sql("CREATE TABLE t (n int)")
	e.Client = other.client
	n.refuses(e, "another network")
	if _, err := other.verify(e.Store, Whole); err == nil {
		t.Error("the export verifies under another trust root")
	}
}

func TestTablesAndViews(t *testing.T) {
	eachVersion(t, func(n *network) {
		n.sql("CREATE SCHEMA s", "CREATE TABLE s.t (id int PRIMARY KEY, n numeric, old text)",
			"CREATE MATERIALIZED VIEW bag AS SELECT n FROM s.t",
			"CREATE MATERIALIZED VIEW sums AS SELECT id % 7 AS k, sum(n) FROM s.t GROUP BY 1")
		table, views := n.exporter("s.t"), []*Exporter{n.exporter("bag"), n.exporter("sums")}
		views[1].FileBytes, table.Snapshots = 1, 2
		table.DiscloseHidden = n.old != nil // which keeps the values of a dropped column
		n.sync(table)
		n.sql("INSERT INTO s.t SELECT 10 * i, i % 5, 'x' FROM generate_series(1, 2000) i")
		if r := n.sync(table); r.Files < 10 || n.sync(table).Committed {
			n.Errorf("%+v, or an unchanged table got a snapshot", r)
		}
		for _, id := range []int{10, 9000, 20000} {
			n.sql(fmt.Sprint("UPDATE s.t SET n = 1.0 WHERE id = ", id))
			if r := n.sync(table); r.Files != 1 {
				n.Errorf("one update rewrote %d files", r.Files)
			}
		}
		random := rand.New(rand.NewPCG(1, 2))
		for range 4 {
			n.sql(fmt.Sprintf("DELETE FROM s.t WHERE id - %d BETWEEN 0 AND 3000; INSERT INTO s.t SELECT "+
				"%d + i, 1.00 FROM generate_series(1, 300) i ON CONFLICT DO NOTHING",
				random.IntN(20000), random.IntN(20000)))
			for _, e := range append(views, table) {
				n.sync(e)
			}
		}
		for _, s := range []string{
			"ALTER TABLE s.t ADD d int DEFAULT 7", "UPDATE s.t SET d = 8 WHERE id % 3 = 0",
			"DROP MATERIALIZED VIEW bag, sums", "ALTER TABLE s.t DROP old", "TRUNCATE s.t",
			"INSERT INTO s.t VALUES (1)",
		} {
			n.sql(s)
			n.sync(table)
		}
		if files := must(table.Store.List(n.Context(), "data")); len(files) != 1 {
			n.Errorf("expired snapshots have left %q", files)
		}
	})
}

func TestStreams(t *testing.T) {
	eachVersion(t, func(n *network) {
		n.sql("CREATE STREAM s (n int CHECK (n > 0))")
		exporter := func() *Exporter {
			e := n.exporter("s")
			e.DiscloseHidden = true
			return e
		}
		e := exporter()
		n.sync(e)
		for _, rows := range []int{3, 1, 3000, 3, 3, 3} { // a third of them is rejected
			n.produce("s", rows)
			if r := n.sync(e); r.Rows != int64(rows*2/3) {
				n.Errorf("%d rows: %+v", rows, r)
			}
		}
		n.refuses(n.exporter("s"), "would disclose rejected rows")
		whole := exporter()
		n.sync(whole)
		n.sql("ERASE FROM s WHERE weir_offset BETWEEN 3007 AND 3009")
		for _, e := range []*Exporter{e, whole, exporter()} {
			if r := n.sync(e); !strings.Contains(fmt.Sprint(r.Warnings), "3007 to 3009 were erased, and") {
				n.Errorf("warnings: %q", r.Warnings)
			}
		}
		n.sql("ALTER STREAM s ADD COLUMN d int DEFAULT 7", "INSERT INTO s VALUES (1, 2)")
		n.sync(e)
	})
}

func TestRemovedDataLeaveAllFiles(t *testing.T) {
	t.Parallel()
	n := start(t, protocol.Newest)
	n.sql("CREATE STREAM s (who text, gone text); CREATE MATERIALIZED VIEW v AS SELECT who FROM s",
		"CREATE TABLE t (who text PRIMARY KEY) WITH (history = true)",
		"INSERT INTO s VALUES ('ann.archer', 'x'); INSERT INTO t VALUES ('ann.archer'), ('bob')",
		"INSERT INTO s VALUES ('bob', 'x')")
	var all []*Exporter
	for _, name := range []string{"s", "v", "t", "t_history"} {
		all = append(all, n.exporter(name))
		n.sync(all[len(all)-1])
	}
	n.sql("ERASE FROM s WHERE weir_offset = 0", "ERASE FROM t WHERE who = 'ann.archer'")
	for _, e := range all {
		n.sync(e)
		s := must(n.verify(e.Store, Whole))
		if files := must(e.Store.List(t.Context(), "data")); len(s.table.Snapshots) != 1 ||
			len(files) != 1 || s.Rows(Whole) != 1 || n.sync(e).Committed {
			t.Errorf("%s: %d snapshots with the files %q", e.Relation, len(s.table.Snapshots), files)
		}
		for _, name := range must(e.Store.List(t.Context(), "metadata")) {
			if b := must(e.Store.Get(t.Context(), "metadata/"+path.Base(name), 1<<20)); bytes.Contains(b,
				[]byte("ann.archer")) {
				t.Errorf("%s: %s has the erased row", e.Relation, name)
			}
		}
	}
	n.sql("ALTER STREAM s DROP gone", "CREATE STREAM u (k text, at timestamp, WATERMARK FOR at AS at)",
		`CREATE MATERIALIZED VIEW sums AS SELECT window_end, count(*) FROM TUMBLE(u, at, INTERVAL '1 day')
			GROUP BY window_end, k EMIT ON WINDOW CLOSE`)
	n.refuses(all[0], "would disclose values of dropped columns")
	n.refuses(n.exporter("sums"), `would disclose the hidden key "k"`)
}

func TestErasureOfRowsThatExpire(t *testing.T) {
	t.Parallel()
	n := start(t, protocol.Newest)
	n.sql("CREATE STREAM s (who text); CREATE MATERIALIZED VIEW v AS SELECT who FROM s",
		"INSERT INTO s VALUES ('ann.archer')")
	stream, view := n.exporter("s"), n.exporter("v")
	n.sync(stream)
	n.sync(view)
	n.sql("ERASE FROM s WHERE weir_offset = 0", "ALTER STREAM s SET (retention = '1 ms')")
	for len(n.session.ExecParams(t.Context(), "SHOW ERASURES", nil, nil, nil, nil).Read().Rows) > 0 {
		n.sql("INSERT INTO s VALUES ('bob')")
	}
	n.refuses(stream, "have expired since")
	n.sync(view)
	if s := must(n.verify(view.Store, Whole)); len(s.table.Snapshots) != 1 {
		t.Errorf("the view keeps %d snapshots", len(s.table.Snapshots))
	}
}

func TestExportOutlivesRetention(t *testing.T) {
	t.Parallel()
	n := start(t, protocol.Newest)
	n.sql("CREATE STREAM s (n int) WITH (retention_bytes = '1')")
	archive, idle := n.exporter("s"), n.exporter("s")
	n.sync(idle)
	for range 4 {
		n.produce("s", 5)
		must(archive.Sync(t.Context(), 0))
	}
	if s := must(n.verify(archive.Store, Whole)); s.Rows(Whole) != 20 || s.Retained().From == 0 {
		t.Errorf("%d rows, of which %v are retained", s.Rows(Whole), s.Retained())
	}
	n.refuses(idle, "expired before they were exported")
	if r := n.sync(n.exporter("s")); !strings.Contains(fmt.Sprint(r.Warnings), "have expired") {
		t.Errorf("warnings: %q", r.Warnings)
	}
	n.sql("ALTER STREAM s ADD COLUMN d int")
	n.refuses(archive, "cannot be written again")
}

func TestSmallFilesAreMerged(t *testing.T) {
	t.Parallel()
	n := start(t, protocol.Newest)
	n.sql("CREATE STREAM s (n int)")
	e := n.exporter("s")
	e.FileBytes, e.Snapshots = DefaultFileBytes, 1
	for i := range MaxSmallFiles + 1 {
		n.sql("INSERT INTO s VALUES (1)")
		n.sync(e)
		files := len(must(n.verify(e.Store, Whole)).segments)
		if files != i%MaxSmallFiles+1+i/MaxSmallFiles {
			t.Fatalf("%d files after %d snapshots", files, i+1)
		}
	}
}

// Release 0.2.0 committed overwrites whose manifests did not list the deleted files.
func TestOverwriteOfAnEarlierReleaseContinues(t *testing.T) {
	t.Parallel()
	n := start(t, protocol.Newest)
	e := n.exporter(n.sample("table"))
	old := n.sync(e).Height
	f := forgery{must(n.verify(e.Store, Whole)), t.Context()}
	f.commit(slices.Clone)
	inMetadata(`"operation":"append"`, `"operation":"overwrite"`)(f)
	n.sql("INSERT INTO a_table VALUES (0)")
	n.sync(e)
	s := must(Open(t.Context(), e.Store, Options{Trust: n.node.Root(n), Height: old}))
	check(s.Verify(t.Context(), Whole, func(uint64) {}))
	if strays := must(s.Strays(t.Context())); len(strays) > 0 {
		t.Errorf("the files of the intermediate snapshot count as strays: %q", strays)
	}
}

func TestHistories(t *testing.T) {
	t.Parallel()
	n := start(t, protocol.Newest)
	n.sql("CREATE TABLE t (id int PRIMARY KEY) WITH (history = true)", "INSERT INTO t VALUES (1)",
		"CREATE STREAM s (n int) WITH (corrections = true)", "INSERT INTO s VALUES (1)",
		"DELETE FROM s WHERE weir_offset = 0")
	for _, relation := range []string{"t_history", "s_corrections"} {
		e, seen := n.exporter(relation), map[string]bool{}
		n.sync(e)
		for _, f := range must(n.verify(e.Store, Whole)).schema {
			if seen[f.Name] {
				t.Errorf("%s has %s twice", relation, f.Name)
			}
			seen[f.Name] = true
		}
	}
}

// unconditional is a store that ignores If-None-Match.
type unconditional struct{ objstore.Store }

func (u unconditional) Create(ctx context.Context, name string, b []byte) error {
	return u.Put(ctx, name, b)
}

func TestWarnsOfStorageWithoutConditionalWrites(t *testing.T) {
	t.Parallel()
	n := start(t, protocol.Newest)
	n.sql("CREATE TABLE t (n int)")
	e := n.exporter("t")
	e.Store = unconditional{e.Store}
	if r := n.sync(e); !strings.Contains(fmt.Sprint(r.Warnings), "ignores If-None-Match") {
		t.Errorf("warnings: %q", r.Warnings)
	}
}

// hooked calls before ahead of each change to a store, and skips the change if that fails.
type hooked struct {
	objstore.Store
	before func() error
}

func (h hooked) do(change func() error) error {
	if err := h.before(); err != nil {
		return err
	}
	return change()
}

func (h hooked) Put(ctx context.Context, name string, b []byte) error {
	return h.do(func() error { return h.Store.Put(ctx, name, b) })
}

func (h hooked) Create(ctx context.Context, name string, b []byte) error {
	return h.do(func() error { return h.Store.Create(ctx, name, b) })
}

func (h hooked) Delete(ctx context.Context, name string) error {
	return h.do(func() error { return h.Store.Delete(ctx, name) })
}

func TestCrashAtEveryWrite(t *testing.T) {
	t.Parallel()
	n := start(t, protocol.Newest)
	n.sql("CREATE TABLE t (n int)")
	e := n.exporter("t")
	e.Snapshots = 1
	n.sync(e)
	for crash := range 10 { // a commit has seven writes, and then deletes
		n.sql("INSERT INTO t VALUES (1)")
		crashing, writes := *e, 0
		crashing.Store = hooked{e.Store, func() error {
			if writes++; writes > crash {
				return errors.New("crash")
			}
			return nil
		}}
		n.refuses(&crashing, "crash")
		if _, err := n.verify(e.Store, Whole); err != nil {
			wantError(t, err, "run it again")
		}
		n.sync(e)
	}
	for commits := 1; commits <= 2; commits++ { // the second sweeps the version that the loser writes
		n.sql("INSERT INTO t VALUES (2)")
		loser, left := *e, commits
		loser.Store = hooked{e.Store, func() error {
			for ; left > 0; left-- {
				n.sync(e)
				n.sql("INSERT INTO t VALUES (3)")
			}
			return nil
		}}
		n.refuses(&loser, iceberg.ErrConflict.Error())
		n.sync(e)
	}
	if strays := must(must(n.verify(e.Store, Whole)).Strays(t.Context())); len(strays) > 0 {
		t.Errorf("failed commits have left %q", strays)
	}
}

// BenchmarkVerify verifies a million exported rows of four columns, from the trust root.
func BenchmarkVerify(b *testing.B) {
	for _, kind := range [][2]string{{"table", "PRIMARY KEY"}, {"stream", ""}} {
		b.Run(kind[0], func(b *testing.B) {
			n := start(b, protocol.Newest)
			n.sql(fmt.Sprintf("CREATE %s r (id bigint %s, at timestamp, meter text, kwh numeric(10,3))",
				kind[0], kind[1]))
			w := must(n.client.NewWriter(b.Context(),
				client.WriterConfig{Key: key, Role: "weir", Writer: "w", Relation: "r"}))
			cols := w.Schema().NewColumns(0)
			for i := range int64(1_000_000) {
				cols[0].AppendInt(i)
				cols[1].AppendInt(i * 1_000_003)
				cols[2].AppendBytes(fmt.Append(nil, "meter-", rand.IntN(10_000)))
				cols[3].AppendDecimal(value.Decimal{Coef: value.Int128FromInt64(rand.Int64N(1e6)), Scale: 3})
				if cols[0].Len() == 8000 {
					check(w.Write(cols))
					cols = w.Schema().NewColumns(0)
				}
			}
			check(w.Close())
			e := n.exporter("r")
			e.FileBytes = DefaultFileBytes
			result := must(e.Sync(b.Context(), 0))
			for b.Loop() {
				must(n.verify(e.Store, Whole))
			}
			b.ReportMetric(float64(result.Rows), "rows/op")
		})
	}
}

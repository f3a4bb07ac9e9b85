package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
)

// fakeNode is a Node and Sender without an application or a ledger. At height h, its table t has
// the rows 1 to h.
type fakeNode struct {
	states []*fakeState // by height, starting at 1
	asked  []int64      // the heights that sessions waited for
	sent   []string
	bodies int

	optimistic bool // its newest state can run writes inside a transaction

	numbers uint64   // the number of transaction IDs assigned
	open    []uint64 // the IDs that were neither sent nor released
}

// fakeState is a State that is not an Inspector.
type fakeState struct {
	*machine.Machine
	height int64
}

func (r *fakeState) Catalog() *catalog.Catalog { return r.Cat }

func (r *fakeState) Status(id uint32) (catalog.Status, bool) {
	return catalog.Status{State: catalog.Live}, r.Cat.ByID(id) != nil
}

func (r *fakeState) Indexes(id uint32) []*catalog.Index { return r.Cat.Indexes(id) }

func (r *fakeState) StepLimits() (rows, debt uint64) { return 1, 1 }

func (r *fakeState) Keeps(uint32) (entries, limit, late uint64) { return 3, 400, 5 }

func (r *fakeState) Height() int64 { return r.height }

func (r *fakeState) Now() int64 { return r.height * 1_000_000 }

func (r *fakeState) Query(p plan.Node, watch func(int64) error) (*engine.Answer, error) {
	res, err := r.Machine.Answer(p, watch)
	if err == nil && res.Fault != nil {
		return nil, res.Fault
	}
	return res, err
}

func (r *fakeState) Path(string) ([]string, error)   { return nil, nil }
func (r *fakeState) MayRead(string, plan.Node) error { return nil }

// TxLimits allows few operations, so that tests can easily exceed the limit.
func (r *fakeState) TxLimits() tx.Limits {
	lim := tx.DefaultLimits()
	lim.Operations = 1024
	return lim
}

func (r *fakeState) ValidateRows(Rows) (int, error) { return 0, nil }

func (r *fakeState) Notices(plan.Node) ([]*pgwire.Error, error) {
	return []*pgwire.Error{{Severity: "NOTICE", SQLState: "01000", Message: "light"}}, nil
}

type fakeOptimisticState struct{ *fakeState }

func (s fakeOptimisticState) BeginLocal(string, int64, bool, TempRelations) (LocalTxn, error) {
	return fakeTxn{s}, nil
}

// fakeTxn reports one row for each statement, and changes nothing.
type fakeTxn struct{ fakeOptimisticState }

func (fakeTxn) Run(text string, _ []string, _ *VolatileSource) (*RunResult, error) {
	return &RunResult{Count: 1, Text: text}, nil
}

func (fakeTxn) SetSubject(string)                    {}
func (fakeTxn) SetAppended([]uint32)                 {}
func (fakeTxn) Setvals() []Setval                    { return nil }
func (fakeTxn) Mark() func()                         { return func() {} }
func (fakeTxn) RowName(uint32, []value.Datum) string { return "" }
func (fakeTxn) OwnVersion(string) uint64             { return 0 }
func (fakeTxn) OwnWrites(uint32) int                 { return 0 }
func (fakeTxn) Hide([]string)                        {}
func (fakeTxn) CheckDeferred() error                 { return nil }
func (fakeTxn) TemporariesAtCommit() TempRelations   { return nil }
func (fakeTxn) StillValid(State) bool                { return true }
func (t fakeTxn) Began() int64                       { return t.Now() }
func (fakeTxn) ChangesRows() bool                    { return false }
func (fakeTxn) Size() int64                          { return 0 }
func (fakeTxn) Work() uint64                         { return 0 }

// grow commits a block that adds a row and executes ddl.
func (l *fakeNode) grow(t *testing.T, ddl string) {
	t.Helper()
	next := &fakeState{machine.New(engine.Limits{}), int64(len(l.states) + 1)}
	next.Machine.Now = next.Now()
	if err := next.Exec("CREATE TABLE t (id bigint PRIMARY KEY); " + ddl); err != nil {
		t.Fatal(err)
	}
	var all [][]value.Datum
	for i := range next.height {
		all = append(all, []value.Datum{value.NewInt8(i + 1)})
	}
	in := map[string]machine.Input{"t": {Rows: batch.FromRows(next.Types("t"), all, nil)}}
	if _, err := next.Step(in); err != nil {
		t.Fatal(err)
	}
	l.states = append(l.states, next)
}

func (l *fakeNode) Newest(_ context.Context, height int64) (State, error) {
	l.asked = append(l.asked, height)
	state := l.states[len(l.states)-1]
	if l.optimistic {
		return fakeOptimisticState{state}, nil
	}
	return state, nil
}

func (l *fakeNode) At(_ context.Context, height int64) (State, error) {
	if height < 1 || height > int64(len(l.states)) {
		return nil, &pgwire.Error{SQLState: "22023", Message: "not kept"}
	}
	return l.states[height-1], nil
}

func (l *fakeNode) HasRole(role string) (bool, error) { return role == "ann", nil }

func (l *fakeNode) NewTxnID(writes bool) uint64 {
	l.numbers++
	if writes {
		l.open = append(l.open, l.numbers)
	}
	return l.numbers
}

func (l *fakeNode) ReleaseTxnID(number uint64) {
	l.open = slices.DeleteFunc(l.open, func(n uint64) bool { return n == number })
}

func (l *fakeNode) TxnStatus(_ context.Context, number uint64) (string, error) {
	if slices.Contains(l.open, number) {
		return "in progress", nil
	}
	return map[uint64]string{77: "committed"}[number], nil
}

func (l *fakeNode) Send(_ context.Context, w Write) (*Outcome, error) {
	for _, r := range w.Rows {
		l.sent = append(l.sent, fmt.Sprintf("%s: %d rows", w.Role, r.N))
	}
	for _, s := range w.Statements {
		l.sent = append(l.sent, w.Role+": "+s)
	}
	if l.bodies++; w.TxnID != 0 {
		l.sent = append(l.sent, fmt.Sprintf("as %d", w.TxnID))
		l.ReleaseTxnID(w.TxnID)
	}
	ops := len(w.Rows) + len(w.Statements)
	return &Outcome{
		Height: int64(len(l.states)), Changed: slices.Repeat([]int64{1}, ops),
		Returned: make([][][]value.Datum, ops),
	}, nil
}

// textWriter collects a result as text.
type textWriter struct{ text string }

func (w *textWriter) Row(row []value.Datum) error {
	for _, d := range row {
		w.text += string(value.AppendText(nil, d)) + " "
	}
	return nil
}

func (w *textWriter) Batch(b *batch.Batch) error {
	for i := range b.Len {
		if err := w.Row(b.Row(i)); err != nil {
			return err
		}
	}
	return nil
}

func (w *textWriter) Notice(n *pgwire.Error) error {
	w.text += "(" + n.Message + ") "
	return nil
}

func connect(t *testing.T, l *fakeNode) pgwire.Session {
	t.Helper()
	s, err := (&Sessions{Node: l, Sender: l}).NewSession(t.Context(),
		pgwire.StartupParams{User: "ann"})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// ask runs a query string and returns its command tags, its results and the SQLSTATE of its error.
func ask(t *testing.T, s pgwire.Session, text string) string {
	t.Helper()
	w := &textWriter{}
	err := func() error {
		all, err := s.Parse(text)
		if err != nil {
			return err
		}
		for _, one := range all {
			p, err := one.Prepare(t.Context(), nil)
			if err != nil {
				return err
			}
			tag, err := p.Execute(t.Context(), nil, w)
			if err != nil {
				return err
			}
			w.text += tag + "; "
		}
		return nil
	}()
	if err != nil {
		s.Abort()
	}
	return strings.TrimSpace(w.text + code(err))
}

// code returns the SQLSTATE of a client error, or the text of any other error.
func code(err error) string {
	if e, ok := errors.AsType[*pgwire.Error](ClientError(err)); ok {
		return e.SQLState
	}
	if err != nil {
		return err.Error()
	}
	return ""
}

// TestConnectionAndSingleQueryAgree checks that a connection and BindQuery return the same result
// or the same error for the same text at the same height.
func TestConnectionAndSingleQueryAgree(t *testing.T) {
	l := &fakeNode{}
	for range 5 {
		l.grow(t, "")
	}
	for text, want := range map[string]string{
		"SELECT count(*) FROM t":                                   "(light) 5 SELECT 1;",
		"SELECT count(*) FROM t AS OF HEIGHT 2":                    "(light) 2 SELECT 1;",
		"SELECT id FROM t WHERE id > 2 ORDER BY id AS OF HEIGHT 4": "(light) 3 4 SELECT 2;",
		"SELECT extract(epoch FROM now())::int AS OF HEIGHT 3":     "(light) 3 SELECT 1;",
		"SELECT count(*) FROM t AS OF HEIGHT 0":                    "22023",
		"SELECT count(*) FROM t AS OF HEIGHT 9223372036854775807":  "22023",
		"SELECT count(*) FROM t AS OF HEIGHT 6":                    "22023",
		"SELECT count(*) FROM t AS OF HEIGHT 18446744073709551615": "42601",
		"SELECT count(*) FROM nothing AS OF HEIGHT 3":              "42P01",
		"SELECT 1 / (id - id) FROM t":                              "22012",
		"SELEC":                                                    "42601",
	} {
		if got := ask(t, connect(t, l), text); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
		w := &textWriter{}
		n := &Sessions{Node: l}
		q, err := n.BindQuery(t.Context(), text)
		if err == nil {
			var tag string
			if tag, err = (&session{Sessions: n}).selectRows(t.Context(), q, w); err == nil {
				w.text += tag + ";"
			}
		}
		if got := w.text + code(err); got != want {
			t.Errorf("asked alone, %s: %s, want %s", text, got, want)
		}
	}
	for text, want := range map[string]string{
		"SELECT 1; SELECT 2": "42601", "DELETE FROM t": "25006", "SELECT $1::int": "08P01",
		"SELECT * FROM weir_views": "42P01",
	} {
		if _, err := (&Sessions{Node: l}).BindQuery(t.Context(), text); code(err) != want {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
	// The hint must tell the user how to proceed.
	for text, want := range map[string]string{
		"DELETE FROM t": "weir sql", "SHOW TABLES": "psql", "EXPLAIN SELECT 1": "psql",
	} {
		_, err := (&Sessions{Node: l}).BindQuery(t.Context(), text)
		var refused *pgwire.Error
		if !errors.As(err, &refused) || !strings.Contains(refused.Hint, want) {
			t.Errorf("%s: %+v, want a hint at %s", text, err, want)
		}
	}
}

// TestStates checks that a transaction reads from its snapshot unless a query specifies a height,
// and that a session waits for the height of its last write.
func TestStates(t *testing.T) {
	l := &fakeNode{optimistic: true}
	l.grow(t, "")
	l.grow(t, "")
	s := connect(t, l)
	const count = "SELECT count(*) FROM t"
	const begin = "BEGIN ISOLATION LEVEL REPEATABLE READ; "
	if got := ask(t, s, begin+count); got != "BEGIN; (light) 2 SELECT 1;" {
		t.Error(got)
	}
	l.grow(t, "")
	if got := ask(t, s, "DELETE FROM t WHERE id = 1; "+count+"; "+count+" AS OF HEIGHT 1"); got !=
		"DELETE 1; (light) 2 SELECT 1; (light) 1 SELECT 1;" {
		t.Error(got)
	}
	if len(l.sent) > 0 {
		t.Errorf("sent before COMMIT: %q", l.sent)
	}
	if got := ask(t, s, "COMMIT; "+count); got != "COMMIT; (light) 3 SELECT 1;" {
		t.Error(got)
	}
	if want := []string{"ann: DELETE FROM t WHERE id = 1"}; !slices.Equal(l.sent, want) {
		t.Errorf("sent %q", l.sent)
	}
	if last := l.asked[len(l.asked)-1]; last != 3 {
		t.Errorf("after a write at height 3 the session asks for height %d", last)
	}
	if got := ask(t, s, "BEGIN; SELEC"); got != "42601" || s.TxStatus() != pgwire.TxIdle {
		t.Errorf("%s, %c", got, s.TxStatus())
	}
	if got := ask(t, s, "BEGIN; SELECT * FROM nothing"); got != "BEGIN; 42P01" {
		t.Error(got)
	}
	if got := ask(t, s, count); got != "25P02" || s.TxStatus() != pgwire.TxFailed {
		t.Errorf("%s, %c", got, s.TxStatus())
	}
}

// TestPreparedFollowsTheCatalog checks that a query is bound again when the catalog changes, and
// fails if its columns change.
func TestPreparedFollowsTheCatalog(t *testing.T) {
	l := &fakeNode{}
	l.grow(t, "CREATE TABLE u (a int PRIMARY KEY)")
	s := connect(t, l)
	prepare := func(text string) pgwire.Prepared {
		all, err := s.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		p, err := all[0].Prepare(t.Context(), nil)
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	rows, columns := prepare("SELECT count(*) FROM t"), prepare("SELECT * FROM u")
	named := prepare("SELECT current_setting('application_name')")
	for _, p := range []pgwire.Prepared{rows, columns} {
		if b, err := p.(*prepared).rebind(t.Context(), nil); err != nil || b.stmt != p.(*prepared).stmt {
			t.Errorf("bound again over the same catalog, %v", err)
		}
	}
	l.grow(t, "CREATE TABLE u (a int PRIMARY KEY, b int)")
	w := &textWriter{}
	if _, err := rows.Execute(t.Context(), nil, w); err != nil || w.text != "(light) 2 " {
		t.Errorf("%s, %v", w.text, err)
	}
	if _, err := columns.Execute(t.Context(), nil, w); code(err) != "0A000" {
		t.Errorf("other columns: %v", err)
	}
	if got := ask(t, s, "SET application_name = 'tuned'"); got != "SET;" {
		t.Error(got)
	}
	w.text = ""
	if _, err := named.Execute(t.Context(), nil, w); err != nil || w.text != "(light) tuned " {
		t.Errorf("%s, %v", w.text, err)
	}
}

// TestLightNode checks that a node which does not execute blocks refuses the statements that need
// an Inspector, and still works with psql and drivers.
func TestLightNode(t *testing.T) {
	l := &fakeNode{}
	l.grow(t, "CREATE MATERIALIZED VIEW v AS SELECT count(*) AS n FROM t")
	s := connect(t, l)
	for text, want := range map[string]string{
		"SHOW ERASURES":                           "0A000",
		"EXPLAIN ANALYZE SELECT * FROM t":         "0A000",
		"EXPLAIN MATERIALIZED VIEW v":             "0A000",
		"SHOW TABLES; SELECT current_user":        "(light) t SELECT 1; (light) ann SELECT 1;",
		"/* all */ SHOW VIEWS;":                   "(light) v SELECT 1;",
		"SELECT name, state FROM weir_views":      "(light) v live SELECT 1;",
		"SHOW server_version; SHOW nothing":       "15.0 SHOW; 42704",
		"INSERT INTO weir_views (name) VALUES ()": "42601",
	} {
		if got := ask(t, s, text); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
	for user, want := range map[string]string{"ann": "", "bob": "28000"} {
		_, err := (&Sessions{Node: l, Sender: l}).NewSession(t.Context(),
			pgwire.StartupParams{User: user})
		if code(err) != want {
			t.Errorf("%s: %v, want %q", user, err, want)
		}
	}
}

// TestReadOnlySessionCannotWrite tries the ways in which drivers and tools make a session
// read-only.
func TestReadOnlySessionCannotWrite(t *testing.T) {
	l := &fakeNode{optimistic: true}
	l.grow(t, "")
	for _, c := range []struct {
		before, options string
		refused         bool
	}{
		{"BEGIN READ ONLY", "", true},
		{"BEGIN; SET TRANSACTION READ ONLY", "", true},
		{"SET default_transaction_read_only = on", "", true},
		{"SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY", "", true},
		{"SELECT 1", "on", true},
		{"BEGIN READ WRITE", "on", false},
		{"BEGIN READ ONLY; COMMIT", "", false},
		{"BEGIN READ ONLY; COMMIT AND CHAIN", "", true},
		{"BEGIN READ ONLY; ROLLBACK AND CHAIN; COMMIT", "", false},
		{"SET TRANSACTION READ ONLY", "", false},
		{"SET default_transaction_read_only = 1; RESET default_transaction_read_only", "", false},
	} {
		s, err := (&Sessions{Node: l, Sender: l}).NewSession(t.Context(), pgwire.StartupParams{
			User: "ann", Options: map[string]string{
				"options": "-c statement_timeout=5s -c default_transaction_read_only=" +
					cmp.Or(c.options, "off"),
			},
		})
		if err != nil {
			t.Fatal(err)
		}
		want := "DELETE 1;"
		if c.refused {
			want = "25006"
		}
		before := ask(t, s, c.before)
		if got := ask(t, s, "DELETE FROM t WHERE id = 1"); got != want {
			t.Errorf("after %s (%s) with %q: %s, want %s", c.before, before, c.options, got, want)
		}
	}
}

// TestMessageIsOneTransaction checks that the statements of one psql -c are sent as one
// transaction.
func TestMessageIsOneTransaction(t *testing.T) {
	l := &fakeNode{}
	l.grow(t, "CREATE STREAM s (v int)")
	for _, c := range []struct{ text, want string }{
		{"INSERT INTO t VALUES (1); DELETE FROM t", "[INSERT 0 1 DELETE 1]"},
		{"INSERT INTO s VALUES (1), (2); INSERT INTO s VALUES (3)", "[INSERT 0 2 INSERT 0 1]"},
		{"INSERT INTO t VALUES (1); INSERT INTO nothing VALUES (1)", "42P01"},
		{"INSERT INTO t VALUES (1); SELECT 1", "apart"},
		{"/* a */ DELETE FROM t; -- b\nDELETE FROM t", "[DELETE 1 DELETE 1]"},
		{
			"INSERT INTO s SELECT 1 WHERE false; INSERT INTO s SELECT 1 WHERE false",
			"[INSERT 0 0 INSERT 0 0]",
		},
		{"CREATE TABLE u (id int PRIMARY KEY); INSERT INTO u VALUES (1)", "apart"},
		{"INSERT INTO t VALUES (1); INSERT INTO t VALUES (2) RETURNING id", "[INSERT 0 1 INSERT 0 1]"},
	} {
		if got := together(t, connect(t, l), c.text); got != c.want {
			t.Errorf("%s: %s, want %s", c.text, got, c.want)
		}
	}
	if want := "ann: 3 rows"; !slices.Contains(l.sent, want) {
		t.Errorf("sent %q, not %q", l.sent, want)
	}
	for n, want := range map[int]int{1024: 1, 1025: 0} {
		l.bodies = 0
		got := together(t, connect(t, l), strings.Repeat("DELETE FROM t;", n))
		if tags := strings.Count(got, "DELETE 1"); tags != n*want || l.bodies != want {
			t.Errorf("%d statements: %d tags from %d bodies", n, tags, l.bodies)
		}
	}
}

// together runs the statements of a query string as one message, and returns their command tags or
// the SQLSTATE.
func together(t *testing.T, s pgwire.Session, text string) string {
	t.Helper()
	all, err := s.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	j := s.(pgwire.Joiner)
	var calls []pgwire.Call
	for _, one := range all {
		if !j.Joins(one) {
			return "apart"
		}
		p, err := one.Prepare(t.Context(), nil)
		if err != nil {
			return code(err)
		}
		calls = append(calls, pgwire.Call{Prepared: p})
	}
	answers, err := j.Together(t.Context(), calls)
	if err != nil {
		return code(err)
	}
	var tags []string
	for _, a := range answers {
		tags = append(tags, a.Tag)
	}
	return fmt.Sprint(tags)
}

package session

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"weir/node/memory"
	"weir/node/pgwire"
	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/value"
)

// endless is a query that takes minutes but needs little memory, because it only counts pairs.
const endless = "SELECT count(*) FROM generate_series(1, 90000) AS a(x), " +
	"generate_series(1, 90000) AS b(y) WHERE x * y % 7 = 3"

// TestCanceledQueryEnds checks that cancellation, disconnection and timeout return immediately, and
// that the evaluation stops too.
func TestCanceledQueryEnds(t *testing.T) {
	l := &fakeNode{}
	l.grow(t, "")
	n := &Sessions{Node: l, Sender: l}
	for what, end := range map[string]func() (context.Context, context.CancelFunc){
		"canceled": func() (context.Context, context.CancelFunc) {
			ctx, cancel := context.WithCancel(t.Context())
			time.AfterFunc(20*time.Millisecond, cancel)
			return ctx, cancel
		},
		"out of time": func() (context.Context, context.CancelFunc) {
			return context.WithTimeout(t.Context(), 20*time.Millisecond)
		},
	} {
		ctx, cancel := end()
		q, err := n.BindQuery(ctx, endless)
		if err != nil {
			t.Fatal(err)
		}
		if _, _, err := n.Answer(ctx, q); !errors.Is(err, context.Cause(ctx)) || ctx.Err() == nil {
			t.Errorf("%s: %v", what, err)
		}
		cancel()
		n.Queries.Wait() // blocks if the query is still running
		if held := n.Queries.InUse(); held != 0 {
			t.Errorf("%s: %d bytes are still held", what, held)
		}
	}
	s := connect(t, l)
	if got := ask(t, s, "SET statement_timeout = 20; "+endless); got != "SET; 57014" {
		t.Errorf("with statement_timeout: %s", got)
	}
}

// TestMemoryOfQueries checks the exact memory limits for one query and for all together.
func TestMemoryOfQueries(t *testing.T) {
	l := &fakeNode{}
	for range 50 {
		l.grow(t, "")
	}
	n := &Sessions{Node: l, Sender: l}
	answer := func() (*HeldAnswer, string) {
		q, err := n.BindQuery(t.Context(), "SELECT id FROM t")
		if err != nil {
			t.Fatal(err)
		}
		a, _, err := n.Answer(t.Context(), q)
		return a, code(err)
	}
	most := int64(0) // the query's peak memory use
	q, err := n.BindQuery(t.Context(), "SELECT id FROM t")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := q.State.Query(q.Plan, func(held int64) error {
		most = max(most, held)
		return nil
	}); err != nil || most == 0 {
		t.Fatal(most, err)
	}
	n.Queries.Each = most
	first, got := answer()
	if got != "" {
		t.Fatalf("a query of %d bytes with as many: %s", most, got)
	}
	n.Queries.Each = most - 1
	if _, got := answer(); got != "54000" {
		t.Errorf("with a byte less: %q", got)
	}
	n.Queries.Each, n.Queries.All = 0, n.Queries.InUse()+most
	second, got := answer()
	if got != "" {
		t.Errorf("two that fit together: %s", got)
	}
	n.Queries.All = n.Queries.InUse() + most - 1
	if _, got := answer(); got != "53200" {
		t.Errorf("a third that does not fit: %q", got)
	}
	first.Free()
	if third, got := answer(); got != "" {
		t.Errorf("after the first has gone: %s", got)
	} else {
		third.Free()
	}
	second.Free()
	if held := n.Queries.InUse(); held != 0 {
		t.Errorf("%d bytes are held by nobody", held)
	}
}

// TestActivity checks that pg_stat_activity shows the sessions' statements, and that slow
// statements are logged.
func TestActivity(t *testing.T) {
	l := &fakeNode{}
	l.grow(t, "")
	var log strings.Builder
	n := &Sessions{Node: l, Sender: l, Activity: Activity{
		Log: slog.New(slog.NewTextHandler(&log, nil)), Slow: time.Nanosecond,
	}}
	open := func(app string) pgwire.Session {
		s, err := n.NewSession(t.Context(), pgwire.StartupParams{
			User: "ann", ApplicationName: app, PID: 7, Client: "10.0.0.1:5000",
		})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	one, two := open("first"), open("second")
	ask(t, two, "BEGIN; SELECT 1")
	const text = "SELECT application_name, client_addr, client_port, state, query " +
		"FROM pg_stat_activity ORDER BY application_name"
	want := "first 10.0.0.1 5000 active " + text +
		" second 10.0.0.1 5000 idle in transaction SELECT 1 " +
		"SELECT 2;"
	if got := ask(t, one, text); !strings.HasSuffix(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
	if got := ask(t, one, "SELECT pg_xact_status('77'), txid_status(78) IS NULL"); !strings.Contains(
		got, "committed t SELECT 1") {
		t.Errorf("of transactions: %s", got)
	}
	two.Close()
	if got := ask(t, one, "SELECT count(*) FROM pg_stat_activity"); !strings.Contains(got,
		" 1 SELECT 1;") {
		t.Errorf("after one has left: %s", got)
	}
	for _, want := range []string{
		"slow statement", `statement="SELECT 1"`, "role=ann", "pid=7", "took=",
	} {
		if !strings.Contains(log.String(), want) {
			t.Errorf("the log does not say %s:\n%s", want, log.String())
		}
	}
	log.Reset()
	n.Activity.Slow = time.Hour
	if ask(t, one, "SELECT 1"); log.Len() > 0 {
		t.Errorf("a quick statement is in the log: %s", log.String())
	}
}

// finder is a state whose Find returns the function's result, and whose Query fails.
type finder func() *engine.Answer

var errQuery = errors.New("left to Query")

func (f finder) Find(plan.Node) (*engine.Answer, error) { return f(), nil }

func (finder) Query(plan.Node, func(int64) error) (*engine.Answer, error) { return nil, errQuery }

// Point lookups are subject to memory limits, cancellation and panic recovery like other queries.
func TestFoundAnswers(t *testing.T) {
	fields := []plan.Field{{Name: "s", Type: value.Of(value.Text)}}
	a := engine.AnswerOf(fields,
		batch.FromRows(plan.Types(fields), [][]value.Datum{{value.NewText("row")}}, nil))
	found := finder(func() *engine.Answer { return a })

	q := &QueryRunner{Pool: memory.Pool{Each: a.Size()}}
	held, err := q.Answer(t.Context(), found, nil)
	if err != nil || held.Len() != 1 || q.InUse() != a.Size() {
		t.Fatalf("%v, holding %d bytes", err, q.InUse())
	}
	held.Free()

	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := q.Answer(ended, found, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("canceled: %v", err)
	}
	if _, err := q.Answer(t.Context(), finder(func() *engine.Answer { panic(1) }), nil); err == nil {
		t.Error("a panic is no error")
	}
	_, err = q.Answer(t.Context(), finder(func() *engine.Answer { return nil }), nil)
	if !errors.Is(err, errQuery) {
		t.Errorf("not found: %v", err)
	}
	q.Each--
	_, err = q.Answer(t.Context(), found, nil)
	if e, ok := errors.AsType[*pgwire.Error](err); !ok || e.SQLState != "54000" ||
		q.InUse() != 0 {
		t.Errorf("a byte too many: %v, holding %d bytes", err, q.InUse())
	}
}

package streamtest

import (
	"errors"
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/oracle"
	"weir/stream/plan"
	"weir/stream/state"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
)

// TestQueryEqualsOracle runs every view's plan once over the whole history, ordered and cut.
func TestQueryEqualsOracle(t *testing.T) {
	check(t, 5, func(t *rapid.T) {
		h := histories().Draw(t, "history")
		w := newWorld(h.views)
		for _, s := range h.steps {
			_, err := w.step(s)
			must(err)
		}
		in := w.input()
		for _, v := range h.views {
			q := drawSort(t, v.plan)
			got, err := machine.CrossCheck(w.eng, q, w.env())
			must(err)
			want, failed := oracle.Query(q, in)
			if got.Errors != failed {
				t.Fatalf("query %d: %d errors, want %d", v.id, got.Errors, failed)
			}
			if a, b := answer(got), shown(q, want); a != b {
				t.Fatalf("query %d\n got %s\nwant %s", v.id, a, b)
			}
			made := oracle.EvalViewOf(&catalog.Relation{Key: v.key}, v.plan, in)
			in.Rows[v.id], in.Rows[v.errors()] = made.Rows, made.Errors
			in.Marks[v.id] = made.Marks
		}
	})
}

// TestOpenSessionIsNotEmitted closes by each time column of a session that the watermark has
// entered, but not left.
func TestOpenSessionIsNotEmitted(t *testing.T) {
	w := newWorld(nil)
	_, err := w.step(step{mark: 2_000_000, txs: []transaction{{events, []oracle.Row{
		event(0, 0, "a", 1),
	}}}})
	must(err)
	sessions := &plan.Session{Input: scan(events), GapMicros: 5_000_000}
	end := plan.Width(sessions) - 1
	for col, want := range map[int]engine.Executor{
		0: engine.Circuit, end - 1: engine.Circuit, end: engine.Vectorized,
	} {
		q, env := &plan.EmitOnClose{Input: sessions, WindowEnd: col}, w.env()
		if got, err := machine.CrossCheck(w.eng, q, env); err != nil || len(got.Rows) > 0 {
			t.Errorf("column %d: %v, %v", col, got, err)
		}
		env.Vectorized = machine.Spilling(0, &machine.TempFiles{})
		if got := w.eng.Executors(q, env); got[0] != want {
			t.Errorf("column %d: the executor is %v, want %v", col, got, want)
		}
	}
}

func drawSort(t *rapid.T, in plan.Node) plan.Node {
	s := &plan.Sort{
		Input: in, Limit: rapid.Int64Range(-1, 6).Draw(t, "limit"),
		Offset: rapid.Int64Range(0, 2).Draw(t, "offset"), Ties: rapid.Bool().Draw(t, "ties"),
	}
	for range rapid.IntRange(0, 2).Draw(t, "keys") {
		s.Keys = append(s.Keys, plan.SortKey{
			Col:        rapid.IntRange(0, len(in.Schema())-1).Draw(t, "col"),
			Desc:       rapid.Bool().Draw(t, "desc"),
			NullsFirst: rapid.Bool().Draw(t, "nulls first"),
		})
	}
	return s
}

func answer(r *engine.Rows) (s string) {
	for _, vals := range r.Rows {
		s += show(vals) + "\n"
	}
	return s
}

// TestQueryRowLimit asks for as many rows as are allowed, and for one more.
func TestQueryRowLimit(t *testing.T) {
	w := newWorld(nil)
	_, err := w.step(step{mark: 0, txs: []transaction{{events, []oracle.Row{
		event(0, 1, "a", 1), event(1, 2, "b", 2), event(2, 3, "c", 3),
	}}}})
	must(err)
	env := w.env()
	for limit, want := range map[int64]error{3: nil, 2: engine.ErrTooManyRows} {
		env.MaxRows = limit
		got, err := w.eng.Query(scan(events), env)
		if !errors.Is(err, want) || want == nil && len(got.Rows) != 3 {
			t.Errorf("limit %d: %v, %v", limit, got, err)
		}
	}
	twice := &plan.UnionAll{Inputs: []plan.Node{scan(events), scan(events)}}
	for limit, want := range map[int64]error{6: nil, 5: engine.ErrTooManyRows} {
		env.MaxRows = limit
		if _, err := w.eng.Query(twice, env); !errors.Is(err, want) {
			t.Errorf("limit %d: %v", limit, err)
		}
	}
	unknown := &plan.Scan{Relation: 77}
	if _, err := w.eng.Query(unknown, env); !errors.Is(err, engine.ErrUnknown) {
		t.Errorf("unknown relation: %v", err)
	}
}

// noIndexes lets a query read ranges instead of whole relations.
type noIndexes struct{}

func (noIndexes) Indexes(uint32) []*catalog.Index { return nil }

func (noIndexes) Index(uint32) state.Reader { return nil }

// TestQueryReadsOffsetsOfALog asks for three rows out of a thousand, and may read ten.
func TestQueryReadsOffsetsOfALog(t *testing.T) {
	w := newWorld(nil)
	var rows []oracle.Row
	for i := range int64(1000) {
		rows = append(rows, event(i, i, "a", i))
	}
	_, err := w.step(step{mark: 0, txs: []transaction{{events, rows}}})
	must(err)
	s := scan(events)
	for i, name := range catalog.HiddenNames {
		s.Columns = append(s.Columns, len(s.Columns))
		s.Fields = append(s.Fields, plan.Field{Name: name, Type: catalog.HiddenTypes[i]})
	}
	at := len(eventColumns()) + catalog.HiddenOffset
	bound := func(op string, v int64) expr.Expr {
		t := value.Of(value.Int8)
		return &expr.Call{Fn: fn.Func(op + "(int8,int8)"), T: value.Of(value.Bool), Args: []expr.Expr{
			expr.Column{Index: at, T: t}, expr.Const{D: value.NewInt8(v), T: t},
		}}
	}
	q := &plan.Filter{Input: s, Pred: &expr.And{Args: []expr.Expr{
		bound("ge", 500), bound("le", 502),
	}}}
	env := w.env()
	env.MaxRows = 10
	if _, err := w.eng.Query(q, env); !errors.Is(err, engine.ErrTooManyRows) {
		t.Errorf("all of the log is within the limit: %v", err)
	}
	env.Indexes = noIndexes{}
	got, err := w.eng.Query(q, env)
	if err != nil || len(got.Rows) != 3 || got.Rows[0][at].I != 500 {
		t.Errorf("%v, %v", got, err)
	}
}

// TestQueryReadsSparseHistory pages over a log that answers some calls with nothing yet.
func TestQueryReadsSparseHistory(t *testing.T) {
	w := newWorld(nil)
	_, err := w.step(step{mark: 0, txs: []transaction{{rejected, []oracle.Row{
		{Vals: append(event(0, 1, "a", 1).Vals[:4:4], event(0, 0, "far", 0).Vals[1]), Weight: 1},
	}}}})
	must(err)
	env := w.env()
	env.History = &sparse{world: w}
	got, err := w.eng.Query(scan(rejected), env)
	if err != nil || len(got.Rows) != 1 {
		t.Fatalf("%v, %v", got, err)
	}
	if fmt.Sprint(got.Names) != "[ts k v n weir_reason]" {
		t.Errorf("names %v", got.Names)
	}
}

package dml

import (
	"fmt"
	"testing"

	"weir/app/auth"
	"weir/app/protocol"
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/writeset"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// nothing is a state without rows.
type nothing struct{}

func (nothing) Reader(ledger.Unit) ledger.Reader                 { return nothing{} }
func (nothing) Log(ledger.Unit) *eventlog.Log                    { return nil }
func (nothing) Watermarks() map[uint32][]int64                   { return nil }
func (nothing) Scan(_, _ []byte, _ func(key, value []byte) bool) {}
func (nothing) ProbeSorted(keys [][]byte, visit func(i int, value []byte)) {
	for i := range keys {
		visit(i, nil)
	}
}

// filled is a state with a table (n int4) without a key, which has n rows, and its next definition
// with UNIQUE (n).
func filled(
	t *testing.T, n int,
) (s *writeset.State, old *catalog.Relation, rel *replicated.Relation) {
	t.Helper()
	x := replicated.NewState(protocol.Newest, auth.DefaultParameters())
	old = &catalog.Relation{
		Name: "t", Kind: catalog.Table, Version: 1,
		Columns: []catalog.Column{{Name: "n", Type: value.Of(value.Int4)}},
	}
	old.NumberRows()
	if _, err := x.Catalog.Create(old); err != nil {
		t.Fatal(err)
	}
	next := *old
	next.Uniques = []catalog.Unique{{ID: 9, Name: "t_n_key", Columns: []int{0}}}
	if err := x.AddRelation(&next); err != nil {
		t.Fatal(err)
	}
	rel = x.Relations[old.ID]
	s = writeset.New(x, nothing{}, 1, 0)
	for i := range n {
		vals := []value.Datum{{Kind: value.Int4, I: int64(i)}, value.NewInt8(int64(i))}
		s.Rows(old.ID).Set(row.AppendKeyDatums(nil, vals[1:]),
			rel.Shape.AppendEntryDatums(nil, 1, 1, vals))
	}
	return s, old, rel
}

// TestFillLimit: a constraint that is added judges at most table.StatementRows rows.
func TestFillLimit(t *testing.T) {
	for n, want := range map[int]string{table.StatementRows: "", table.StatementRows + 1: "54000"} {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			got := ""
			if rej := Fill(filled(t, n)); rej != nil {
				got = rej.SQLState
			}
			if got != want {
				t.Errorf("%d rows: %q, want %q", n, got, want)
			}
		})
	}
}

// open writes to tables of a state.
func open(s *writeset.State) func(rel *replicated.Relation, j *Judge) *table.Writer {
	return func(rel *replicated.Relation, j *Judge) *table.Writer {
		w := table.NewWriter(rel, s.Rows(rel.Def.ID), 0)
		w.Number, w.Watch = func() int64 { return s.NumberRow(rel.Def.ID) }, j.Watch(rel)
		return w
	}
}

// TestActionLimit: foreign keys change at most table.StatementRows rows of children in a statement.
func TestActionLimit(t *testing.T) {
	for n, want := range map[int]string{table.StatementRows: "", table.StatementRows + 1: "54000"} {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			s, _, rel := filled(t, 0)
			rel.Def.Uniques = nil
			rel.Def.References = []catalog.Reference{{
				ID: 8, Name: "t_n_fkey", Columns: []int{0}, Parent: rel.Def.ID, To: []int{0},
				OnDelete: catalog.Cascade, OnUpdate: catalog.NoAction,
			}}
			j := newConstraint(s, false, open(s))
			w := open(s)(rel, newConstraint(s, true, open(s)))
			one := []value.Datum{{Kind: value.Int4, I: 1}}
			for range n {
				if rej := w.Insert(append(one[:1:1], value.NullDatum), false); rej != nil {
					t.Fatal(rej)
				}
			}
			j.left = []left{{child: rel.Def.ID, id: 8, old: one}}
			got := ""
			if rej := j.End(); rej != nil {
				got = rej.SQLState
			}
			if got != want {
				t.Errorf("%d rows: %q, want %q", n, got, want)
			}
		})
	}
}

// TestLateKey: typed changes find rows by a primary key that came after the table.
func TestLateKey(t *testing.T) {
	s, _, rel := filled(t, 0)
	w := open(s)(rel, newConstraint(s, true, open(s)))
	vals := []value.Datum{{Kind: value.Int4, I: 5}, value.NullDatum}
	if rej := w.Insert(vals, true); rej == nil || rej.SQLState != "55000" {
		t.Fatalf("without a primary key: %v", rej)
	}
	rel.Def.Uniques[0].Primary = true
	for range 2 {
		if rej := w.Insert(vals, true); rej != nil {
			t.Fatal(rej)
		}
	}
	if n := len(s.Rows(rel.Def.ID).Keys(nil)); n != 1 {
		t.Fatalf("%d rows with one key", n)
	}
	if rej := w.Delete(vals); rej != nil {
		t.Fatal(rej)
	}
	if n := len(s.Rows(rel.Def.ID).Keys(nil)); n != 0 {
		t.Fatalf("%d rows after the last was deleted", n)
	}
}

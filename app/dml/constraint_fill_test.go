package dml

import (
	"fmt"
	"testing"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/writeset"
	"weir/ledger"
	"weir/ledger/eventlog"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// emptyBase is a state without rows.
type emptyBase struct{}

func (emptyBase) Reader(ledger.Unit) ledger.Reader                 { return emptyBase{} }
func (emptyBase) Log(ledger.Unit) *eventlog.Log                    { return nil }
func (emptyBase) WatermarksOf(uint32) []int64                      { return nil }
func (emptyBase) Scan(_, _ []byte, _ func(key, value []byte) bool) {}
func (emptyBase) ProbeSorted(keys [][]byte, visit func(i int, value []byte)) {
	for i := range keys {
		visit(i, nil)
	}
}

// filled returns a write set with a keyless table (n int4) of n rows, and the table's next
// definition, which adds UNIQUE (n).
func filled(
	t *testing.T, n int,
) (s *writeset.State, old *catalog.Relation, rel *replicated.Relation) {
	t.Helper()
	x := replicated.NewState(protocol.Rules{}, auth.DefaultParameters())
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
	s = writeset.New(x, emptyBase{}, 1, 0)
	for i := range n {
		vals := []value.Datum{{Kind: value.Int4, I: int64(i)}, value.NewInt8(int64(i))}
		s.Rows(old.ID).Set(row.AppendKeyDatums(nil, vals[1:]),
			rel.Shape.AppendEntryDatums(nil, 1, 1, vals))
	}
	return s, old, rel
}

// TestFillLimit checks that adding a constraint validates at most table.StatementRows rows.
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

// open returns a function that creates table writers for s.
func open(s *writeset.State) func(rel *replicated.Relation, ck *Checker) *table.Writer {
	return func(rel *replicated.Relation, ck *Checker) *table.Writer {
		w := table.NewWriter(rel, s.Rows(rel.Def.ID), 0)
		w.Number, w.Watch = func() int64 { return s.NumberRow(rel.Def.ID) }, ck.Watch(rel)
		return w
	}
}

// TestActionLimit checks that referential actions change at most table.StatementRows child rows per
// statement.
func TestActionLimit(t *testing.T) {
	for n, want := range map[int]string{table.StatementRows: "", table.StatementRows + 1: "54000"} {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			s, _, rel := filled(t, 0)
			rel.Def.Uniques = nil
			rel.Def.References = []catalog.Reference{{
				ID: 8, Name: "t_n_fkey", Columns: []int{0}, Parent: rel.Def.ID, To: []int{0},
				OnDelete: catalog.Cascade, OnUpdate: catalog.NoAction,
			}}
			ck := newChecker(s, false, open(s))
			w := open(s)(rel, newChecker(s, true, open(s)))
			one := []value.Datum{{Kind: value.Int4, I: 1}}
			for range n {
				if rej := w.Insert(append(one[:1:1], value.NullDatum), false); rej != nil {
					t.Fatal(rej)
				}
			}
			ck.parentChanges = []parentChange{{child: rel.Def.ID, id: 8, old: one}}
			got := ""
			if rej := ck.End(); rej != nil {
				got = rej.SQLState
			}
			if got != want {
				t.Errorf("%d rows: %q, want %q", n, got, want)
			}
		})
	}
}

// TestLateKey checks that typed changes find rows by a primary key that was added after the table
// was created.
func TestLateKey(t *testing.T) {
	s, _, rel := filled(t, 0)
	w := open(s)(rel, newChecker(s, true, open(s)))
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

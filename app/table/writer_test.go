package table

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/ledger/tree"
	"weir/protocol"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/value"
)

// newTable returns a writer for a table (k bigint PRIMARY KEY, v bigint) with rows k = v = 1 to n.
func newTable(t *testing.T, n int64) *Writer {
	t.Helper()
	int8 := value.Type{Kind: value.Int8}
	def := &catalog.Relation{
		ID: 1024, Name: "t", Kind: catalog.Table, Version: 1, Owner: "weir", Key: []int{0},
		Columns: []catalog.Column{{Name: "k", Type: int8, NotNull: true}, {Name: "v", Type: int8}},
	}
	x := replicated.NewState(protocol.For(protocol.First), auth.Parameters{})
	if err := x.AddRelation(def); err != nil {
		t.Fatal(err)
	}
	w := NewWriter(x.Relations[def.ID], replicated.NewOverlay(tree.New()), 1)
	for i := range n {
		if rej := w.Insert(ints(i+1, i+1), false); rej != nil {
			t.Fatal(rej)
		}
	}
	w.delta, w.rows = batch.NewBuilder(w.rel.Types, 0), 0
	return w
}

func ints(list ...int64) (out []value.Datum) {
	for _, i := range list {
		out = append(out, value.NewInt8(i))
	}
	return out
}

// column returns the expression for k or v.
func column(i int) expr.Expr { return expr.Column{Index: i, T: value.Type{Kind: value.Int8}} }

func plus(e expr.Expr, n int64) expr.Expr {
	int8 := value.Type{Kind: value.Int8}
	c := expr.Const{D: value.NewInt8(n), T: int8}
	return &expr.Call{Fn: "add(int8,int8)", Args: []expr.Expr{e, c}, T: int8}
}

// refusal converts rej to an error, preserving nil.
func refusal(rej *tx.Reject) error {
	if rej == nil {
		return nil
	}
	return rej
}

// rows formats the table and the writer's delta.
func rows(t *testing.T, w *Writer) (table, delta string) {
	t.Helper()
	all, rej := w.Matching(nil, nil)
	if rej != nil {
		t.Fatal(rej)
	}
	var kept, changed []string
	for _, r := range all {
		kept = append(kept, fmt.Sprintf("%d:%d", r.vals[0].I, r.vals[1].I))
	}
	w.Deltas(func(_ uint32, d *batch.Batch) {
		for i := range d.Len {
			changed = append(changed, fmt.Sprintf("%+d×%d:%d", d.Weight(i),
				d.Cols[0].Ints[i], d.Cols[1].Ints[i]))
		}
	})
	slices.Sort(changed)
	return strings.Join(kept, " "), strings.Join(changed, " ")
}

// TestStatements runs statements on the rows 1:1 2:2 3:3.
func TestStatements(t *testing.T) {
	all := func(w *Writer) []Row {
		list, rej := w.Matching(nil, nil)
		if rej != nil {
			t.Fatal(rej)
		}
		return list
	}
	for name, c := range map[string]struct {
		run          func(w *Writer) error
		table, delta string
		state        string // expected SQLSTATE
	}{
		"keys move among rows": {
			run: func(w *Writer) error {
				return refusal(w.UpdateRows(all(w), []expr.Expr{plus(column(0), 1), column(1)}, nil))
			},
			table: "2:1 3:2 4:3", delta: "+1×2:1 +1×3:2 +1×4:3 -1×1:1 -1×2:2 -1×3:3",
		},
		"a key that is taken": {
			run: func(w *Writer) error {
				return refusal(w.UpdateRows(all(w)[:1], []expr.Expr{plus(column(0), 1), column(1)}, nil))
			},
			state: "23505",
		},
		"delete": {
			run:   func(w *Writer) error { return refusal(w.DeleteRows(all(w)[1:], nil)) },
			table: "1:1", delta: "-1×2:2 -1×3:3",
		},
		"on conflict do nothing": {
			run: func(w *Writer) error {
				return refusal(w.InsertRows([][]value.Datum{ints(3, 9), ints(4, 4)}, &sql.Conflict{}, nil))
			},
			table: "1:1 2:2 3:3 4:4", delta: "+1×4:4",
		},
		"on conflict do update, once a row": {
			run: func(w *Writer) error {
				on := &sql.Conflict{Set: []expr.Expr{column(0), column(3)}}
				return refusal(w.InsertRows([][]value.Datum{ints(3, 9), ints(3, 8)}, on, nil))
			},
			state: "21000",
		},
		"no key": {
			run: func(w *Writer) error {
				return refusal(w.Insert([]value.Datum{{}, value.NewInt8(1)}, true))
			},
			state: "23502",
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newTable(t, 3)
			err := c.run(w)
			if c.state != "" {
				if err == nil || !strings.HasPrefix(err.Error(), c.state) {
					t.Fatalf("%v, want a refusal with %s", err, c.state)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if table, delta := rows(t, w); table != c.table || delta != c.delta {
				t.Fatalf("%q and %q, want %q and %q", table, delta, c.table, c.delta)
			}
		})
	}
}

package engine

import (
	"bytes"
	"slices"

	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/operator"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
)

// Views that read a replaced view keep their state, and receive the difference between its old and
// its new rows as ordinary changes.
//
// The successor reads the old view as a further input, and keeps the state owed:
//
//	key of the view ++ row, cut to the old columns -> weight in the successor - weight in the view
//
// Once the successor is backfilled, the old view is retired, and Hand applies owed to its stored
// rows piece by piece. Its readers therefore always agree with those rows. When nothing is owed,
// the successor can take its place without their noticing.

// Retire stops a view that has a successor, and drops its state. Unlike Suspend, it lets the views
// that read it run on.
func (e *Engine) Retire(id uint32) {
	v := e.rels[id].view
	e.suspend(v, ReasonReplaced)
	v.retired = true
}

// Unretire makes a retired view an ordinary suspended one, and reports whether it was retired. The
// caller must then Pause it, to suspend the views that read it.
func (e *Engine) Unretire(id uint32) (was bool) {
	v := e.rels[id].view
	was, v.retired, e.cached = v.retired, false, nil
	return was
}

// stops reports whether the suspension of an input stops a view.
func (input *view) stops(reader *view) bool {
	if h := reader.heir; h.reads(input.id) && h.inherits == nil {
		return false // it only compares its rows with the stored ones
	}
	return input.reason != "" && !input.retired
}

// compare adds to owed what a run has changed in a successor's rows, and subtracts what it has read
// of the old view. It returns the work.
func (e *Engine) compare(ctx *operator.Context, a *attempt, delta *batch.Batch) int64 {
	v, h := a.view, a.view.heir
	if h == nil || h.owed == nil {
		return 0
	}
	old, before := e.rels[h.of], ctx.Work()
	list := ctx.NewEntries(delta.Len, 0)
	add := func(of *relation, b *batch.Batch, sign int64) {
		if emptyOr(b) == nil {
			return
		}
		ctx.Charge(operator.EntryWork*int64(b.Len), batch.StoredByteWeight*b.MeteredBytes())
		ctx.Parse(b, 1)
		ctx.Afford(0)
		cols := h.owedColumns(old, of, b)
		key, rows := columnsAt(cols, h.owedKey(old)), row.NewEncoder(cols)
		for i := range b.Len {
			list.Arena = rows.Append(row.AppendKey(list.Arena, key, i), i)
			list.Close(i, sign*b.Weight(i))
		}
	}
	add(e.rels[v.id], delta, 1)
	if v.fill != nil || !old.view.retired { // otherwise its changes come from Hand
		add(old, a.source(ctx, h.of).Rows, -1)
	}
	ctx.Wrote(list.AddTo(h.owed))
	return ctx.Work() - before
}

// owedKey returns the columns of an old view by which its owed rows are grouped.
func (h *heir) owedKey(old *relation) []int {
	if h.reshapes != nil {
		return h.reshapes.key
	}
	return old.def.Key
}

// owedColumns returns the columns of an old view for rows of that view or of its successor. Order
// columns come last in both. If their numbers differ, no reader uses them, and they are zero.
func (h *heir) owedColumns(old, of *relation, b *batch.Batch) []*value.Vec {
	if h.reshapes != nil {
		return h.reshapes.columns(old, of, b)
	}
	n := old.def.OrderColumns()
	cols := slices.Clip(b.Cols[:len(old.types)-n])
	if of.def.OrderColumns() == n {
		return append(cols, b.Cols[len(b.Cols)-n:]...)
	}
	zeros := value.NewVecInts(value.Of(value.Int8), make([]int64, b.Len), nil)
	return append(cols, slices.Repeat([]*value.Vec{zeros}, n)...)
}

func columnsAt[T any](cols []T, at []int) (out []T) {
	for _, c := range at {
		out = append(out, cols[c])
	}
	return out
}

// Owes reports whether the rows of a successor differ from those that its view's readers have.
func (e *Engine) Owes(successor uint32) bool {
	h := e.rels[successor].view.heir
	return h != nil && h.owed != nil && h.owed.Version().Len() > 0
}

// handWork is the work of Hand for a row, beside its bytes and the pages that it changes.
const handWork = 2*operator.EntryWork + SinkWork + StoreWork

// Hand takes the changes of about limit rows from what a backfilled successor owes, and returns
// them as a result of its retired view. stored are that view's rows. The caller must apply the
// changes and pass the delta to a step. No step may be under way.
func (e *Engine) Hand(successor uint32, stored state.Reader, limit int) (*ViewResult, *FillError) {
	o := e.hand(e.rels[successor].view.heir, stored, limit)
	if o.failed != "" {
		return nil, &FillError{Suspension{successor, o.failed}, o.panicked}
	}
	e.dirty[successor] = true
	return &o.res, nil
}

func (e *Engine) hand(h *heir, stored state.Reader, limit int) (o outcome) {
	defer o.contain()
	old := e.rels[h.of]
	rows, keyTypes := batch.NewBuilder(old.types, 0), columnsAt(old.types, h.owedKey(old))
	var taken []state.Change
	var last []byte
	size := int64(0)
	h.owed.Version().Scan(nil, nil, func(entry, weight []byte) bool {
		n := keyLength(keyTypes, entry)
		// The old and the new row of a key must change together, or a reader would have both.
		if (rows.Len() >= limit || size >= PieceBytes) && (n == 1 || !bytes.Equal(entry[:n], last)) {
			return false
		}
		if err := row.DecodeRowInto(rows.Cols, entry[n:]); err != nil {
			panic(operator.Conflict{Reason: "an owed row does not decode"})
		}
		rows.Close(operator.WeightOf(weight))
		taken = state.AppendChange(taken, bytes.Clone(entry), nil)
		last, size = taken[len(taken)-1].Key[:n], size+old.entryBytes(entry)
		return true
	})
	o.res = ViewResult{ID: h.of, Delta: rows.Batch()}
	if h.reshapes == nil {
		w := old.view.sink.Write(o.res.Delta, stored, nil)
		o.res.Changes, o.res.Delta = w.Changes, w.Delta
	}
	h.owed.Apply(taken)
	h.owed.Accept()
	o.res.Meter.Cost = max(handWork*int64(len(taken)), batch.StoredByteWeight*size/ViewUnitBytes)
	return o
}

func keyLength(types []value.Type, entry []byte) int {
	n, err := row.KeyLength(types, entry)
	if err != nil {
		panic(operator.Conflict{Reason: "the key of an owed row does not decode"})
	}
	return n
}

// PartlyRead reports whether the backfill of some view has a cursor among the stored keys of a view
// that has a successor. A view without a key has other stored keys once it gains columns.
func (e *Engine) PartlyRead(id uint32) bool {
	r := e.graph().readers[id]
	return r != nil && slices.ContainsFunc(r.all, func(v *view) bool {
		if v.fill == nil || v.id == catalog.SuccessorOf(id) {
			return false
		}
		c := v.fill.get(id)
		return !c.done && c.key != nil
	})
}

// release makes a promoted successor independent of the view that it has replaced.
func (v *view) release() {
	if h := v.heir; h != nil {
		prog := *v.prog
		prog.Inputs = prog.Inputs[:h.own]
		v.prog, v.heir = &prog, nil
	}
}

// owes reports whether a state is what a successor owes. That is bounded by its rows and those of
// its view, and so does not count towards its limit.
func (v *view) owes(s state.Operator) bool {
	return v.heir != nil && v.heir.owed == state.RunsOf(s)
}

// followsOldView reports whether a successor depends on each step of the view that it will replace.
// It then cannot catch up after a suspension, and need not: that view still has the totals.
func (e *Engine) followsOldView(v *view) bool {
	return v.heir != nil && !e.rels[v.heir.of].view.retired
}

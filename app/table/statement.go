package table

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"

	"weir/app/tx"
	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/row"
	"weir/stream/sql"
	"weir/stream/value"
)

// EvalAll evaluates expressions over one row.
func EvalAll(list []expr.Expr, row []value.Datum, env fn.Env) ([]value.Datum, *tx.Reject) {
	out := make([]value.Datum, len(list))
	for i, e := range list {
		d, fault := expr.EvalRow(e, row, env)
		if fault != nil {
			return nil, tx.RejectError(fault)
		}
		out[i] = d
	}
	return out, nil
}

// InsertRows inserts rows. on is the ON CONFLICT clause; if it is nil, a duplicate key is an error.
func (w *Writer) InsertRows(rows [][]value.Datum, on *sql.Conflict, out *Returned) *tx.Reject {
	i := &inserter{w: w, on: on, out: out}
	if on != nil && on.Asked != nil {
		if rej := i.evalSubqueries(rows); rej != nil {
			return rej
		}
	}
	for at, r := range rows {
		if rej := i.row(at, r); rej != nil {
			return rej
		}
		if rej := w.spent(); rej != nil {
			return rej
		}
	}
	return nil
}

// inserter executes one INSERT.
type inserter struct {
	w       *Writer
	on      *sql.Conflict
	out     *Returned
	written map[string]bool // keys that the statement has written, for DO UPDATE
	answers [][]value.Datum // results of on.Asked by row index; nil if no conflict
}

// evalSubqueries evaluates the subqueries of DO UPDATE for the rows that conflict with existing
// ones. A row that conflicts with another row of the statement is rejected later.
func (i *inserter) evalSubqueries(rows [][]value.Datum) *tx.Reject {
	i.answers = make([][]value.Datum, len(rows))
	var both [][]value.Datum
	var at []int
	for n, r := range rows {
		vals := slices.Clone(r)
		if rej := i.w.compute(vals); rej != nil {
			return rej
		}
		key, rej := i.w.key(vals)
		if rej != nil {
			return rej
		}
		key, taken := i.conflictingRow(key, i.w.overlay.Get(key) != nil, vals)
		if taken {
			old := i.w.decode(i.w.overlay.Get(key))
			if rej := i.w.checkConflict(old); rej != nil {
				return rej
			}
			both = append(both, append(old, vals...))
			at = append(at, n)
		}
	}
	if len(both) == 0 {
		return nil
	}
	answers, rej := i.w.Ask(i.on.Asked, both)
	for n, a := range answers {
		i.answers[at[n]] = a
	}
	return rej
}

// row inserts one row, or applies the ON CONFLICT action.
func (i *inserter) row(at int, vals []value.Datum) *tx.Reject {
	w := i.w
	vals, rej := w.before(catalog.OnInsert, nil, vals)
	if rej != nil || vals == nil {
		return rej
	}
	w.number(vals)
	if rej := w.validate(vals); rej != nil {
		return rej
	}
	key, rej := w.key(vals)
	if rej != nil {
		return rej
	}
	taken := w.overlay.Get(key) != nil
	if i.on != nil {
		key, taken = i.conflictingRow(key, taken, vals)
	}
	switch {
	case !taken:
		if i.on != nil && w.overlay.Get(key) != nil {
			return w.duplicate(key)
		}
		if rej := w.put(key, vals, nil); rej != nil {
			return rej
		}
		i.wrote(key)
		return i.out.add(vals, w.env)
	case i.on == nil:
		return w.duplicate(key)
	case i.on.Set == nil:
		return nil
	case i.written[string(key)], w.foreign[string(key)], w.Touched != nil && w.Touched(key),
		i.newConflict(at):
		rej := tx.RejectSQL("21000",
			"ON CONFLICT DO UPDATE command cannot affect row a second time")
		rej.Hint = "Ensure that no rows proposed for insertion within the same command have " +
			"duplicate constrained values."
		return rej
	}
	return i.update(at, key, vals)
}

// update applies DO UPDATE to the row with key, with which vals conflicts.
func (i *inserter) update(at int, key []byte, vals []value.Datum) *tx.Reject {
	w := i.w
	old := Row{key: key, vals: w.decode(w.overlay.Get(key))}
	both := append(slices.Clip(old.vals), vals...)
	if rej := w.checkConflict(old.vals); rej != nil { // before WHERE can probe a hidden row
		return rej
	}
	if i.answers != nil {
		both = i.answers[at]
	}
	if i.on.Where != nil {
		if ok, rej := holds(i.on.Where, both, w.env); rej != nil || !ok {
			return rej
		}
	}
	next, rej := EvalAll(i.on.Set, both, w.env)
	if rej != nil {
		return rej
	}
	if w.RowByRow {
		next, rej = w.updateRow(old, next)
	} else {
		rej = w.replace(key, next)
	}
	if rej != nil || next == nil {
		return rej
	}
	if key, rej = w.key(next); rej != nil {
		return rej
	}
	i.wrote(key)
	return i.out.add(next, w.env)
}

// checkConflict rejects DO UPDATE of a row that policies or views hide.
func (w *Writer) checkConflict(old []value.Datum) *tx.Reject {
	if rej := w.Policies.checkConflict(old); rej != nil || w.Views == nil {
		return rej
	}
	return w.Views.CheckConflict(old)
}

// conflictingRow returns the key of the row that conflicts with a new row under the ON CONFLICT
// target, and whether there is one. taken specifies whether the new row's primary key exists.
func (i *inserter) conflictingRow(key []byte, taken bool, vals []value.Datum) ([]byte, bool) {
	if taken && i.on.Constraint == 0 || i.w.Watch == nil || i.on.Constraint == 0 && !i.on.Any {
		return key, taken
	}
	if other := i.w.Watch.Holder(i.on.Constraint, vals); other != nil {
		return other, true
	}
	return key, taken && i.on.Constraint == 0
}

// newConflict reports whether a row that now conflicts did not when evalSubqueries ran, so that it
// must conflict with a row of the same statement.
func (i *inserter) newConflict(at int) bool { return i.answers != nil && i.answers[at] == nil }

func (i *inserter) wrote(key []byte) {
	if i.on == nil || i.on.Set == nil {
		return
	}
	if i.written == nil {
		i.written = map[string]bool{}
	}
	i.written[string(key)] = true
}

// holds evaluates a predicate, treating NULL as false.
func holds(e expr.Expr, row []value.Datum, env fn.Env) (bool, *tx.Reject) {
	d, fault := expr.EvalRow(e, row, env)
	if fault != nil {
		return false, tx.RejectError(fault)
	}
	return !d.IsNull() && d.Bool(), nil
}

// UpdateRows updates rows by applying set, or, if set is nil, to the new values that their source
// query computed. All old rows are removed before any new one is written, so that they can swap
// keys.
func (w *Writer) UpdateRows(old []Row, set []expr.Expr, out *Returned) (rej *tx.Reject) {
	if w.RowByRow {
		return w.updateEach(old, set, out)
	}
	width := len(w.rel.Def.Columns)
	next := make([][]value.Datum, len(old))
	for i, r := range old {
		if set == nil {
			next[i] = r.found[:width:width]
			old[i].found = r.found[width:]
		} else if next[i], rej = EvalAll(set, r.vals, w.env); rej != nil {
			return rej
		}
		if rej := w.validateFor(catalog.ForUpdate, next[i], r.vals); rej != nil {
			return rej
		}
	}
	for i, r := range old {
		w.remove(r.key, r.vals, next[i])
	}
	for i, vals := range next {
		if rej := w.spent(); rej != nil {
			return rej
		}
		key, rej := w.key(vals)
		if rej != nil {
			return rej
		}
		if w.overlay.Get(key) != nil {
			return w.duplicate(key)
		}
		if rej := w.put(key, vals, old[i].vals); rej != nil {
			return rej
		}
		if rej := out.add(append(slices.Clip(vals), old[i].found...), w.env); rej != nil {
			return rej
		}
	}
	return nil
}

// DeleteRows deletes rows.
func (w *Writer) DeleteRows(old []Row, out *Returned) *tx.Reject {
	for _, r := range old {
		if w.RowByRow {
			if deleted, rej := w.beforeChange(catalog.OnDelete, r, nil); rej != nil {
				return rej
			} else if deleted == nil {
				continue
			}
		}
		w.remove(r.key, r.vals, nil)
		w.rows++
		if rej := cmp.Or(w.spent(), w.after(catalog.OnDelete, r.vals, nil)); rej != nil {
			return rej
		}
		if rej := out.add(slices.Concat(r.vals, r.found), w.env); rej != nil {
			return rej
		}
	}
	return nil
}

// Row is a row of a table with its key.
type Row struct {
	key  []byte
	vals []value.Datum
	// found holds the source query's extra columns: the new row, and columns of FROM.
	found []value.Datum
}

// Found returns the table rows that a source query selected, in key order, except those that
// another part of the statement has changed. Each result row has the table's visible columns,
// followed by the extra columns that the statement needs.
func (w *Writer) Found(rows [][]value.Datum) ([]Row, *tx.Reject) {
	width := len(w.rel.Def.Columns)
	out := make([]Row, 0, len(rows))
	for _, r := range rows {
		key, rej := w.key(r[:width])
		if rej != nil {
			return nil, rej
		}
		if w.Touched != nil && w.Touched(key) {
			continue
		}
		entry := w.overlay.Get(key)
		if entry == nil && w.RowByRow {
			return nil, w.checkUnchanged(Row{key: key}, "changed")
		}
		invariant.Check(entry != nil, "a query found a row that table %d does not have",
			w.rel.Def.ID)
		out = append(out, Row{key, w.decode(entry), r[width:]})
	}
	slices.SortFunc(out, func(x, y Row) int { return bytes.Compare(x.key, y.key) })
	return out, nil
}

// Current is Found for at most one row that has just been read from the table, with all columns.
func (w *Writer) Current(rows [][]value.Datum) ([]Row, *tx.Reject) {
	if len(rows) == 0 {
		return nil, nil
	}
	key, rej := w.key(rows[0])
	return []Row{{key: key, vals: rows[0]}}, rej
}

// Lookup returns the existing rows with the given keys. For an update, next computes the new values
// of each.
func (w *Writer) Lookup(keys [][]byte, next func(old []value.Datum) []value.Datum) []Row {
	var out []Row
	w.foreign = nil
	for _, key := range keys {
		entry := w.overlay.Get(key)
		if entry == nil {
			continue
		}
		r := Row{key: key, vals: w.take(entry)}
		if next != nil {
			r.found = next(r.vals)
		}
		if out = append(out, r); w.Wide.Gone() { // the transaction will be rejected
			break
		}
	}
	return out
}

// KeyRange is the range of keys Lo <= key < Hi. A nil Hi means no upper bound.
type KeyRange struct{ Lo, Hi []byte }

// Matching returns, in key order, the rows that satisfy where. It looks up one row if keyExprs is
// set, and otherwise scans at most StatementRows rows: those in the ascending ranges, or all if
// there are no ranges.
func (w *Writer) Matching(
	keyExprs []expr.Expr, where expr.Expr, ranges ...KeyRange,
) ([]Row, *tx.Reject) {
	if keyExprs == nil {
		return w.scan(where, cmp.Or(w.MaxRows, StatementRows), ranges...)
	}
	key := append(make([]byte, 0, 16), row.KeyTag)
	null := false
	for _, e := range keyExprs {
		d, fault := expr.EvalRow(e, nil, w.env)
		if fault != nil {
			return nil, tx.RejectError(fault)
		}
		key, null = row.AppendKeyDatum(key, d), null || d.IsNull()
	}
	if null { // nothing equals NULL
		return nil, nil
	}
	if rej := checkKey(key); rej != nil {
		return nil, rej
	}
	entry := w.overlay.Get(key)
	if entry == nil {
		return nil, nil
	}
	vals, rej := w.match(entry, where)
	if vals != nil {
		return []Row{{key: key, vals: vals}}, nil
	} else if w.Rules.Has(legacy.KeyLookupHidesErrors) {
		return nil, nil
	}
	return nil, rej
}

// match returns the values of an entry if they satisfy where, which may be nil.
func (w *Writer) match(entry []byte, where expr.Expr) ([]value.Datum, *tx.Reject) {
	w.pay(entry)
	if rej := w.spent(); rej != nil {
		return nil, rej
	}
	vals := w.decode(entry)
	if where != nil {
		if ok, rej := holds(where, vals, w.env); rej != nil || !ok {
			return nil, rej
		}
	}
	return vals, nil
}

// scan is Matching for at most limit rows, without a key.
func (w *Writer) scan(where expr.Expr, limit int, ranges ...KeyRange) (
	out []Row, fault *tx.Reject,
) {
	seen := 0
	visit := func(key, entry []byte) bool {
		if seen++; seen > limit {
			fault = TooManyRows()
			fault.Hint = "The table has more rows: give the whole primary key in WHERE."
			return false
		}
		var vals []value.Datum
		if vals, fault = w.match(entry, where); vals != nil {
			out = append(out, Row{key: bytes.Clone(key), vals: vals})
		}
		return fault == nil
	}
	if ranges == nil {
		ranges = []KeyRange{{}}
	}
	for i := 0; i < len(ranges) && fault == nil; i++ {
		w.overlay.Scan(ranges[i].Lo, ranges[i].Hi, visit)
	}
	return out, fault
}

// StatementRows is the maximum number of rows that one INSERT ... SELECT, UPDATE or DELETE may read
// or produce.
const StatementRows = 100_000

// TooManyRows returns the rejection for a statement that exceeds StatementRows.
func TooManyRows() *tx.Reject {
	return tx.RejectSQL("54000", "the statement reads or writes more than "+
		strconv.Itoa(StatementRows)+" rows")
}

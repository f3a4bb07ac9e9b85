package dml

import (
	"bytes"
	"slices"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// FORMER PACKAGE constraint judges UNIQUE and REFERENCES, and does what foreign keys do to the rows
// of children.
//
//	rows that left and came (table.Watcher) ─> entries ─> at the end of the statement: actions,
//	then checks ─> refusal, or staged.Unjudged: checks for the end of the transaction
//
// Each constraint has a unit of entries beside the rows of its table. One probe of it finds the row
// that has a place already, or the children of a parent.
//
//	UNIQUE      the columns                           ─> keys of the rows, each with its length
//	REFERENCES  the columns, then the key of the row  ─> 01
//
// Columns of more than maxEntryBytes are hashed. Rows with NULL in the columns have no entry, but
// for NULLS NOT DISTINCT. Outside of transactions an entry of UNIQUE has one row.
//
// What it must never do: judge what a statement before it has left; read all rows of a table, but
// for a constraint that is added to one.

// Judge judges the constraints that one statement touches.
type Judge struct {
	s     *writeset.State
	atEnd bool // everything is judged at the end of the transaction
	open  func(rel *replicated.Relation, j *Judge) *table.Writer

	left    []left     // parents whose children are not looked at yet, in order
	checks  []check    // for the end of the statement, in order
	unknown *tx.Reject // a row was looked for by a constraint that does not know all
	acted   int        // rows of children that foreign keys have changed
	writers []*table.Writer
	of      map[uint32]*table.Writer
}

// check is something to be judged: the constraint id of a table, for some values.
type check struct {
	of, id uint32
	vals   []value.Datum
	parent bool // a parent has left
}

// left is a parent that has left, or has other values now, with a table whose rows may refer to it.
type left struct {
	child, id uint32
	old, next []value.Datum
}

// newConstraint begins a statement. Open makes writers for the rows of children. With atEnd all is
// judged at the end of the transaction: its rows come in no order that programs have chosen.
func newConstraint(
	s *writeset.State, atEnd bool, open func(*replicated.Relation, *Judge) *table.Writer,
) *Judge {
	return &Judge{s: s, atEnd: atEnd, open: open, of: map[uint32]*table.Writer{}}
}

// Deltas hands over which rows of children left and came.
func (j *Judge) Deltas(stage func(relation uint32, delta *batch.Batch)) {
	for _, w := range j.writers {
		w.Deltas(stage)
	}
}

// note keeps a check for when it is due.
func (j *Judge) note(c check, timing catalog.Timing) {
	if j.atEnd || j.s.Timings.Deferred(c.id, timing) {
		j.s.Unjudged = &writeset.Unjudged{
			Before: j.s.Unjudged, Table: c.of, ID: c.id, Values: c.vals, Parent: c.parent,
		}
		return
	}
	if n := len(j.checks); n > 0 && j.checks[n-1].id == c.id && j.checks[n-1].parent == c.parent &&
		slices.EqualFunc(j.checks[n-1].vals, c.vals, same) {
		return // neighbours often have one parent
	}
	j.checks = append(j.checks, c)
}

// End ends the statement: foreign keys act on children, then what is to be judged now is judged.
func (j *Judge) End() *tx.Reject {
	if j.unknown != nil {
		return j.unknown
	}
	for i := 0; i < len(j.left); i++ {
		if j.s.Budget.Gone() {
			return table.Overworked()
		}
		if rej := j.act(&j.left[i]); rej != nil {
			return rej
		}
	}
	for _, c := range j.checks {
		if rej := judge(j.s, c); rej != nil {
			return rej
		}
	}
	return nil
}

// constraintSettle judges what has waited for the end of the transaction: all of it, or, with ids,
// that of some constraints.
func constraintSettle(s *writeset.State, ids []uint32) *tx.Reject {
	var due []*writeset.Unjudged
	var rest *writeset.Unjudged
	var keep []*writeset.Unjudged
	for u := s.Unjudged; u != nil; u = u.Before {
		if ids == nil || slices.Contains(ids, u.ID) {
			due = append(due, u)
		} else {
			keep = append(keep, u)
		}
	}
	s.Budget.Charge(int64(len(keep)*(1+len(ids)/64)), 0)
	for _, u := range slices.Backward(keep) {
		next := *u
		next.Before = rest
		rest = &next
	}
	for _, u := range slices.Backward(due) {
		if rej := judge(s, check{u.Table, u.ID, u.Values, u.Parent}); rej != nil {
			return rej
		}
	}
	s.Unjudged = rest
	return nil
}

// judge judges one check by how things are now. A constraint that has been dropped is none.
func judge(s *writeset.State, c check) *tx.Reject {
	rel := s.Relation(c.of)
	if rel == nil {
		return nil
	}
	if !s.Budget.Take(1) {
		return table.Overworked()
	}
	if u := rel.Def.UniqueBy(c.id); u != nil {
		if len(holders(s.Judged(rel.Def, u.ID).Get(entryKey(c.vals)))) > 1 {
			rej := replicated.DuplicateRefused(rel.Def, u.Name, u.Columns,
				spread(rel.Def, u.Columns, c.vals))
			rej.Schema = s.Catalog().SchemaName(rel.Def.Schema)
			return s.Conceal(rel.Def, rej)
		}
		return nil
	}
	f := rel.Def.Reference(c.id)
	if f == nil {
		return nil
	}
	parent, child := c.vals, c.vals
	mine, theirs := typesOf(rel.Def, f.Columns), typesOf(s.Relation(f.Parent).Def, f.To)
	fits := true
	if c.parent {
		child, fits = as(c.vals, mine)
	} else if parent, fits = as(c.vals, theirs); !fits {
		parent, fits = nil, true
	}
	if !fits || parent != nil && hasParent(s, f, parent) ||
		len(childrenOf(s, rel.Def, f, child, 1)) == 0 {
		return nil
	}
	if c.parent {
		return referred(s, rel.Def, f, c.vals)
	}
	return missing(s, rel.Def, f, c.vals)
}

func typesOf(def *catalog.Relation, columns []int) []value.Type {
	out := make([]value.Type, len(columns))
	for i, c := range columns {
		out[i] = def.Columns[c].Type
	}
	return out
}

func spread(def *catalog.Relation, columns []int, picked []value.Datum) []value.Datum {
	vals := make([]value.Datum, len(def.Columns))
	for i, c := range columns {
		vals[c] = picked[i]
	}
	return vals
}

// hasParent reports whether there is a parent with some values in the columns that f refers to.
func hasParent(s *writeset.State, f *catalog.Reference, vals []value.Datum) bool {
	def := s.Relation(f.Parent).Def
	order := func(columns []int) []value.Datum {
		out := make([]value.Datum, len(columns))
		for i, c := range columns {
			at := slices.Index(f.To, c)
			if at < 0 {
				return nil
			}
			out[i] = vals[at]
		}
		return out
	}
	if len(def.Key) == len(f.To) {
		if key := order(def.Key); key != nil {
			s.Need(units.RowsOf(def), entryKey(key))
			return s.Row(def.ID, entryKey(key)) != nil
		}
	}
	for i := range def.Uniques {
		u := &def.Uniques[i]
		if len(u.Columns) != len(f.To) || u.Where != nil {
			continue
		}
		if vals := order(u.Columns); vals != nil {
			s.Need(units.Judged(def, u.ID), entryKey(vals))
			return s.Judged(def, u.ID).Get(entryKey(vals)) != nil
		}
	}
	return false
}

// childrenOf lists the keys of rows that refer to some values, at most limit.
func childrenOf(
	s *writeset.State, def *catalog.Relation, f *catalog.Reference, vals []value.Datum, limit int,
) (keys [][]byte) {
	prefix := entryKey(vals)
	s.Judged(def, f.ID).Scan(prefix, after(prefix), func(key, _ []byte) bool {
		keys = append(keys, bytes.Clone(key[len(prefix):]))
		return len(keys) < limit
	})
	return keys
}

// after is the least key behind all that begin with a prefix. Prefixes begin with row.KeyTag.
func after(prefix []byte) []byte {
	out := bytes.Clone(prefix)
	for i := len(out) - 1; ; i-- {
		if out[i]++; out[i] != 0 {
			return out[:i+1]
		}
	}
}

// act does what a foreign key does to the children of a parent that has left.
func (j *Judge) act(l *left) *tx.Reject {
	rel := j.s.Relation(l.child)
	f := rel.Def.Reference(l.id)
	action := f.OnUpdate
	if l.next == nil {
		action = f.OnDelete
	}
	if action == catalog.NoAction {
		j.note(check{l.child, l.id, l.old, true}, f.Timing)
		return nil
	}
	vals, fits := as(l.old, typesOf(rel.Def, f.Columns))
	if !fits {
		return nil
	}
	most := j.s.Budget.Within(int64(table.StatementRows-j.acted) + 1) // each takes two units or more
	if action == catalog.Restrict {
		most = 1
	}
	keys := childrenOf(j.s, rel.Def, f, vals, int(most))
	if len(keys) == 0 {
		return nil
	}
	if action == catalog.Restrict {
		return referred(j.s, rel.Def, f, l.old)
	}
	if j.acted += len(keys); j.acted > table.StatementRows {
		return table.TooManyRows()
	}
	w := j.of[l.child]
	if w == nil {
		w = j.open(rel, j)
		j.of[l.child], j.writers = w, append(j.writers, w)
	}
	if action == catalog.Cascade && l.next == nil {
		return w.DeleteRows(w.Under(keys, nil), nil)
	}
	next, rej := j.given(rel.Def, f, l, action)
	if rej != nil {
		return rej
	}
	rej = w.UpdateRows(w.Under(keys, func(old []value.Datum) []value.Datum {
		out := slices.Clone(old)
		for c, d := range next {
			if d != nil {
				out[c] = *d
			}
		}
		return out
	}), nil, nil)
	if rej == nil && action == catalog.SetDefault {
		// Children whose default is what they had have not changed, and so are not judged yet.
		return judge(j.s, check{l.child, l.id, l.old, true})
	}
	return rej
}

// given is what the columns of children get, by their places; nil: they stay.
func (j *Judge) given(
	def *catalog.Relation, f *catalog.Reference, l *left, action catalog.Action,
) ([]*value.Datum, *tx.Reject) {
	out := make([]*value.Datum, len(def.Columns))
	if action == catalog.Cascade {
		vals, fits := as(l.next, typesOf(def, f.Columns))
		if !fits {
			return nil, tx.RejectSQL("22003", "integer out of range")
		}
		for i, c := range f.Columns {
			if j.s.X.Rules.StrictStatements {
				if rej := j.fit(def, f, c, &vals[i]); rej != nil {
					return nil, rej
				}
			}
			out[c] = &vals[i]
		}
		return out, nil
	}
	columns := f.Columns
	if l.next == nil && len(f.Set) > 0 {
		columns = f.Set
	}
	for _, c := range columns {
		out[c] = &value.Datum{}
		*out[c] = value.NullDatum
		if action != catalog.SetDefault || len(def.Columns[c].Default) == 0 {
			continue
		}
		e, _, err := expr.DecodeExpr(def.Columns[c].Default)
		if err != nil {
			return nil, tx.Rejectf(tx.CodeInternal, "the default of column %q does not decode",
				def.Columns[c].Name)
		}
		vals, rej := j.s.Eval([]expr.Expr{e})
		if rej != nil {
			return nil, rej
		}
		out[c] = &vals[0]
	}
	return out, nil
}

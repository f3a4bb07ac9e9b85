package library

import (
	"slices"

	"weir/stream/fn"
	"weir/stream/value"
)

// overRows reports whether f takes or returns an array of records.
func overRows(f *fn.Form) bool { return f.Result == fn.Rows || slices.Contains(f.Args, fn.Rows) }

// overRanges reports whether f takes or returns a range, a multirange or an array of them.
func overRanges(f *fn.Form) bool { return ranged(f.Result) || slices.ContainsFunc(f.Args, ranged) }

func ranged(s fn.Shape) bool { return fn.ElemOf(s).Ranged() }

// candidates returns the overloads among which a call is resolved. Those for arrays of records and
// for ranges take part only if an argument or the name calls for them, so that untyped arguments
// resolve as in protocol version 3, which lacks them. The binder builds ARRAY[...] of records by
// itself.
func (t *table) candidates(name string, kinds []fn.Shape) []*fn.Form {
	more := t.ranges[name]
	if more != nil && (slices.ContainsFunc(kinds, ranged) || more[0].Result.String() == name) {
		return slices.Concat(t.byName[name], more)
	}
	if slices.Contains(kinds, fn.Rows) ||
		name == "array_fill" && slices.Contains(kinds, value.Record) {
		return slices.Concat(t.byName[name], t.rows[name])
	}
	return t.byName[name]
}

// shareRowType gives one type to the records among the casts of a call of f, and to those in its
// arrays. It returns the type of the result.
func shareRowType(f *fn.Form, casts, args []value.Type) (value.Type, error) {
	var rows []value.Type
	for _, t := range args {
		if t.Kind == value.Array {
			t = t.ElemType()
		}
		if t.Kind == value.Record {
			rows = append(rows, t)
		}
	}
	row, err := CommonType(rows)
	if err != nil {
		return row, err
	}
	if f.Result == value.Bool { // a comparison does not convert fields
		for _, t := range rows {
			if err := value.CheckComparable(rows[0], t); err != nil {
				return row, err
			}
		}
	}
	with := func(t value.Type) value.Type {
		if t.HoldsRows() {
			t.Fields = row.Fields
		}
		return t
	}
	for i := range casts {
		casts[i] = with(casts[i])
	}
	return with(fn.PlainType(f.Result)), nil
}

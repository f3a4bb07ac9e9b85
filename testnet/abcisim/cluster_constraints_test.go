package abcisim

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/index"
	"weir/stream/oracle"
	"weir/stream/plan"
	"weir/stream/value"
)

// checkConstraints checks the rows of all tables by comparing their values, without the entries
// that validators keep to enforce constraints.
func checkConstraints(relations map[uint32]*seenRelation) error {
	for _, id := range slices.Sorted(maps.Keys(relations)) {
		t := relations[id]
		if t.def.Kind != catalog.Table || len(t.rows) == 0 {
			continue
		}
		err := errors.Join(checkRows(t), checkUniques(t), checkReferences(t, relations))
		if err != nil {
			return fmt.Errorf("table %s: %w", t.def.Name, err)
		}
	}
	return nil
}

// conditionOf returns the value of an encoded condition for a row of a table.
func conditionOf(t *seenRelation, condition []byte, row []value.Datum) value.Datum {
	e, _, err := expr.DecodeExpr(condition)
	if err != nil {
		panic(err)
	}
	p := &plan.Project{Input: scanOf(t.def), Exprs: []expr.Expr{e}, Names: []string{"holds"}}
	if rows := oracle.Apply(p, []oracle.Row{{Vals: row, Weight: 1}}); len(rows) > 0 {
		return rows[0].Vals[0]
	}
	return value.NewBool(false) // it has failed
}

func checkRows(t *seenRelation) error {
	for _, row := range t.rows {
		for i, c := range t.def.Columns {
			if c.NotNull && row[i].IsNull() {
				return fmt.Errorf("%s is NULL in %s", c.Name, printRow(row))
			}
		}
		for _, c := range t.def.Checks {
			if holds := conditionOf(t, c.Expr, row); !holds.IsNull() && holds.I == 0 {
				return fmt.Errorf("%s violates %s", printRow(row), c.Name)
			}
		}
	}
	return nil
}

func keyAt(row []value.Datum, columns []int) (out []value.Datum) {
	for _, c := range columns {
		out = append(out, row[c])
	}
	return out
}

// sameKey reports whether two keys are not distinct. Their integers may differ in width.
func sameKey(a, b []value.Datum) bool {
	return slices.EqualFunc(a, b, func(x, y value.Datum) bool {
		if !x.IsNull() && !y.IsNull() && x.Kind != y.Kind {
			return x.I == y.I
		}
		return x.IsNull() == y.IsNull() && (x.IsNull() || value.Compare(x, y) == 0)
	})
}

// conflict reports whether a constraint refuses two keys together. ranged is the position of the
// range that an exclusion compares with &&, or -1. An empty range does not even overlap itself.
func conflict(a, b []value.Datum, ranged int) bool {
	if ranged < 0 {
		return sameKey(a, b)
	}
	return sameKey(a[:ranged], b[:ranged]) && sameKey(a[ranged+1:], b[ranged+1:]) &&
		len(value.IntersectRanges(value.Ranges(a[ranged]), value.Ranges(b[ranged]))) > 0
}

func checkUniques(t *seenRelation) error {
	for _, u := range t.def.Uniques {
		if u.AllowsDuplicates { // an ordinary index on expressions
			continue
		}
		var keys [][]value.Datum
		for _, row := range t.rows {
			key := keyAt(row, u.Columns)
			if u.Keys != nil {
				key, _, _ = index.Values(u.Keys, row)
			}
			if u.Where != nil && conditionOf(t, u.Where, row).I == 0 ||
				!u.NullsNotDistinct && slices.ContainsFunc(key, value.Datum.IsNull) {
				continue
			}
			if slices.ContainsFunc(keys, func(other []value.Datum) bool {
				return conflict(key, other, u.Exclusion.Overlap-1)
			}) {
				return fmt.Errorf("%s violates %s", printRow(row), u.Name)
			}
			keys = append(keys, key)
		}
	}
	return nil
}

func checkReferences(t *seenRelation, relations map[uint32]*seenRelation) error {
	for _, f := range t.def.References {
		for _, row := range t.rows {
			key := keyAt(row, f.Columns)
			if !slices.ContainsFunc(key, value.Datum.IsNull) &&
				!slices.ContainsFunc(relations[f.Parent].rows, func(parent []value.Datum) bool {
					return sameKey(key, keyAt(parent, f.To))
				}) {
				return fmt.Errorf("%s violates %s", printRow(row), f.Name)
			}
		}
	}
	return nil
}

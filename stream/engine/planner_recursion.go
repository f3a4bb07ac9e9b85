package engine

import (
	"slices"

	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// lookupsPerRound is what a round of a recursion costs besides its rows.
const lookupsPerRound = 8

// recursion evaluates a recursion round by round, so that each reads only the rows that it joins.
// It returns n itself once that has cost about as much as reading its relations whole.
func (x *planner) recursion(n *plan.Recursive) plan.Node {
	if !hasPlainRounds(n) || x.rowsRead(n.Init, &x.env) > MaxLookupKeys {
		return n
	}
	all, seen := &plan.Values{Fields: n.Schema()}, map[string]bool{}
	affordable := 0 // lookups
	for rounds, next := 1, n.Init; ; rounds++ {
		if spent := lookupsPerRound*rounds + len(all.Rows); spent > affordable {
			if affordable = 2 * spent; !x.isLarge(n.Step, affordable) {
				return n
			}
		}
		found := x.evaluate(next, maxSeekRows)
		if found == nil {
			return n
		}
		if n.Distinct {
			found.Rows = slices.DeleteFunc(found.Rows, func(r []value.Datum) bool {
				key := string(row.AppendKeyDatums(nil, r))
				known := seen[key]
				seen[key] = true
				return known
			})
		}
		if len(found.Rows) == 0 {
			return all
		}
		all.Rows = append(all.Rows, found.Rows...)
		if next = withSelf(n.Step, found.Rows); x.rowsRead(next, &x.env) > MaxLookupKeys {
			return n
		}
	}
}

// hasPlainRounds reports whether each round of a recursion is its step over the rows of the round
// before. That excludes a step with rows of its own, which count once, and UNION over values with
// several representations, of which it keeps a canonical one.
func hasPlainRounds(n *plan.Recursive) bool {
	plain := !n.Distinct || !slices.ContainsFunc(n.Schema(), func(f plan.Field) bool {
		k := f.Type.Kind
		return k.Class() != value.ClassInt && k != value.Text && k != value.UUID
	})
	plan.Walk(n.Step, func(n plan.Node) {
		switch n.(type) {
		case *plan.Recursive:
			plain = false
		case *plan.UnionAll:
			plain = plain && plan.Closed(n)
		}
	})
	return plain && plan.Closed(n)
}

// withSelf returns the step of a recursion over the given rows.
func withSelf(n plan.Node, rows [][]value.Datum) plan.Node {
	if self, ok := n.(*plan.Self); ok {
		return &plan.Values{Fields: self.Fields, Rows: rows}
	}
	inputs := slices.Clone(n.Children())
	for i, in := range inputs {
		inputs[i] = withSelf(in, rows)
	}
	return n.With(inputs)
}

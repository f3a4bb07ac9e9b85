package access

import (
	"iter"
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

const (
	// MaxAlternatives is the number of ranges into which the filters of one scan are split at most. A
	// condition that would make more does not narrow the scan.
	MaxAlternatives = value.MaxArrayLen
	// maxAtoms bounds the comparisons in the alternatives of all scans of a plan.
	maxAtoms = 8 * MaxAlternatives
	// atomsPerUnit is the number of comparisons that count as much as one range.
	atomsPerUnit = 8
)

// Extended is like Of followed by Keyed, under the rules of protocol version 3. They add
//
//   - a range for each item of IN and = ANY, each branch of OR, and each row of a joined VALUES;
//   - LIKE 'prefix%', starts_with, and comparisons with a wider integer type;
//   - the first or last rows for min, max and any LIMIT, in subqueries too.
//
// There is still one Access for each scan; Paths splits it. pay, which may be nil, is told of the
// work beyond that for one range before it is done, in units that Paths spends again for each
// index.
func Extended(n plan.Node, key func(relation uint32) []int, pay func(work int64)) []Access {
	return (&expander{left: maxAtoms, pay: pay}).accesses(n, key)
}

func (x *expander) accesses(n plan.Node, key func(relation uint32) []int) (all []Access) {
	walk(n, nil, nil, func(scan *plan.Scan, parent plan.Node, above []plan.Node) {
		if scan.Stored {
			a := newAccess(scan, above, true)
			a.firsts = firstsOf(parent, scan, a.above)
			all = append(all, a)
		}
	})
	Keyed(all, key)
	joined := make([][]alternatives, len(all))
	probes := prober{extended: true}
	probes.visit(n, nil)
	x.charge(probes.steps)
	for _, p := range probes.out {
		if list, ok := x.ofProbe(&p, all[p.Access].Scan); ok {
			joined[p.Access] = append(joined[p.Access], list)
		}
	}
	for i := range all {
		a := &all[i]
		a.choices = x.ofAccess(a, joined[i])
		x.charge(atomsPerUnit * (max(len(a.choices), 1)*max(len(a.firsts), 1) - 1))
	}
	return all
}

// variants returns the parts into which an access splits. Each has one range in any index.
func (a *Access) variants() iter.Seq[*Access] {
	return func(yield func(*Access) bool) {
		v := *a
		choices, firsts := a.choices, a.firsts
		if v.none = choices != nil && len(choices) == 0; len(choices) == 0 {
			choices = alternatives{a.extra}
		}
		if len(firsts) == 0 {
			firsts = []*first{a.first}
		}
		for _, v.first = range firsts {
			for _, v.extra = range choices {
				if a.choices != nil {
					v.Lo, v.Hi = v.keyRange()
				}
				if !yield(&v) {
					return
				}
			}
		}
	}
}

// alternatives is a condition in disjunctive normal form: a row that passes it satisfies all atoms
// of some element. It is empty, but not nil, if no row passes.
type alternatives [][]atom

// expander converts conditions to alternatives, within a budget.
type expander struct {
	left   int // atoms that may still be made
	unpaid int // atoms that make less than a unit of work
	pay    func(work int64)

	joins   bool // it follows the rules of Joined
	crossed bool // those have applied
}

// spend takes atoms from the budget, and reports whether it had as many.
func (x *expander) spend(atoms int) bool {
	if atoms > x.left {
		return false
	}
	x.left -= atoms
	x.charge(atoms)
	return true
}

func (x *expander) charge(atoms int) {
	if x.unpaid += atoms; x.unpaid >= atomsPerUnit && x.pay != nil {
		x.pay(int64(x.unpaid / atomsPerUnit))
	}
	x.unpaid %= atomsPerUnit
}

// ofAccess combines the disjunctions among the filters of an access with those that joins imply. It
// returns nil if there are none. Those on the key come first, in case not all fit.
func (x *expander) ofAccess(a *Access, lists []alternatives) alternatives {
	eachConjunct(a.Scan, a.above, nil, true, func(c expr.Expr, at []int) {
		_, or := c.(*expr.Or)
		if call, ok := c.(*expr.Call); or || ok && function(call) == anyEqual {
			if list, ok := x.of(c, a.Scan, at); ok {
				lists = append(lists, list)
			}
		}
	})
	if lists == nil {
		return nil
	}
	rank := func(list alternatives) int {
		if len(list) == 0 || slices.ContainsFunc(list[0], func(t atom) bool {
			return slices.Contains(a.key, t.column)
		}) {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(lists, func(p, q alternatives) int { return rank(p) - rank(q) })
	out := lists[0]
	for _, list := range lists[1:] {
		out = x.and(out, list)
	}
	return out
}

// of converts a condition. ok is false if it says nothing about some rows that pass it.
func (x *expander) of(e expr.Expr, scan *plan.Scan, at []int) (out alternatives, ok bool) {
	switch e := e.(type) {
	case expr.Const:
		return alternatives{}, !e.D.Bool()
	case *expr.Or:
		out = alternatives{}
		for _, arg := range e.Args {
			list, ok := x.of(arg, scan, at)
			if !ok || len(out)+len(list) > MaxAlternatives {
				return nil, false
			}
			out = append(out, list...)
		}
		return out, true
	case *expr.And:
		for _, arg := range e.Args {
			if list, known := x.of(arg, scan, at); known && ok {
				out = x.and(out, list)
			} else if known {
				out, ok = list, true
			}
		}
		return out, ok
	case *expr.Call:
		if function(e) == anyEqual {
			return x.ofArray(e, scan, at)
		}
		if isComparison(function(e), e) && slices.ContainsFunc(e.Args, isNullConstant) {
			return alternatives{}, true
		}
	}
	t, ok := atomOf(e, scan, at, true)
	return alternatives{{t}}, ok && x.spend(1)
}

func isNullConstant(e expr.Expr) bool {
	c, ok := e.(expr.Const)
	return ok && c.D.IsNull()
}

// and returns the conjunction of two conditions, or only the first if that would be too large.
func (x *expander) and(p, q alternatives) alternatives {
	size := func(list alternatives) (atoms int) {
		for _, c := range list {
			atoms += len(c)
		}
		return atoms
	}
	if len(p)*len(q) > MaxAlternatives || len(p) > x.left ||
		!x.spend(len(q)*size(p)+len(p)*size(q)) {
		x.spend(min(x.left, len(p))) // for having measured it
		return p
	}
	out := make(alternatives, 0, len(p)*len(q))
	for _, c := range p {
		for _, d := range q {
			out = append(out, slices.Concat(c, d))
		}
	}
	return out
}

// anyEqual is the name of x = ANY (array).
const anyEqual = "any.eq"

// ofArray converts column = ANY (constant).
func (x *expander) ofArray(c *expr.Call, scan *plan.Scan, at []int) (alternatives, bool) {
	col, isColumn := Unwidened(c.Args[0]).(expr.Column)
	array, isConstant := c.Args[1].(expr.Const)
	if !isColumn || !isConstant || at[col.Index] < 0 || array.D.IsNull() || x.left == 0 {
		return nil, false
	}
	elems := value.ArrayElems(array.D)
	rows := make([][]value.Datum, len(elems))
	for i := range elems {
		rows[i] = elems[i : i+1]
	}
	return x.ofRows(rows, []int{at[col.Index]}, scan)
}

// ofProbe converts a join with constant rows.
func (x *expander) ofProbe(p *Probe, scan *plan.Scan) (alternatives, bool) {
	values, columns := constantColumns(p.By, p.Keys)
	if values == nil && x.joins {
		return x.ofFixedKeys(p, scan)
	}
	if values == nil || x.left == 0 {
		return nil, false
	}
	rows := make([][]value.Datum, len(values.Rows))
	for i, r := range values.Rows {
		for _, c := range columns {
			rows[i] = append(rows[i], r[c])
		}
	}
	return x.ofRows(rows, p.Columns, scan)
}

// ofRows returns the condition that some columns of a scan equal one of the rows.
func (x *expander) ofRows(
	rows [][]value.Datum, columns []int, scan *plan.Scan,
) (alternatives, bool) {
	if len(rows) > MaxAlternatives || !x.spend(len(rows)*len(columns)) {
		x.spend(min(x.left, len(rows)*len(columns))) // for having collected them
		return nil, false
	}
	out := alternatives{}
	for _, r := range rows {
		if r = asColumns(r, columns, scan); r != nil {
			out = append(out, equalities(columns, r))
		}
	}
	return out, true
}

// asColumns converts values to the kinds of the columns of a scan with which they are compared. It
// returns nil if no row of the scan can equal them.
func asColumns(values []value.Datum, columns []int, scan *plan.Scan) []value.Datum {
	out := make([]value.Datum, len(values))
	for i, d := range values {
		var ok bool
		if out[i], ok = AsKind(d, scan.Fields[columns[i]].Type.Kind); !ok {
			return nil
		}
	}
	return out
}

func equalities(columns []int, values []value.Datum) []atom {
	out := make([]atom, len(columns))
	for i, c := range columns {
		out[i].column = c
		out[i].add("eq", values[i])
	}
	return out
}

// constantColumns returns a VALUES list and columns of it that have all values of some columns of
// n. It returns nil if there is none.
func constantColumns(n plan.Node, columns []int) (*plan.Values, []int) {
	switch n := n.(type) {
	case *plan.Values:
		return n, columns
	case *plan.Filter:
		return constantColumns(n.Input, columns)
	case *plan.Project:
		in := make([]int, len(columns))
		for i, c := range columns {
			col, ok := Unwidened(n.Exprs[c]).(expr.Column)
			if !ok {
				return nil, nil
			}
			in[i] = col.Index
		}
		return constantColumns(n.Input, in)
	}
	return nil, nil
}

// Narrower reports whether paths, which Paths has made of the result of Extended, differ from what
// the accesses of Of would read through the same indexes.
func Narrower(paths []Path, basic []Access) bool {
	return slices.ContainsFunc(paths, func(p Path) bool {
		q := basic[p.access].By(p.Index)
		return !p.same(q) || p.First() != q.First() || p.Backward
	})
}

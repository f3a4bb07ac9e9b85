package access

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/index"
	"weir/stream/plan"
	"weir/stream/value"
)

// Probe describes a scan that can be restricted by a semi-join reduction: a join needs only those
// rows of the scan whose Columns match a row on the join's other side. A caller that has evaluated
// the other side can fetch just these rows. The plan produces the same results and errors over them
// as over the entire relation.
type Probe struct {
	Access  int       // index into the result of Of
	Columns []int     // indexes into the scan's columns
	By      plan.Node // the other side of the join
	Keys    []int     // columns of By, one for each of Columns
}

// Values returns a plan that computes the join keys of the other side, in the order of Columns.
func (p *Probe) Values() plan.Node {
	out := &plan.Project{Input: p.By}
	for _, k := range p.Keys {
		f := p.By.Schema()[k]
		out.Exprs = append(out.Exprs, expr.Column{Index: k, T: f.Type})
		out.Names = append(out.Names, f.Name)
	}
	return out
}

// Probes returns the probes of a plan from left to right. A join input whose unmatched rows appear
// in the output, such as the left side of a LEFT JOIN, must be read in full and gets no probe from
// that join.
func Probes(n plan.Node) []Probe {
	var p prober
	p.visit(n, nil)
	return p.out
}

// ExtendedProbes is like Probes, under the rules of Extended. A column may then have a narrower
// integer type than its key.
func ExtendedProbes(n plan.Node) []Probe {
	p := prober{extended: true}
	p.visit(n, nil)
	return p.out
}

type prober struct {
	extended bool

	steps int // filters passed to nodes so far
	scans int // stored scans visited so far
	loops int // depth of enclosing recursive queries, whose rows are not known in advance
	out   []Probe
}

// keyFilter records that a node's rows are needed only if their columns match the keys of some row
// of the plan by. A join further up drops every row that derives from the others.
type keyFilter struct {
	columns []int
	by      plan.Node
	keys    []int
}

func (p *prober) visit(n plan.Node, filters []keyFilter) {
	p.steps += len(filters)
	if filters != nil && slices.ContainsFunc(n.Scalars(), func(e expr.Expr) bool {
		return !skippable(e, p.extended)
	}) {
		filters = nil // a skipped row might have raised an error
	}
	switch n := n.(type) {
	case *plan.Scan:
		if !n.Stored {
			return
		}
		for _, w := range filters {
			p.out = append(p.out, Probe{p.scans, w.columns, w.by, w.keys})
		}
		p.scans++
	case *plan.Filter:
		p.visit(n.Input, filters)
	case *plan.Project:
		p.visit(n.Input, remapFilters(filters, func(c int) int {
			e := n.Exprs[c]
			if p.extended {
				e = Unwidened(e)
			}
			if at, ok := e.(expr.Column); ok {
				return at.Index
			}
			return -1
		}))
	case *plan.Join:
		p.join(n, filters)
	default:
		_, loop := n.(*plan.Recursive)
		if loop {
			p.loops++
		}
		for _, c := range n.Children() {
			p.visit(c, nil)
		}
		if loop {
			p.loops--
		}
	}
}

// join pushes the filters from above down to the join's inputs, and adds a filter on each input by
// the keys of the other. If filtering removes the match of an outer row, the row is padded with
// NULLs, which do not pass any filter either.
func (p *prober) join(n *plan.Join, filters []keyFilter) {
	width := plan.Width(n.Left)
	left := remapFilters(filters, func(c int) int {
		if c < width {
			return c
		}
		return -1
	})
	right := remapFilters(filters, func(c int) int { return c - width })
	if len(n.LeftKeys) > 0 && p.loops == 0 {
		if n.Kind == plan.InnerJoin || n.Kind == plan.SemiJoin {
			left = append(left, keyFilter{n.LeftKeys, n.Right, n.RightKeys})
		}
		if n.Kind != plan.FullJoin {
			right = append(right, keyFilter{n.RightKeys, n.Left, n.LeftKeys})
		}
	}
	p.visit(n.Left, left)
	p.visit(n.Right, right)
}

// remapFilters translates filters to the columns of an input, dropping the columns that the input
// lacks. The function at returns a negative index for those.
func remapFilters(filters []keyFilter, at func(column int) int) (out []keyFilter) {
	for _, w := range filters {
		in := keyFilter{by: w.by}
		for i, c := range w.columns {
			if c = at(c); c >= 0 {
				in.columns, in.keys = append(in.columns, c), append(in.keys, w.keys[i])
			}
		}
		if len(in.columns) > 0 {
			out = append(out, in)
		}
	}
	return out
}

// Having returns the access restricted to the rows whose given columns equal the given values. No
// value may be NULL.
func (a Access) Having(columns []int, values []value.Datum) Access {
	return a.with(equalities(columns, values))
}

func (a Access) with(extra []atom) Access {
	a.extra, a.first, a.choices, a.firsts = extra, nil, nil, nil
	a.Lo, a.Hi = a.keyRange()
	return a
}

// NarrowedBy reports whether Having on the given columns would make the best path narrower.
func (a Access) NarrowedBy(columns []int, indexes []*catalog.Index) bool {
	some := make([]atom, len(columns))
	for i, c := range columns {
		some[i] = atom{c, limit{point: index.FirstValue().Part}}
	}
	a, b := a.with(nil), a.with(some)
	return !a.fixesKey() && (b.fixesKey() || b.rank(b.Best(indexes)) > a.rank(a.Best(indexes)))
}

// Constant reports whether the other side is a VALUES list, which Extended takes into account.
func (p *Probe) Constant() bool {
	values, _ := constantColumns(p.By, p.Keys)
	return values != nil
}

// Restrict returns the plan n, of which p is a probe, with the probed scan restricted by a semi
// join to keys, the result of Values.
func (p *Probe) Restrict(n plan.Node, keys [][]value.Datum) plan.Node {
	scans := 0
	var visit func(n plan.Node) plan.Node
	visit = func(n plan.Node) plan.Node {
		if scan := filteredScan(n); scan != nil {
			if !scan.Stored {
				return n
			}
			if scans++; scans-1 != p.Access {
				return n
			}
			return p.semiJoin(n, scan, keys)
		}
		inputs := slices.Clone(n.Children())
		for i, in := range inputs {
			inputs[i] = visit(in)
		}
		if slices.Equal(inputs, n.Children()) {
			return n
		}
		return n.With(inputs)
	}
	return visit(n)
}

// filteredScan returns the scan of which n is a filter, or n itself, or nil.
func filteredScan(n plan.Node) *plan.Scan {
	if f, ok := n.(*plan.Filter); ok {
		return filteredScan(f.Input)
	}
	scan, _ := n.(*plan.Scan)
	return scan
}

func (p *Probe) semiJoin(n plan.Node, scan *plan.Scan, keys [][]value.Datum) plan.Node {
	values, by := &plan.Values{}, p.By.Schema()
	for i, c := range p.Columns {
		f := by[p.Keys[i]]
		if own := scan.Fields[c].Type; own.Kind != f.Type.Kind {
			f.Type = own
		}
		values.Fields = append(values.Fields, f)
	}
	for _, key := range keys {
		if key = asColumns(key, p.Columns, scan); key != nil {
			values.Rows = append(values.Rows, key)
		}
	}
	return &plan.Join{
		Kind: plan.SemiJoin, Left: n, Right: values,
		LeftKeys: p.Columns, RightKeys: identity(len(p.Columns)),
	}
}

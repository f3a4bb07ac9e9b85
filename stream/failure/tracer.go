package failure

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/operator"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/value"
)

// Result stands in for the id of a view where the plan is the one whose result is in question.
const Result = 0

// Tracer follows failed rows through the plans of views, up to that of the Result.
type Tracer struct {
	Env fn.Env
	// Pay is charged units of work. Once it returns false, every row counts as affecting the result.
	Pay func(work int64) bool

	plans map[uint32][]*site // the nodes of each plan, in preorder
	scans map[uint32][]*site // by the relation that they read
}

// site is a node at one place in a plan.
type site struct {
	node     plan.Node
	view     uint32
	fields   []plan.Field
	children []*site
	parent   *site
	// equal are the sites with the same subtree. They share one operator, and so its failed rows.
	equal *[]*site
	work  int64 // of passing one pattern through the node
	// reshaped is set for a scan whose column numbers are those of a former layout of its view.
	reshaped bool
	// restricted is set where the patterns become pattern.restricted.
	restricted bool
}

// Add registers the plan of a view, or of the Result. cat may be nil if no input is added.
func (t *Tracer) Add(view uint32, root plan.Node, cat Relations) {
	if t.plans == nil {
		t.plans, t.scans = map[uint32][]*site{}, map[uint32][]*site{}
	}
	subtrees, equal := &plan.Subtrees{}, map[int]*[]*site{}
	restricted := view != Result && usesForeignPlainView(cat, cat.ByID(view))
	var add func(n plan.Node, parent *site) *site
	add = func(n plan.Node, parent *site) *site {
		number, _ := subtrees.Number(n)
		if equal[number] == nil {
			equal[number] = new([]*site)
		}
		s := &site{node: n, view: view, fields: n.Schema(), parent: parent, equal: equal[number]}
		*s.equal, t.plans[view] = append(*s.equal, s), append(t.plans[view], s)
		s.work, s.restricted = 1+int64(len(s.fields))/4, restricted
		for _, e := range n.Scalars() {
			expr.Walk(e, func(expr.Expr) bool {
				s.work++
				return true
			})
		}
		if scan, ok := n.(*plan.Scan); ok && cat != nil && cat.ByID(scan.Relation) != nil {
			s.reshaped = cat.ByID(scan.Relation).FormerLayout(scan.Version) != nil
			s.restricted = restricted || scan.Policies != "" || len(scan.Through) > 0
			t.scans[scan.Relation] = append(t.scans[scan.Relation], s)
		}
		for _, child := range n.Children() {
			s.children = append(s.children, add(child, s))
		}
		return s
	}
	add(root, nil)
}

// usesForeignPlainView reports whether another owner may hide rows from a view. Its stored plan
// does not say at which scans.
func usesForeignPlainView(cat Relations, view *catalog.Relation) bool {
	return slices.ContainsFunc(view.Uses, func(id uint32) bool {
		used := cat.ByID(id)
		return used != nil && used.Kind == catalog.PlainView && used.Owner != view.Owner
	})
}

// Has reports whether the plan of a view has been added.
func (t *Tracer) Has(view uint32) bool { return t.plans[view] != nil }

// Operator returns the node of a view's plan that the column operator of its error relation names.
// For any other number, that is the root. The plan must have been added.
func (t *Tracer) Operator(view uint32, op int64) plan.Node {
	sites := t.plans[view]
	if op < 1 || op > int64(len(sites)) {
		return sites[0].node
	}
	return sites[op-1].node
}

// Affects reports whether a row of a view's error relation may affect the Result. op and input are
// its columns operator and input.
func (t *Tracer) Affects(view uint32, op int64, input string) bool {
	sites := t.plans[view]
	if op < 0 || op > int64(len(sites)) || len(sites) == 0 {
		return true
	}
	if op == operator.SinkOp {
		return t.rise(sites[0], sites[0].decode(input, sites[0].fields))
	}
	return slices.ContainsFunc(*sites[op-1].equal, func(s *site) bool {
		switch n := s.node.(type) {
		case *plan.Aggregate: // the input is the group
			group := firstColumns(len(n.GroupBy))
			return t.rise(s, s.decode(input, s.fields[:len(group)]).grouped(s, group, group))
		case *plan.Join: // the input is the pair
			pair := s.decode(input, slices.Concat(s.children[0].fields, s.children[1].fields))
			if n.Kind == plan.InnerJoin {
				return t.rise(s, pair)
			}
			return t.rise(s, joined(s, n, pair, true))
		case *plan.Filter, *plan.Project, *plan.Flatten, *plan.Over, *plan.Match, *plan.Session,
			*plan.Window:
			return t.pass(s, s.children[0], s.decode(input, s.children[0].fields))
		}
		return t.rise(s, pattern{restricted: s.restricted}.unknown(s))
	})
}

// decode returns the pattern of a failed row.
func (s *site) decode(input string, fields []plan.Field) pattern {
	p := pattern{restricted: s.restricted}
	p.values, p.known = make([]value.Datum, len(fields)), make([]bool, len(fields))
	for i, d := range knownValues(plan.Types(fields), input) {
		p.set(i, d)
	}
	return p
}

// knownValues returns the values of a failed row. Of a long one, those are the first few.
func knownValues(types []value.Type, input string) []value.Datum {
	if len(input) >= operator.MaxErrorInput {
		return row.DecodePrefix(types, []byte(input[:operator.ErrorInputHead]))
	}
	values, _ := row.DecodeRow(types, []byte(input)) // without values, no column is known
	return values
}

// rise reports whether a pattern of the output of s may affect the Result.
func (t *Tracer) rise(s *site, p pattern) bool {
	switch {
	case p.rejected && !p.restricted:
		return false
	case !t.Pay(s.work):
		return true
	case s.parent != nil:
		return t.pass(s.parent, s, p)
	case s.view == Result:
		return !p.rejected || p.undecided
	}
	return slices.ContainsFunc(t.scans[s.view], func(reader *site) bool {
		out := p.unknown(reader)
		out.restricted, out.undecided = p.restricted || reader.restricted, p.restricted && p.undecided
		for i, c := range reader.node.(*plan.Scan).Columns {
			if !reader.reshaped && c < len(p.known) && s.fields[c].Type == reader.fields[i].Type {
				out.copy(i, p, c)
			}
		}
		return t.rise(reader, out)
	})
}

// pass is rise for a pattern of one input of s.
func (t *Tracer) pass(s, input *site, p pattern) bool {
	width, out := len(s.children[0].fields), p.unknown(s)
	switch n := s.node.(type) {
	case *plan.Filter:
		out = t.filter(n.Pred, p)
	case *plan.Project:
		for i, e := range n.Exprs {
			if d, ok := t.eval(e, p); ok {
				out.set(i, d)
			}
		}
	case *plan.Window:
		return t.windows(s, n, p)
	case *plan.Aggregate:
		out = p.grouped(s, n.GroupBy, firstColumns(len(n.GroupBy)))
	case *plan.Match:
		out = p.grouped(s, n.PartitionBy, firstColumns(len(n.PartitionBy)))
	case *plan.Over:
		out = p.grouped(s, n.PartitionBy, n.PartitionBy)
	case *plan.Session:
		out = p.grouped(s, n.PartitionBy, n.PartitionBy)
	case *plan.TopN:
		out = p.grouped(s, n.PartitionBy, n.PartitionBy)
	case *plan.SetOp:
		out = p.grouped(s, firstColumns(width), firstColumns(width))
	case *plan.Join:
		out = joined(s, n, p, input == s.children[0])
	case *plan.Asof:
		if out = p.prefix(s, width); input != s.children[0] {
			out = p.grouped(s, n.RightKeys, n.LeftKeys)
		}
	case *plan.Sort:
		if n.Limit < 0 && n.Offset == 0 {
			out = p
		}
	case *plan.UnionAll, *plan.Flatten, *plan.EmitOnClose, *plan.Admit, *plan.Lateness, *plan.Retract,
		*plan.TemporalFilter, *plan.Frontier, *plan.LateInput, *plan.DropClosed, *plan.Once:
		out = p.prefix(s, width)
	}
	out.undecided = out.undecided || mayHideRows(s)
	return t.rise(s, out)
}

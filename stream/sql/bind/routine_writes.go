package bind

import (
	"cmp"
	"slices"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
)

// PostgreSQL computes a row or a subquery only when it is needed. Weir computes the inputs of an
// operator completely, and joins subqueries to all rows. A routine that writes would thus be called
// more often, so this file refuses the places where that can happen.

const hintWritingCall = "Call it in the outermost select list, or in a WITH query that selects " +
	"exactly the rows for which it is to be called."

func (b *binder) refuseWritingCall(at int, place string) error {
	return b.unsupported(at, "calling a function that may write "+place+" is", hintWritingCall)
}

// mayCallRoutines is a fast path for the checks in this file, which must not charge older versions.
func (b *binder) mayCallRoutines() bool {
	return b.hasVolatile && b.rules.Supports(feature.Routines) && (b.catalog.HasFunctions() ||
		b.routine != nil && b.rules.Supports(feature.SettingsInRoutines))
}

// callsWriter reports whether e calls a volatile routine that may write or change a setting.
func (b *binder) callsWriter(e expr.Expr) (found bool) {
	if b.inPolicy && b.rules.Supports(feature.RoutinesInPolicies) {
		return false
	}
	hasEffect := func(_ uint32, r *catalog.Routine) bool {
		return r != nil && (r.Writes ||
			b.rules.Supports(feature.SettingsInRoutines) && slices.Contains(r.Names, setConfig))
	}
	expr.Walk(e, func(e expr.Expr) bool {
		if id := expr.RoutineOf(e); id != 0 && !found {
			f := b.catalog.FunctionByID(id)
			found = id == SetConfigRoutine || f != nil && b.routineOf(f).Volatility == "volatile" &&
				b.reaches([]uint32{id}, nil, hasEffect)
		}
		return !found
	})
	return found
}

// writingCalls selects the calls that writes looks for.
type writingCalls struct {
	perRow   bool // only those that are made for each of several rows
	skipWith bool // none in WITH queries, into which PostgreSQL moves no conditions either
}

// noteWith records the plan of a WITH query for skipWith. Its volatile calls are all below
// plan.Once nodes.
func (b *binder) noteWith(n plan.Node) {
	if !b.mayCallRoutines() {
		return
	}
	if b.PayPlan(n); b.withOnces == nil {
		b.withOnces = map[int]bool{}
	}
	plan.Walk(n, func(n plan.Node) {
		if once, ok := n.(*plan.Once); ok {
			b.withOnces[once.Number] = true
		}
	})
}

// writes reports whether a plan calls a routine that may write.
func (b *binder) writes(n plan.Node, which writingCalls) bool {
	if !b.mayCallRoutines() {
		return false
	}
	b.PayPlan(n)
	var visit func(plan.Node) bool
	visit = func(n plan.Node) bool {
		if once, ok := n.(*plan.Once); ok && which.skipWith && b.withOnces[once.Number] {
			return false
		}
		inputs := n.Children()
		single := len(inputs) == 0 || len(inputs) == 1 && atMostOne(inputs[0])
		return !(which.perRow && single) && slices.ContainsFunc(n.Scalars(), b.callsWriter) ||
			slices.ContainsFunc(inputs, visit)
	}
	return visit(n)
}

// filterBeforeWrites applies the conditions over a join tree before a LATERAL item that writes is
// added to it. It returns the conditions that are left.
func (t *joining) filterBeforeWrites(it fromItem, conds []expr.Expr) ([]expr.Expr, error) {
	b := t.b
	if !b.writes(it.node, writingCalls{skipWith: true}) ||
		len(b.outerColumns(t.space, it.node)) == 0 {
		return conds, nil
	}
	var before, after []expr.Expr
	pos := it.positions(t.space.width)
	for _, c := range conds {
		b.PayExpr(c)
		switch cols := expr.Columns(c); {
		case slices.ContainsFunc(cols, func(i int) bool { return pos[i] >= 0 }):
			after = append(after, c)
		case b.hasSubquery(c) || slices.ContainsFunc(cols, func(i int) bool { return t.pos[i] < 0 }):
			return nil, b.refuseWritingCall(it.at, "before a join or a subquery filters its rows")
		default:
			before = append(before, expr.Remap(c, func(i int) int { return t.pos[i] }))
		}
	}
	l := t.linker()
	err := l.filter(before)
	t.item.node = l.node
	return after, err
}

// checkWritingItems refuses conditions on the items of a FROM list that write for each of their own
// rows, and joins in which PostgreSQL need not run such an item.
func (b *binder) checkWritingItems(f *fromList) error {
	for _, it := range f.items {
		if len(f.conds) > 0 && b.writes(it.node, writingCalls{perRow: true, skipWith: true}) {
			return b.refuseWritingCall(it.at, "for rows that an outer condition filters")
		}
		if len(f.items) > 1 {
			if err := b.checkWritingSide(f, it); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkWritingSide refuses an item of a join that writes, unless it is LATERAL.
func (b *binder) checkWritingSide(f *fromList, it fromItem) error {
	if !b.rules.Has(legacy.SurplusWritingCalls) && b.writes(it.node, writingCalls{skipWith: true}) &&
		len(b.outerColumns(f.space, it.node)) == 0 {
		return b.refuseWritingCall(it.at, "in a join whose other side may have no rows")
	}
	return nil
}

// checkWritingView refuses the expanded plan n of a plain view unless all calls that write are for
// the rows of its result. The other checks could not decide this when the view was defined: the
// views that it reads were mere scans then, and those and its functions can be replaced.
func (b *binder) checkWritingView(n plan.Node, at int) error {
	for b.mayCallRoutines() && len(n.Children()) > 0 {
		switch s := n.(type) {
		case *plan.Project, *plan.Once, *plan.Flatten:
			n = n.Children()[0]
			continue
		case *plan.Sort:
			if s.Limit < 0 && s.Offset == 0 {
				n = s.Input
				continue
			}
		}
		if b.writes(n, writingCalls{}) {
			return b.refuseWritingCall(at, "below a condition, join, group or limit of a view")
		}
		break
	}
	return nil
}

// checkWritingLimit refuses a LIMIT above calls that write. The outputs of o are computed after it,
// whereas PostgreSQL also computes those of the rows that OFFSET skips.
func (b *binder) checkWritingLimit(o *ordering) error {
	if o.sort.Offset > 0 && b.mayCallRoutines() &&
		slices.ContainsFunc(o.outs, func(s scalar) bool { return b.callsWriter(s.expr) }) {
		return b.refuseWritingCall(0, "in a select list with OFFSET")
	}
	_, union := o.in.(*plan.UnionAll)
	if o.hasLimit() && b.writes(o.in, writingCalls{perRow: !union}) {
		return b.refuseWritingCall(0, "for rows that LIMIT may discard")
	}
	return nil
}

// checkWritingSubqueries refuses a subquery of e that writes, if its result may not be needed.
// conditional is set if that of e may not be.
func (l *linker) checkWritingSubqueries(e expr.Expr, conditional bool) error {
	b := l.b
	if !b.mayCallRoutines() {
		return nil
	}
	lazy := false
	switch e := e.(type) {
	case *expr.Case, *expr.Coalesce, *expr.And, *expr.Or:
		lazy = true
	case expr.Outer:
		o := b.outerRefs[e.ID]
		if o.sub == nil || !b.writes(o.sub.node, writingCalls{}) {
			return nil
		}
		n, certain := o.sub.node, isOneRow(cmp.Or(l.base, l.node))
		if conditional || o.sub.exists && b.writes(n, writingCalls{perRow: true}) ||
			!certain && !l.reads(n) && b.writes(n, writingCalls{skipWith: true}) {
			return b.refuseWritingCall(o.at, "in a subquery whose result may not be needed")
		}
	}
	for i, operand := range expr.Children(e) {
		if err := l.checkWritingSubqueries(operand, conditional || lazy && i > 0); err != nil {
			return err
		}
	}
	return nil
}

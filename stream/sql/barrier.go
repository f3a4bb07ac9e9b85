package sql

import (
	"bytes"

	"weir/protocol"
	"weir/protocol/legacy"
	"weir/stream/barrier"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql/rewrite"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// withRewriter calls bindWith with the rewriter of plans, which observes the Barrier of the
// options.
func withRewriter(
	cat *catalog.Catalog, opts Options, bindWith func(func(plan.Node) plan.Node) (*Info, error),
) error {
	if opts.Barrier == nil {
		_, err := bindWith(rewrite.Counting(opts.Calls, opts.Meter, opts.Rules))
		return err
	}
	p := &guardingPlanner{
		Barrier: opts.Barrier, cat: cat, rules: opts.Rules,
		rewrite: rewrite.Counting(opts.Calls, opts.Meter, opts.Rules),
	}
	rewriter := p.guarded
	if p.Frozen {
		p.second, rewriter = opts, p.checked
		if opts.Rules.Has(legacy.BlocksExposeHiddenRows) { // a session must charge what a block does
			p.second = metered(Options{Meter: cost.New(2 * cost.MaxWork)})
		}
	}
	info, err := bindWith(rewriter)
	switch {
	case err != nil:
		return err
	case p.unsafe:
		return &Error{
			SQLState: "42501",
			Message:  "validators would evaluate a condition that can fail for rows that are hidden",
			Hint:     statement.HintBarrier,
		}
	}
	info.Unguarded = p.unguarded
	return nil
}

// guardingPlanner rewrites the plans of one statement.
type guardingPlanner struct {
	*Barrier
	cat     *catalog.Catalog
	rewrite func(plan.Node) plan.Node
	rules   protocol.Rules
	second  Options // has the meters of the second rewriting in checked

	unguarded bool // see Info.Unguarded
	unsafe    bool // checked has found a call that crosses the barrier
}

// guarded rewrites a plan so that only leakproof calls cross the barrier.
func (p *guardingPlanner) guarded(n plan.Node) plan.Node {
	var readable []plan.Reading
	n = barrier.Guard(n, func(s *plan.Scan) bool {
		hidden := s.Policies != "" || p.hiddenByView(s)
		if !hidden && len(s.Through) > 0 {
			readable = append(readable, plan.Reading{Relation: s.Relation})
		}
		return hidden
	}, barrier.Leaky)
	out := p.rewrite(n)
	inView := func(s *plan.Scan) bool { return len(s.Through) > 0 }
	if len(readable) > 0 && barrier.Guard(n, inView, barrier.Leaky) != n {
		p.unguarded = true // a changefeed outlives a REVOKE, so it must notice that it needs a barrier
		plan.KeepReadings(readable, out)
	}
	return out
}

// checked rewrites a plan as validators do. That plan is safe if it is the same as when the calls
// that can fail are known to.
func (p *guardingPlanner) checked(n plan.Node) plan.Node {
	out, closed := p.rewrite(n), closedScans(n, p.cat)
	guarded := barrier.Guard(n, func(s *plan.Scan) bool {
		return s.Policies != "" && !closed[s] || p.hiddenByView(s)
	}, barrier.MayFail)
	if guarded != n {
		safe := rewrite.Counting(p.second.Calls, p.second.Meter, p.rules)(guarded)
		p.unsafe = p.unsafe || !bytes.Equal(plan.Encode(safe), plan.Encode(out))
	}
	return out
}

// hiddenByView reports whether a plain view may hide rows of a scan from the reader.
func (p *guardingPlanner) hiddenByView(s *plan.Scan) bool {
	for _, v := range s.Through {
		if v.Policies != "" {
			return true
		}
	}
	return len(s.Through) > 0 && p.Hides(s.Relation)
}

// closedScans returns the scans whose policy is never NULL. Other conditions follow a policy in one
// conjunction, which stops at false but goes on after NULL.
func closedScans(n plan.Node, cat *catalog.Catalog) map[*plan.Scan]bool {
	out := map[*plan.Scan]bool{}
	plan.Walk(n, func(n plan.Node) {
		f, ok := n.(*plan.Filter)
		if !ok {
			return
		}
		s, ok := f.Input.(*plan.Scan)
		if !ok || s.Policies == "" {
			return
		}
		def := cat.ByID(s.Relation)
		out[s] = def != nil && def.Kind == catalog.Table &&
			!mayBeNull(f.Pred, func(i int) bool {
				return s.Columns[i] >= len(def.Columns) || !def.Columns[s.Columns[i]].NotNull
			})
	})
	return out
}

// mayBeNull is false for comparisons of constants and of columns that cannot be NULL, and for
// conjunctions and disjunctions of such.
func mayBeNull(e expr.Expr, nullable func(column int) bool) (may bool) {
	expr.Walk(e, func(e expr.Expr) bool {
		switch e := e.(type) {
		case *expr.And, *expr.Or:
		case expr.Column:
			may = may || nullable(e.Index)
		case expr.Const:
			may = may || e.D.IsNull()
		case *expr.Call:
			may = may || !barrier.Leakproof(e) || len(e.Args) == 0 ||
				e.Args[len(e.Args)-1].Type().Kind == value.Array // its elements may be NULL
		default:
			may = true
		}
		return !may
	})
	return may
}

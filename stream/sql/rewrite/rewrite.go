package rewrite

import (
	"bytes"
	"slices"

	"weir/internal/invariant"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/stream/cost"
	"weir/stream/fn"
	"weir/stream/plan"
)

// MaxPasses bounds how often the rules are applied one after another; they settle in two or
// three passes.
const MaxPasses = 8

// What applying all rules once costs: see package cost.
const (
	passTicks  = 4 * cost.Unit
	passPasses = 8 // passes over the plan
)

// Rule is one named rewriting of a whole plan. It keeps the schema of the root.
type Rule struct {
	Name  string
	Apply func(plan.Node) plan.Node
}

// Rules returns every rule, in the order of a pass.
func Rules() []Rule { return rewriter{}.rules() }

// rewriter has what the rules are charged to. Each application of a rule pays for a linear pass
// over the plan; a rule that does more at a node pays for that itself.
type rewriter struct {
	*cost.Meter
	calls *fn.Meter // of constants that are evaluated; nil: nobody counts
	// localDays lets an interval of days in a time zone bound a join.
	localDays bool
}

func (r rewriter) rules() []Rule {
	return []Rule{
		{"fold_constants", everywhere(r.foldConstants)},
		{"merge_projects", everywhere(r.mergeProjects)},
		{"outer_to_inner", everywhere(r.outerToInner)},
		{"push_filters", everywhere(r.pushFilters)},
		{"join_conditions", everywhere(r.joinConditions)},
		{"band_joins", everywhere(r.bandJoins)},
		{"top_n", everywhere(topN)},
		{"top1_on_max", everywhere(r.top1OnMax)},
		{"shared_panes", everywhere(r.sharedPanes)},
		{"bare_aggregates", everywhere(bareAggregates)},
		{"prune_columns", r.pruneColumns},
		{"remove_noops", removeNoops},
	}
}

// Apply rewrites a plan until nothing changes, in at most MaxPasses passes. Equal parts that can
// fail stay equal.
func Apply(n plan.Node) plan.Node { return rewriter{}.apply(n) }

// Counting is Apply within a budget, with a meter of the calls that it makes; either may be nil.
func Counting(calls *fn.Meter, meter *cost.Meter, rules protocol.Rules) func(plan.Node) plan.Node {
	return rewriter{meter, calls, rules.Supports(feature.LocalDayBands)}.apply
}

func (r rewriter) apply(n plan.Node) plan.Node {
	if _, ok := n.(*plan.Values); ok {
		return n // rows of an INSERT, perhaps thousands: no rule has anything to say
	}
	rules := r.rules()
	settle := func(n plan.Node) plan.Node { return r.settle(n, rules) }
	before := n.Schema()
	n = postponeBlobs(n)
	for range MaxPasses { // a part that lost what fails in it is shared no longer
		r.Times(4, func() { r.PayPlan(n) })
		r.PayDerive(n)
		s := &sharing{Meter: r.Meter}
		last := n
		if n = s.apply(n, settle); !s.several {
			break
		}
		r.Times(2, func() { r.PayPlan(n) })
		if bytes.Equal(plan.Encode(last), plan.Encode(n)) {
			break
		}
	}
	invariant.Check(slices.Equal(before, n.Schema()), "rewriting changed the columns of a plan")
	return n
}

// settle applies all rules until nothing changes.
func (r rewriter) settle(n plan.Node, rules []Rule) plan.Node {
	last := plan.Encode(n)
	for range MaxPasses {
		r.Pay(passTicks)
		r.Times(passPasses, func() { r.PayPlan(n) })
		for _, rule := range rules {
			if next := rule.Apply(n); next != n { // it may have grown
				n = next
				r.PayPlan(n)
			}
		}
		next := plan.Encode(n)
		if bytes.Equal(next, last) {
			break
		}
		last = next
	}
	return n
}

// everywhere applies a rule for one node to every node, children first.
func everywhere(rule func(plan.Node) plan.Node) func(plan.Node) plan.Node {
	var visit func(plan.Node) plan.Node
	visit = func(n plan.Node) plan.Node {
		old := n.Children()
		kids := make([]plan.Node, len(old))
		changed := false
		for i, c := range old {
			kids[i] = visit(c)
			changed = changed || kids[i] != c
		}
		if changed {
			n = n.With(kids)
		}
		return rule(n)
	}
	return visit
}

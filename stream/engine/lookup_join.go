package engine

import (
	"slices"

	"weir/stream/access"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/plan"
)

// The rules by which a join looks up rows by key. In a block they are part of the protocol.
const (
	// MaxLookupKeys is the number of rows that the small side of a join may read, and may produce.
	MaxLookupKeys = 4096
	// The other side must have more than minLookupRows rows, and rowsPerLookup for each row that the
	// small side reads.
	minLookupRows = 64
	rowsPerLookup = 16
	// maxLookupSteps bounds how often the small side of a join is sought in one query.
	maxLookupSteps = 16
)

// lookUpJoins returns an equivalent plan in which the joins with a small side name the keys that
// they need of the other. It is for the queries of transactions, which read all their inputs before
// they join them. Over a snapshot, the vectorized executor uses Source.Lookup instead.
func (e *Engine) lookUpJoins(p plan.Node, env Env) plan.Node {
	rules, ok := env.Indexes.(PathRules)
	if !ok || !rules.ExtendedPaths() || env.joined ||
		slices.ContainsFunc(plan.Inputs(p), func(id uint32) bool { return e.rels[id] == nil }) {
		return p
	}
	env.joined = true
	all := Accesses(p, env.Indexes, env.Budget)
	done := map[int]bool{} // accesses whose keys are known
	small := map[plan.Node]int{}
	for range maxLookupSteps {
		next := e.lookUpJoin(p, all, &env, done, small)
		if next == nil {
			break
		}
		p, all = next, Accesses(next, env.Indexes, env.Budget)
	}
	return p
}

// lookUpJoin evaluates the small side of one join, and returns a plan that restricts a scan on the
// other side to its keys, as an index nested-loop join would. It returns nil if there is no such
// join. small remembers the results of rowsRead.
func (e *Engine) lookUpJoin(
	p plan.Node, all []access.Access, env *Env, done map[int]bool, small map[plan.Node]int,
) plan.Node {
	for _, probe := range access.ExtendedProbes(p) {
		a := all[probe.Access]
		indexes := env.Indexes.Indexes(a.Scan.Relation)
		if !env.Budget.Charge(int64(1+len(indexes)), 0) {
			return nil
		}
		if done[probe.Access] || probe.Constant() || !a.NarrowedBy(probe.Columns, indexes) {
			continue
		}
		read, known := small[probe.By]
		if !known {
			read = e.rowsRead(probe.By, env)
			small[probe.By] = read
		}
		enough := minLookupRows + rowsPerLookup*read
		if read > MaxLookupKeys ||
			e.countEntries(pathsThrough([]access.Access{a}, env.Indexes), env, enough) <= enough {
			continue
		}
		if !payPlan(env, p, lookupPasses) || !payPatterns(env, probe.By) {
			return nil
		}
		sub := *env
		sub.MaxRows, sub.Vectorized, sub.profile = MaxLookupKeys, nil, nil
		keys, err := e.Query(probe.Values(), sub)
		if small[probe.By] = MaxLookupKeys + 1; err != nil || keys.Fault != nil {
			continue // the query itself reports what is more than too many rows
		}
		if next := probe.Restrict(p, keys.Rows); depth(next) <= plan.MaxDepth {
			done[probe.Access], small[probe.By] = true, read
			return next
		}
	}
	return nil
}

// lookupPasses is what compiling the small side and analysing the plan again cost, in passes over
// it.
const lookupPasses = 4

// payPlan charges passes over a plan, and reports whether the budget sufficed.
func payPlan(env *Env, p plan.Node, passes int64) bool {
	return !env.Budget.Meters() || env.Budget.Charge(passes*planSize(p), 0)
}

// planSize counts the nodes of a plan and of its expressions.
func planSize(p plan.Node) (size int64) {
	plan.Walk(p, func(n plan.Node) {
		size++
		for _, e := range n.Scalars() {
			expr.Walk(e, func(expr.Expr) bool { size++; return true })
		}
	})
	return size
}

// payPatterns charges for compiling the constant patterns of a plan again, and reports whether the
// budget sufficed.
func payPatterns(env *Env, p plan.Node) bool {
	work := int64(0)
	plan.Walk(p, func(n plan.Node) {
		for _, e := range n.Scalars() {
			work += cost.PatternWork(e)
		}
	})
	return env.Budget.Charge(work, 0)
}

func depth(n plan.Node) (d int) {
	for _, c := range n.Children() {
		d = max(d, depth(c))
	}
	return d + 1
}

// rowsRead returns how many entries a plan reads. It is more than MaxLookupKeys if these are too
// many, or if the plan cannot be evaluated beforehand.
func (e *Engine) rowsRead(p plan.Node, env *Env) int {
	if !payPlan(env, p, 1) || len(access.Spans(p)) > 0 || plan.Draws(p) {
		return MaxLookupKeys + 1
	}
	paths := pathsThrough(Accesses(p, env.Indexes, env.Budget), env.Indexes)
	return e.countEntries(slices.DeleteFunc(paths, access.Path.First), env, MaxLookupKeys)
}

// countEntries counts the entries in the ranges of paths, and stops after more than most.
func (e *Engine) countEntries(paths []access.Path, env *Env, most int) (n int) {
	for _, p := range paths {
		r := e.rels[p.Relation]
		if n <= most {
			env.reader(p).Scan(p.Lo, p.Hi, func(_, entry []byte) bool {
				n++
				return r.payEntry(env.Budget, entry) && n <= most
			})
		}
	}
	return n
}

package execute

import (
	"math"
	"slices"

	"weir/app/ddl"
	"weir/app/joint"
	"weir/app/table"
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/fn"
	"weir/stream/sql"
)

// Dozens of rules let a dependent refuse a change, or make it expensive. Instead of knowing them, a
// script repeats such a statement without the dependents that others have on its joint objects, and
// then spares each one that the statement turns out to tolerate. It pays only what the statement
// costs without them. The rest is its overhead.

const (
	// MaxSpared is the number of single evictions that one statement tries to do without. It also
	// tries that for all those of each party, so that none can use up the attempts of the innocent.
	MaxSpared = 16
	// MaxOverhead is the overhead, in multiples of block_work, beyond which a script stops sparing
	// single dependents, expensive ones, and those of a party that has more than MaxCrowd. It is also
	// what the transactions of an organisation can begin to use in one block.
	MaxOverhead = 4
	// MaxCrowd is the number of a party's dependents that a script can always afford to spare.
	MaxCrowd = 256
	// cheapShare is the part of block_work, as a divisor, that a statement pays without asking why.
	cheapShare = 64
)

// eviction is one thing that can be done to a dependent.
type eviction struct {
	id    uint32
	party string
	drops bool // or else it detaches
}

// executeEvicting is execute, but removes the dependents that keep DDL from succeeding.
func (r *scriptRun) executeEvicting(raw *sql.Raw) *tx.Reject {
	if !joint.MayRedefine(raw.Text) {
		return r.execute(raw)
	}
	return r.evicting(r.s.Catalog(), func() *tx.Reject { return r.execute(raw) })
}

// finish makes the checks at the end of a script, which began with the catalog before.
func (r *scriptRun) finish(before *catalog.Catalog) *tx.Reject {
	if rej := r.settleHandovers(before); rej != nil {
		return rej
	}
	if r.s.Catalog() == before {
		return r.checkEnd(r.t, r.effects, r.defs)
	}
	return r.evicting(before, func() *tx.Reject { return r.checkEnd(r.t, r.effects, r.defs) })
}

// define executes DDL that is no part of the script's text. weir_definitions gets the comment.
func (r *scriptRun) define(stmt sql.Statement, comment string) *tx.Reject {
	e, rej := r.checkBound(r.t, &weirv1.Statement{Sql: comment}, stmt, r.defs)
	if rej == nil {
		r.effects = append(r.effects, e)
	}
	return rej
}

// checkpoint returns a function that rolls the script back to now.
func (r *scriptRun) checkpoint() (rollback func()) {
	mark, defs, n := r.s.Mark(), r.defs.Copy(), len(r.effects)
	last := slices.Clone(r.effects[max(n-1, 0):]) // checkEnd replaces it
	return func() {
		r.s.Undo(mark)
		*r.defs, r.effects = defs.Copy(), append(r.effects[:n-len(last)], last...)
	}
}

// attempt is the outcome of one execution of a statement.
type attempt struct {
	rej         *tx.Reject
	work, bytes int64
	exhausted   bool // work is more than it had
}

func (a attempt) cost() int64 { return max(a.work, a.bytes/batch.UnitBytes) }

// within calls do with another budget, and returns what that has used.
func (r *scriptRun) within(budget batch.Budget, do func() *tx.Reject) (a attempt) {
	outer := *r.s.Budget
	defer func() {
		left := *r.s.Budget
		*r.s.Budget = outer
		if p := recover(); p != nil && p != (batch.Exhausted{}) {
			panic(p)
		}
		if a.work, a.bytes = budget.Left-left.Left, budget.Bytes-left.Bytes; left.Spent {
			a.rej, a.work, a.exhausted = table.BudgetExceeded(), budget.Left+1, true
		}
	}()
	*r.s.Budget = budget
	return attempt{rej: do()}
}

// asOverhead calls do without a limit on its work, which the quotas of the catalog must bound.
func (r *scriptRun) asOverhead(do func() *tx.Reject) *tx.Reject {
	a := r.within(*(&batch.Budget{Left: math.MaxInt64 / batch.UnitBytes}).Meter(), do)
	r.addOverhead(a.cost())
	return a.rej
}

// addOverhead counts work for the block, which then starts no other expensive scripts.
func (r *scriptRun) addOverhead(work int64) {
	r.overhead, r.overheads[r.signer] = r.overhead+work, r.overheads[r.signer]+work
	r.txWork, r.budgeted = r.txWork+uint64(work), r.budgeted+uint64(work)
	if r.signer == "" {
		r.proposalWork += work
	}
}

func (r *scriptRun) exceeds(overhead int64) bool {
	return overhead > MaxOverhead*int64(r.x.Params.BlockWork)
}

// checkOverhead keeps an organisation from delaying a block with many trials.
func (r *scriptRun) checkOverhead() *tx.Reject {
	if r.signer == "" || !r.exceeds(r.overheads[r.signer]) {
		return nil
	}
	rej := tx.RejectSQL("53400", "the organisation's scripts have used up their work in this block")
	rej.Hint = "Try again."
	return rej
}

// evictor searches for the evictions that one statement needs.
type evictor struct {
	*scriptRun
	do       func() *tx.Reject
	calls    fn.Meter         // each attempt begins with these
	cat      *catalog.Catalog // the one to which rollback returns
	rollback func()
	graph    *joint.Graph
	list     []eviction // see consider
	causes   []uint32
}

// evicting calls do. If that fails or is expensive, it calls it again after as few evictions as it
// finds. These concern only dependents of the joint objects that have changed since a catalog.
func (r *scriptRun) evicting(since *catalog.Catalog, do func() *tx.Reject) *tx.Reject {
	if r.x.Rules.Has(legacy.DependentsStopScripts) {
		return do()
	}
	e := &evictor{
		scriptRun: r, do: do, calls: *r.s.Calls, cat: r.s.Catalog(), rollback: r.checkpoint(),
	}
	a := r.within(*r.s.Budget, do)
	if a.rej != nil || a.cost() > int64(r.x.Params.BlockWork/cheapShare) {
		a = e.search(since, a)
	}
	r.s.Budget.Charge(a.work, a.bytes)
	r.s.PayCalls()
	return a.rej
}

// search follows the first attempt, and returns the outcome with what the script pays for it.
func (e *evictor) search(since *catalog.Catalog, first attempt) attempt {
	if first.rej != nil {
		e.rollback()
		if e.consider(e.cat.Changed(catalog.New())); len(e.list) == 0 {
			return first
		}
		if e.exceeds(e.overhead) && e.evictCrowds() {
			e.consider(e.cat.Changed(catalog.New()))
		}
		if first.exhausted {
			first = e.try(nil)
		}
	}
	if first.rej != nil {
		if again := e.try(e.list); again.rej != nil {
			if e.rollback(); again.exhausted || again.rej.Needs != "" && first.rej.Needs == "" {
				return again
			}
			return first
		}
	}
	if e.consider(e.s.Catalog().Changed(since)); len(e.list) == 0 && first.rej == nil {
		return first
	}
	e.addOverhead(first.cost())
	least := e.try(e.list)
	tolerable := func(a attempt) bool {
		return a.rej == nil && (a.cost() <= 2*least.cost() || !e.exceeds(e.overhead))
	}
	switch {
	case least.rej != nil:
		return e.try(nil)
	case tolerable(first):
		least.rej = e.try(nil).rej
	default:
		least.rej = e.try(e.fewest(func(list []eviction) bool { return tolerable(e.try(list)) })).rej
	}
	return least
}

// try executes the statement after some evictions, in the place of the last attempt. It has the
// work of a block, or else a voter could have more evicted by declaring little.
func (e *evictor) try(list []eviction) attempt {
	if rej := e.evict(list); rej != nil {
		return attempt{rej: rej}
	}
	budget := (&batch.Budget{Left: int64(e.x.Params.BlockWork), Abort: true}).Meter()
	*e.s.Calls = e.calls
	e.s.Calls.Left = max(e.calls.Left, budget.Left)
	a := e.within(*budget, e.do)
	e.addOverhead(a.cost())
	return a
}

func (e *evictor) evict(list []eviction) *tx.Reject {
	if e.rollback(); len(list) == 0 {
		return nil
	}
	return e.asOverhead(func() *tx.Reject {
		s := &ddl.Eviction{Causes: e.causes}
		for _, one := range list {
			if one.drops {
				s.Dropped = append(s.Dropped, one.id)
			} else {
				s.Detached = append(s.Detached, one.id)
			}
		}
		s.Dropped = append(s.Dropped, e.graph.Dependents(s.Dropped)...)
		slices.Sort(s.Dropped)
		return e.define(s, "-- evicted by a script")
	})
}

// evictCrowds removes for good the dependents of each party that has more than MaxCrowd, so that
// later attempts are cheap. It reports whether there are any.
func (e *evictor) evictCrowds() bool {
	dependents, seen := map[string]int{}, map[uint32]bool{}
	for _, one := range e.list {
		if !seen[one.id] {
			seen[one.id], dependents[one.party] = true, dependents[one.party]+1
		}
	}
	crowds := slices.DeleteFunc(slices.Clone(e.list), func(one eviction) bool {
		return dependents[one.party] <= MaxCrowd
	})
	if len(crowds) == 0 || e.evict(crowds) != nil {
		return false
	}
	e.cat, e.rollback, e.graph = e.s.Catalog(), e.checkpoint(), nil
	return true
}

// consider sets list to all that can be done to the dependents of those of the given objects that
// the script's collectives own. Drops come first. causes gets those objects and their dependents.
func (e *evictor) consider(ids []uint32) {
	e.asOverhead(func() *tx.Reject {
		c := e.s.Members().Joint()
		if e.graph == nil {
			e.graph = c.Graph(e.cat)
		}
		e.list, e.causes = nil, slices.DeleteFunc(ids, func(id uint32) bool {
			o := e.cat.Object(id)
			return !slices.Contains(e.s.Member.Parties, o.Owner()) || !c.Agreed(o)
		})
		if len(e.causes) == 0 {
			return nil
		}
		holders, detachments := e.graph.Holders(), []eviction(nil)
		for _, id := range e.graph.Dependents(e.causes) {
			o := e.cat.Object(id)
			if !o.Data() {
				e.causes = append(e.causes, id)
			}
			if c.Agreed(o) {
				continue
			}
			party := c.Party(o.Owner())
			if !o.Data() && !holders[id].Exists() {
				e.list = append(e.list, eviction{id, party, true})
			}
			if o.Data() && !c.PoliciesPinned(o) || o.Relation != nil && o.Relation.Kind == catalog.View {
				detachments = append(detachments, eviction{id, party, false})
			}
		}
		slices.Sort(e.causes)
		e.list = append(e.list, detachments...)
		return nil
	})
}

// fewest returns a part of the evictions that suffices, as all of them do.
func (e *evictor) fewest(suffices func([]eviction) bool) []eviction {
	list := e.list
	spare := func(spared func(eviction) bool) {
		rest := slices.DeleteFunc(slices.Clone(list), spared)
		if len(rest) < len(list) && suffices(rest) {
			list = rest
		}
	}
	var parties []string
	for _, one := range list {
		parties = append(parties, one.party)
	}
	parties = slices.Compact(slices.Sorted(slices.Values(parties)))
	spare(func(one eviction) bool { return one.drops })
	for _, party := range parties {
		spare(func(one eviction) bool { return one.party == party && one.drops })
		spare(func(one eviction) bool { return one.party == party && !one.drops })
	}
	for _, single := range list[:min(len(list), MaxSpared)] {
		if !e.exceeds(e.overhead) {
			spare(func(one eviction) bool { return one == single })
		}
	}
	return list
}

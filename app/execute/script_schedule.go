package execute

import (
	"slices"

	"weir/app/joint"
	"weir/app/members"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/sql"
	"weir/stream/value"
)

// runDueScripts executes the scripts whose time has come, in order. Each can use all of block_work,
// so the rest wait for the next block once an eighth of that is gone.
func (b *blockExecutor) runDueScripts() {
	for b.proposalWork < int64(b.x.Params.BlockWork/8) {
		var sc *members.Script
		if b.changeMembers(func(s *members.State) { sc = s.NextDue() }); sc == nil {
			return
		}
		var run members.Attempt
		run.Rejection = b.runProposal(int64(b.x.Params.BlockWork), func(t *tx.Tx) (effect, *tx.Reject) {
			r := b.newScriptRun(t, sc)
			effects, rej := r.runApproved()
			run.Next, run.MayWait = r.next, rej != nil && r.mayWait(rej)
			return scriptEffect{b, effects}, rej
		})
		b.changeMembers(func(s *members.State) { s.RecordAttempt(sc, run) })
	}
}

// waitStates are the SQLSTATEs of what time or a correction can remove: a view or period that is
// not ready, a stale link, and failed rows.
var waitStates = []string{"55000", "57P03", "22000"}

// mayWait reports whether a scheduled script that a statement has failed is worth another attempt.
// A lapse has 55000 too, but belongs to no statement.
func (r *scriptRun) mayWait(rej *tx.Reject) bool {
	return r.x.Rules.Supports(feature.RecurringScripts) && r.sc.At != 0 && r.step != 0 &&
		!r.unbound && slices.Contains(waitStates, rej.SQLState)
}

// repeatEvery executes repeat_every(interval), which makes the script a recurring one. Its now() is
// the time for which the run is scheduled, so that a late run computes what a punctual one would.
func (r *scriptRun) repeatEvery(c *sql.Call, settings value.Settings) *tx.Reject {
	args, rej := r.s.Members().Arguments(c)
	if r.s.PayCalls(); rej != nil {
		return rej
	}
	if r.next != 0 || len(r.effects) > 0 || r.sc.At == 0 && r.sc.ID != 0 {
		rej := tx.RejectSQL("42601", "repeat_every must begin a script that has a time")
		rej.Hint = "Only SET can precede it. Propose the script with at => the time of its first run."
		return rej
	}
	if c.Functions || args[0].IsNull() {
		return tx.RejectSQL("22023",
			"the argument of repeat_every cannot be NULL, or call user-defined functions")
	}
	if r.sc.At != 0 { // a preview may have no time
		r.s.Began, r.s.Scheduled = r.sc.Due, true
	}
	r.next, rej = r.sc.Following(args[0].V, settings)
	r.sc.Recurs = true
	return rej
}

// checkRecurringKind keeps a recurring script from changing definitions and privileges.
func (r *scriptRun) checkRecurringKind(stmt sql.Statement) *tx.Reject {
	switch stmt.(type) {
	case *sql.Select, *sql.Insert, *sql.Update, *sql.Delete, *sql.Merge: // CALL and DO are queries
	default:
		if r.next != 0 {
			return tx.RejectSQL("0A000", "this "+stmt.Tag()+" cannot be part of a recurring script")
		}
	}
	return nil
}

// checkRecurring confines a run of a recurring script like a joint routine. Such a script does not
// lapse, so nothing that one party can redefine may have a part in it.
func (r *scriptRun) checkRecurring() *tx.Reject {
	c, cat := r.s.Members().Joint(), r.s.Catalog()
	if !slices.Equal(r.sc.Parties, []string{r.sc.Role}) || r.sc.Role == c.Network {
		return tx.RejectSQL("0A000", "a recurring script must be for a joint role, and no other party")
	}
	for _, id := range r.named {
		o := cat.Object(id)
		if o.Derived() {
			o = cat.Object(o.Relation.Of)
		}
		if o.Exists() && !(o.Relation != nil && o.Relation.System()) && !c.Pins(r.sc.Role, o.ID()) {
			rej := tx.RejectSQL("42P17", txt.Sprintf("a recurring script cannot use %s, which is not part "+
				"of the rules of %q", joint.Describe(cat, o), r.sc.Role))
			rej.Hint = "Use it in a view or procedure of the joint role first."
			return rej
		}
	}
	return nil
}

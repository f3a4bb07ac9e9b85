package execute

import (
	"fmt"
	"maps"

	"weir/app/joint"
	"weir/app/members"
	"weir/app/tx"
	"weir/app/writeset"
	"weir/ledger"
	"weir/protocol/legacy"
)

// Plan implements members.Executor. The trial has the privileges of parties that have approved
// nothing, so it finds the relations empty that the proposer cannot read.
func (x *voteExecutor) Plan(sc *members.Script) (joint.Dependencies, *tx.Reject) {
	if !x.alone {
		return nil, notAlone()
	}
	s := x.b.s
	if s.X.Rules.Has(legacy.TrialRevealsRows) {
		return x.legacyPlan(sc)
	}
	hidden, work := s.HiddenFromRole(nil)
	s.Budget.Take(work)
	s.ChargeCatalog(1)
	defer s.UseScreen(&writeset.Screen{Hidden: hidden})()
	defer s.Undo(s.Mark())
	r := x.b.newScriptRun(x.t, sc)
	r.planning = true
	return r.run()
}

// excuses reports whether the trial of a script goes on after a failure, because that may be due
// to the rows that it lacks. The deciding vote will tell.
func (r *scriptRun) excuses(rej *tx.Reject) bool {
	return (r.incomplete() || r.planning && r.mayWait(rej)) && !r.unbound && rej.Needs == "" &&
		!r.s.Budget.Gone()
}

// incomplete reports whether a trial has lacked rows that the script will find when it runs.
func (r *scriptRun) incomplete() bool { return r.s.ReachedHidden() || r.skipped }

// runConcealing runs an approved script for the voter who has decided it.
func (x *voteExecutor) runConcealing(sc *members.Script) ([]effect, *tx.Reject) {
	s := x.b.s
	hidden, work := s.HiddenFromRole(nil)
	if !s.X.Rules.Has(legacy.TrialRevealsRows) {
		s.Budget.Take(work)
	}
	screen := &writeset.Screen{Opened: map[ledger.Unit]bool{}}
	defer s.UseScreen(screen)()
	r := x.b.newScriptRun(x.t, sc)
	effects, rej := r.runApproved()
	if rej != nil && r.mayWait(rej) { // its time has not come
		return nil, nil
	}
	if rej == nil {
		x.notices = r.warnOfLapses()
	}
	maps.DeleteFunc(hidden, func(u ledger.Unit, _ uint32) bool { return !screen.Opened[u] })
	return effects, r.conceal(rej, hidden)
}

// conceal leaves only the SQLSTATE of a script's failure, if it has opened some hidden units.
func (r *scriptRun) conceal(rej *tx.Reject, opened map[ledger.Unit]uint32) *tx.Reject {
	if rej == nil || len(opened) == 0 || r.unbound || r.step == 0 {
		return rej
	}
	out := tx.Reject{Code: rej.Code, SQLState: rej.SQLState}
	out.Message = fmt.Sprintf("statement %d of the script fails after it has used hidden rows", r.step)
	out.Hint = "Roles that can read all that it uses see the full message."
	return &out
}

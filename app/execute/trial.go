package execute

import (
	"maps"
	"slices"

	"weir/app/auth"
	"weir/app/joint"
	"weir/app/members"
	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/units"
	"weir/app/writeset"
	"weir/ledger"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/feature"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// Trial is a transaction that nobody has signed, with the work of a whole block. It must be used
// only in a block of a private fork of the state. A statement that would scan a relation which
// mayRead rejects does not get its rows, and is rejected.
type Trial struct {
	run    *scriptRun
	before *catalog.Catalog
	hidden map[ledger.Unit]uint32
	script bool
	// partial is the screen of a PartialTrial, which stays in place, and nil for any other.
	partial *writeset.Screen
	uses    joint.Dependencies // of a script that has ended
}

func (b *Block) newTrial(sc *members.Script, mayRead func(id uint32) bool) *Trial {
	t := &tx.Tx{Header: &weirv1.Header{Role: sc.Role}, Laneless: true}
	b.s.Begin()
	b.s.Budget = &batch.Budget{Left: int64(b.x.Params.BlockWork)}
	b.s.Calls = b.meter(t)
	r := b.newScriptRun(t, sc)
	r.defs.Signature = make([]byte, 64) // no secret of a fork protects anything
	cat := b.s.Catalog()
	return &Trial{run: r, before: cat, hidden: writeset.HiddenUnits(cat, nil, mayRead)}
}

// Trial begins a transaction with the privileges of a role.
func (b *Block) Trial(role string, mayRead func(id uint32) bool) (*Trial, *tx.Reject) {
	info, err := auth.LoadInfo(b.auth, role)
	if rej := writeset.Refusal(err); rej != nil {
		return nil, rej
	}
	t := b.newTrial(&members.Script{Role: role}, mayRead)
	b.s.Member = auth.Member{Role: role, Rights: info.Rights, Org: info.Org}
	return t, nil
}

// ScriptTrial begins a script as if every party that it needs had approved. For one that is not
// proposed yet, it takes the role from sc as a proposal does. It returns the statements of sc.Text
// without executing them.
func (b *Block) ScriptTrial(sc members.Script, mayRead func(id uint32) bool) (
	*Trial, []sql.Raw, *tx.Reject,
) {
	if !b.x.Rules.Supports(feature.JointRoles) {
		return nil, nil, tx.RejectSQL("0A000", "scripts need protocol version 4")
	}
	t := b.newTrial(&sc, mayRead)
	if t.script, t.run.planning = true, sc.ID == 0; sc.ID != 0 {
		cause := b.s.Members().Joint().Outdated(t.before, sc.ID, func(uint32) bool { return false })
		if cause != "" {
			return nil, nil, joint.Lapsed(sc.ID, cause)
		}
		b.auth.Delete(auth.SubjectKey(sc.ID))
		t.run.keepMethod()
	}
	var list []sql.Raw
	var rej *tx.Reject
	if sc.Text != "" {
		if list, rej = t.run.parse(); rej != nil {
			return nil, nil, rej
		}
	}
	if t.run.planning {
		rej = t.run.chooseRole(list)
	}
	t.run.assumeRole()
	return t, list, rej
}

// Members returns the proposals and the joint roles.
func (b *Block) Members() *members.State { return b.s.Members() }

// Try executes a statement. One that is rejected leaves the transaction as it was.
func (t *Trial) Try(raw *sql.Raw) *tx.Reject {
	return t.check(func() *tx.Reject { return t.run.retrying(raw) })
}

// check runs a part of the transaction, and undoes it if it is rejected.
func (t *Trial) check(run func() *tx.Reject) *tx.Reject {
	r := t.run
	mark, defs, budget, calls := r.s.Mark(), r.defs.Copy(), *r.s.Budget, *r.s.Calls
	parties, member, effects := slices.Clone(r.sc.Parties), r.s.Member, len(r.effects)
	screen := &writeset.Screen{Hidden: t.hidden}
	if t.partial == nil {
		defer r.s.UseScreen(screen)()
	}
	rej := r.contain(func() string { return "a trial" }, func() *tx.Reject {
		rej := r.withinBudget(run)
		if r.s.Budget.Gone() {
			return table.BudgetExceeded()
		}
		return rej
	})
	if screen.Reached != 0 {
		rej = RejectHidden(t.before, screen.Reached)
	}
	if rej != nil {
		r.s.Undo(mark)
		*r.defs, *r.s.Budget, *r.s.Calls = defs, budget, calls
		r.sc.Parties, r.s.Member, r.effects = parties, member, r.effects[:effects]
	}
	return rej
}

// RejectHidden returns the rejection of a change that reads an object which is hidden from the
// caller.
func RejectHidden(cat *catalog.Catalog, id uint32) *tx.Reject {
	rej := tx.RejectSQL("42501", "permission denied: the change reads "+
		joint.Describe(cat, cat.Object(id))+", and you cannot read all of its rows")
	rej.Hint = HintHidden
	return rej
}

// HintHidden is the hint of RejectHidden.
const HintHidden = "Privileges that the change grants do not count. A member of a joint role can " +
	"preview its scripts and proposals for the rows that it can read."

// Changed returns the tables that the statements so far have written, the streams that they have
// erased from, and the views that they have suspended or restarted.
func (t *Trial) Changed() map[uint32]bool {
	s := t.run.s
	ids := maps.Clone(s.AllWritten())
	for _, id := range slices.Sorted(maps.Keys(s.Halted)) {
		ids[id] = true
	}
	for _, e := range s.Erasures {
		ids[e.Stream] = true
	}
	return ids
}

// Catalog returns the definitions after the statements so far.
func (t *Trial) Catalog() *catalog.Catalog { return t.run.s.Catalog() }

// Unit returns a system unit after the statements so far.
func (t *Trial) Unit(kind byte) *replicated.Overlay { return t.run.s.System(kind) }

// Joint returns the joint roles after the statements so far.
func (t *Trial) Joint() joint.Context { return t.run.s.Members().Joint() }

// End makes the checks of COMMIT. For a script, it returns the parties that must approve it.
func (t *Trial) End() (parties []string, _ *tx.Reject) {
	r := t.run
	rej := t.check(func() (rej *tx.Reject) {
		if !t.script {
			return r.checkEnd(r.t, r.effects, r.defs)
		}
		if t.uses, rej = r.end(t.before); rej != nil || r.sc.ID == 0 {
			return rej
		}
		if !r.incomplete() {
			rej = joint.Lapsed(r.sc.ID, r.diverged(t.before, t.uses))
		}
		t.uses = t.Joint().Load(r.sc.ID)
		return rej
	})
	return r.sc.Parties, rej
}

// Dependencies returns those of a script that End has accepted, and otherwise nil.
func (t *Trial) Dependencies() joint.Dependencies { return t.uses }

// Cancelled returns the proposals that the statements so far make lapse.
func (t *Trial) Cancelled() []members.Lapse {
	list, _ := t.run.cancelled(func() bool { return false })
	return list
}

// Erasures returns those of the statements so far.
func (t *Trial) Erasures() []writeset.Erasure { return t.run.s.Erasures }

// Apply applies a transaction that End has accepted.
func (t *Trial) Apply() {
	t.run.applyAll(t.run.effects)
	t.run.s.Begin()
}

// SealFork replaces Seal in a fork, which has no headers, journal or checkpoints. It returns an
// estimate of the memory that the block has added to the trees.
func (b *Block) SealFork() int64 {
	b.x.Weigh()
	b.x.Engine.Saved()
	b.apply(units.System(units.KindRetention), b.retention.Leaves.Net())
	return int64(b.written) + b.ledger.Replaced()
}

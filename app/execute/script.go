package execute

import (
	"cmp"
	"fmt"
	"slices"

	"weir/app/auth"
	"weir/app/ddl"
	"weir/app/joint"
	"weir/app/members"
	"weir/app/statement"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/sqlquote"
	"weir/internal/txt"
	weirv1 "weir/proto/weir/v1"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/sql"
	"weir/stream/value"
)

// voteExecutor implements members.Executor for one CALL statement.
type voteExecutor struct {
	b       *blockExecutor
	t       *tx.Tx
	alone   bool     // the call is the only operation of its transaction
	effects []effect // of the script that it has run
	notices []tx.Notice
}

// Run implements members.Executor.
func (x *voteExecutor) Run(sc *members.Script) (rej *tx.Reject) {
	if !x.alone {
		return notAlone()
	}
	if sc.At != 0 {
		defer x.b.s.Undo(x.b.s.Mark())
		_, rej = x.runConcealing(sc)
		return rej
	}
	x.effects, rej = x.runConcealing(sc)
	return rej
}

func notAlone() *tx.Reject {
	return tx.RejectSQL("25001", "a script must be proposed and decided in a transaction of its own")
}

// Try implements members.Executor.
func (x *voteExecutor) Try(text string) *tx.Reject {
	defer x.b.s.Undo(x.b.s.Mark())
	x.b.s.Member = x.b.networkMember()
	_, rej := x.b.checkStatement(x.t, &weirv1.Statement{Sql: text}, ddl.New(x.b.s))
	return rej
}

// Written implements members.Executor.
func (x *voteExecutor) Written(table uint32) bool { return x.b.contentsChanged(table) }

// scriptEffect is a validated script, and the vote that has decided it, if any.
type scriptEffect struct {
	executor *blockExecutor
	effects  []effect
}

func (e scriptEffect) apply(*blockState, int) (out tx.OpResult) {
	for _, res := range e.executor.applyAll(e.effects) {
		out.Height, out.Notices = res.Height, append(out.Notices, res.Notices...)
		out.Nested = append(out.Nested, res.Nested...)
	}
	return out
}

// runApproved validates an approved script, which must use the objects that it was proposed with.
func (r *scriptRun) runApproved() ([]effect, *tx.Reject) {
	c, before := r.s.Members().Joint(), r.s.Catalog()
	if cause := c.Outdated(before, r.sc.ID, r.contentsChanged); cause != "" {
		return nil, r.lapse(cause)
	}
	r.auth.Delete(auth.SubjectKey(r.sc.ID)) // the name that is reserved for it
	if !r.x.Rules.Has(legacy.GuessableRandomValues) {
		r.secret = r.meta.Get(units.MetaSecret)
	}
	r.s.Scope = c.ScopeOf(before, r.sc.ID, r.sc.Role)
	r.keepMethod()
	used, rej := r.run()
	if rej != nil {
		return nil, rej
	}
	r.step = 0
	if cause := r.diverged(before, used); cause != "" {
		return nil, r.lapse(cause)
	}
	if !r.x.Rules.Has(legacy.ScriptsWatchNames) {
		r.effects = append(r.effects, agreedEffect(r.agreedWrites()))
	}
	return r.effects, nil
}

// keepMethod makes a proposed script record its dependencies as its trial did.
func (r *scriptRun) keepMethod() {
	r.byName = r.byName || r.s.Members().Joint().Load(r.sc.ID).Legacy()
}

// diverged is joint.Context.Diverged for a proposed script. A recurring one is confined instead.
func (r *scriptRun) diverged(before *catalog.Catalog, used joint.Dependencies) string {
	if r.next != 0 {
		return ""
	}
	c := r.s.Members().Joint()
	return c.Diverged(before, c.Load(r.sc.ID), used, r.sc.At != 0)
}

// lapse rejects a proposed script, which the end of the block will close.
func (r *scriptRun) lapse(cause string) *tx.Reject {
	if !r.s.Budget.Gone() { // the dependencies would be incomplete
		r.lapses.found = append(r.lapses.found, members.Lapse{Proposal: r.sc.ID, Cause: cause})
	}
	return joint.Lapsed(r.sc.ID, cause)
}

// scriptRun is one execution of a script in the write set.
type scriptRun struct {
	*blockExecutor
	t  *tx.Tx
	sc *members.Script
	// planning adds the parties that the script turns out to need. Otherwise it has only those that
	// have approved, so a mistake in planning can never give it more rights.
	planning bool
	secret   []byte // of the network; a trial, whose random values can be shown, does not get it

	defs     *ddl.Runner
	effects  []effect
	settings value.Settings
	usage
	unbound bool  // the last statement has failed before it read any row
	step    int   // the number of the last statement, from 1
	skipped bool  // its trial has skipped a statement that cannot complete yet
	next    int64 // when it runs again, if it is recurring

	signer   string // the organisation whose transaction runs it, or ""
	overhead int64  // see MaxOverhead

	closed   []uint32 // the closing views of which it has closed a period
	deferred bool     // it has begun a periodCopy, or recurs and has reached a closing
}

func (b *blockExecutor) newScriptRun(t *tx.Tx, sc *members.Script) *scriptRun {
	// It gets no randomness, key, setting or sequence value from the transaction, which the last voter
	// could choose.
	b.s.Signer, b.s.Began, b.s.Digest = auth.Key{}, b.now, nil
	b.s.Leases, b.s.Sequences = nil, nil
	b.s.ForgetSettings()
	b.s.Locker = nil // it belongs to no organisation
	b.s.Irrevocable = sc.At != 0
	b.s.Author = members.Author{Proposal: sc.ID, Approvers: sc.Approvers}
	r := &scriptRun{blockExecutor: b, t: t, sc: sc, defs: ddl.New(b.s), signer: b.s.Member.Org}
	b.s.Seed = func() ([]byte, *value.Error) {
		return fmt.Appendf(nil, "weir script %d %d%s", sc.ID, b.height, r.secret), nil
	}
	r.reached, b.s.Observe = map[uint32]bool{}, r.observe
	r.scanned, b.s.ObserveRead = map[uint32]bool{}, r.observeRead
	r.byName = b.x.Rules.Has(legacy.ScriptsWatchNames)
	if sc.At == 0 {
		r.defs.Signature = t.Signature()
	}
	return r
}

// run executes the script, and returns what it depends on.
func (r *scriptRun) run() (joint.Dependencies, *tx.Reject) {
	list, rej := r.parse()
	if rej = cmp.Or(rej, r.checkOverhead()); rej != nil {
		return nil, rej
	}
	if r.planning {
		if rej := r.chooseRole(list); rej != nil {
			return nil, rej
		}
	}
	before := r.s.Catalog()
	r.assumeRole()
	for i := range list {
		r.step = i + 1
		if rej := r.retrying(&list[i]); rej != nil && r.excuses(rej) {
			r.skip(list[i].Text)
			r.skipped = r.skipped || r.mayWait(rej)
		} else if rej != nil {
			failed := *rej
			if len(list) > 1 {
				failed.Message = fmt.Sprintf("statement %d of the script: %s", i+1, rej.Message)
			}
			return nil, &failed
		}
	}
	return r.end(before)
}

// end makes the checks that follow the last statement, and returns what the script depends on.
func (r *scriptRun) end(before *catalog.Catalog) (_ joint.Dependencies, rej *tx.Reject) {
	changed := r.s.Catalog().Changed(before)
	r.closing = false
	if rej = r.finish(before); rej != nil && r.excuses(rej) {
		rej = nil
	}
	if rej := cmp.Or(rej, r.checkCopies(), r.repin(changed)); rej != nil {
		return nil, rej
	}
	if r.next != 0 {
		return r.dependencies(before, nil).Unchecked(), r.checkRecurring()
	}
	return r.dependencies(before, changed), nil
}

func (r *scriptRun) parse() (list []sql.Raw, rej *tx.Reject) {
	var err error
	rej = r.s.Planning(func(m *cost.Meter) {
		list, err = sql.ParseAs(r.sc.Text, sql.Options{Rules: r.x.Rules, Meter: m})
	})
	switch {
	case rej != nil:
	case err != nil:
		rej = statement.Refused(err)
	case len(list) == 0:
		rej = tx.RejectSQL("42601", "the script has no statement")
	}
	return list, rej
}

// chooseRole determines the role of a new script, and its first party. By default, a script that
// defines a joint role runs as that.
func (r *scriptRun) chooseRole(list []sql.Raw) *tx.Reject {
	name, creates := "", false
	i := slices.IndexFunc(list, func(raw sql.Raw) bool { return raw.Clauses.Joint != nil })
	if i >= 0 {
		name, creates = list[i].Clauses.Joint.Role, list[i].Clauses.Joint.Creates
	}
	r.sc.Role = cmp.Or(r.sc.Role, name, r.s.Network())
	if creates && name == r.sc.Role {
		return nil
	}
	if m := r.s.Members(); !m.Joint().Collective(r.sc.Role) {
		return cmp.Or(m.CheckRole(r.sc.Role),
			tx.RejectSQL("42809", txt.Sprintf("role %q is not a joint role", r.sc.Role)))
	}
	r.sc.Parties = []string{r.sc.Role}
	return nil
}

// assumeRole makes the script's role the signer. Unlike a governance statement, a script of the
// network reads and owns no more than any other role.
func (r *scriptRun) assumeRole() {
	r.s.Member = auth.Member{
		Role: r.sc.Role, Rights: auth.Create | auth.Modules,
		Parties: append(slices.Clone(r.sc.Parties), r.sc.Role),
	}
	if r.sc.Role != r.s.Network() {
		r.s.Member.Org = r.sc.Role
	}
}

// addParty makes the party of a role one of the script's, and reports whether it is new.
func (r *scriptRun) addParty(role string) bool {
	party := r.s.Members().Joint().Party(role)
	at, found := slices.BinarySearch(r.sc.Parties, party)
	if !r.planning || found || party == "" || party == r.sc.Role {
		return false
	}
	r.sc.Parties = slices.Insert(r.sc.Parties, at, party)
	r.assumeRole()
	return true
}

// retrying executes a statement until it no longer fails for lack of a party that can be added.
func (r *scriptRun) retrying(raw *sql.Raw) *tx.Reject {
	for {
		mark, defs, done := r.s.Mark(), r.defs.Copy(), len(r.effects)
		r.closing = false
		rej := r.executeEvicting(raw)
		if rej == nil || !r.planning || rej.Needs == "" && !r.excuses(rej) {
			return rej
		}
		r.s.Undo(mark)
		if *r.defs, r.effects = defs, r.effects[:done]; rej.Needs == "" || !r.addParty(rej.Needs) {
			return rej
		}
	}
}

// execute validates one statement, and appends its effect.
func (r *scriptRun) execute(raw *sql.Raw) *tx.Reject {
	settings := r.settings
	if raw.Settings != nil {
		settings = *raw.Settings
	}
	if raw.Custom != nil {
		return tx.RejectSQL("0A000", "a script cannot have custom settings")
	}
	var named []uint32
	op := &weirv1.Statement{Sql: sql.WithSettings(raw.Text, settings)}
	r.defining = true // binding checks privileges, but reads nothing
	stmt, rej := r.s.BindObserving(op.Sql, nil, func(def *catalog.Relation) {
		named = append(named, def.ID)
	})
	if r.unbound = rej != nil; r.unbound {
		return rej
	}
	for _, binding := range stmt.Common().Bindings {
		named = append(named, binding.ID)
	}
	if st, ok := stmt.(*sql.Alter); ok && st.Relabels && !r.byName {
		named = []uint32{st.Relation.ID} // the rest belong to its dependents, which anybody can create
	}
	if !r.closing {
		r.last = nil
	}
	r.last = append(r.last, named...)
	if rej := r.checkAfterClosing(stmt); rej != nil {
		return rej
	}
	switch st := stmt.(type) {
	case *sql.Set:
		return r.set(st)
	case *sql.DropRole:
		if r.sc.Removes != "" {
			return r.removeOrganisation(op, st)
		}
	case *sql.Call:
		if st.Name == "repeat_every" {
			return r.repeatEvery(st, settings)
		}
		if st.Name == "create_closing_view" || st.Name == "close_period" {
			r.closing = !r.byName
			return r.closePeriods(st, settings)
		}
	}
	if rej := r.checkKind(stmt); rej != nil {
		return rej
	}
	r.classify(stmt)
	r.noteCode(stmt, raw.Text)
	e, rej := r.checkBound(r.t, op, stmt, r.defs)
	if r.s.PayCalls(); rej != nil {
		return rej
	}
	r.effects, r.named = append(r.effects, e), append(r.named, named...)
	if !r.defining && !r.closing {
		r.copied = append(r.copied, named...)
	}
	if st, ok := stmt.(*sql.CreateRole); ok {
		return r.execute(&sql.Raw{Text: "CREATE SCHEMA IF NOT EXISTS " + sqlquote.Ident(st.Name)})
	}
	return nil
}

// checkKind rejects statements that would let a script act beyond objects and joint roles.
func (r *scriptRun) checkKind(stmt sql.Statement) *tx.Reject {
	allowed := !members.Handles(stmt)
	switch st := stmt.(type) {
	case *sql.CreateRole:
		allowed = st.Joint != nil && st.Name == r.sc.Role
	case *sql.AlterRole:
		allowed = st.Joint != nil
	case *sql.DropRole:
		allowed = slices.Equal(st.Names, []string{r.sc.Role})
	case *sql.Savepoint, *sql.Attach, *sql.Server, *sql.Begin, *sql.Commit, *sql.Rollback:
		allowed = false
	}
	if allowed {
		return r.checkRecurringKind(stmt)
	}
	rej := tx.RejectSQL("0A000", "this "+stmt.Tag()+" cannot be part of a script")
	rej.Hint = "A script is one transaction of DDL and DML, and can define only its own joint role. " +
		"Propose a statement that governs the network alone, without a role or a time."
	return rej
}

// set executes SET for the rest of the script.
func (r *scriptRun) set(st *sql.Set) *tx.Reject {
	if !slices.Contains(value.SettingNames(), st.Name) {
		rej := tx.RejectSQL("0A000", txt.Sprintf("a script cannot set %q", st.Name))
		rej.Hint = "Its search path is the schema of its role, and public. Qualify other names."
		return rej
	}
	text := st.Value
	if st.Reset {
		text = value.Settings{}.Get(st.Name)
	}
	if _, err := r.settings.Set(st.Name, text); err != nil {
		return tx.RejectSQL(err.SQLState, err.Msg)
	}
	return nil
}

package writeset

import (
	"bytes"
	"cmp"
	"slices"

	"weir/app/joint"
	"weir/app/sysunits"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/volatile"
	"weir/stream/plan"
	"weir/stream/sql"
)

func confined(a author, action string) *tx.Reject {
	rej := tx.RejectSQL("42501", txt.Sprintf("permission denied: code that %q owns cannot %s with "+
		"the privileges of another organisation", a.role, action))
	rej.Hint = "It can change only the tables of its own organisation, and read only what its " +
		"owner can. A SECURITY DEFINER routine has the privileges of its owner instead."
	return rej
}

// confinedTo rejects an action on an object unless its owner belongs to the party of all authors.
func (s *State) confinedTo(authors []author, owner, action string) *tx.Reject {
	for _, a := range authors {
		if a.party != s.partyOf(owner) {
			return confined(a, action)
		}
	}
	return nil
}

// MayAct rejects an action of a routine that is no query or change of rows, such as DDL.
func (s *State) MayAct(action string) *tx.Reject {
	if s.Staging != nil {
		return NotStaged("A routine tries to " + action + ".")
	}
	if len(s.code.confining) > 0 {
		return confined(s.code.confining[0], action)
	}
	// The pins and the dependencies of a proposal would miss what the statement names.
	role := s.code.collective
	if s.Member.Parties != nil {
		role = s.Member.Role
	}
	if role == "" {
		return nil
	}
	rej := tx.RejectSQL("42501", txt.Sprintf("permission denied: %q can %s only directly in an "+
		"approved script, not in a routine", role, action))
	rej.Hint = joint.HintPropose(role)
	return rej
}

// use records that running code uses an object, and rejects one that a collective has not pinned.
func (s *State) use(id uint32) *tx.Reject {
	c, o := &s.code, s.Catalog().Object(id)
	if c.used != nil && o.Relation != nil {
		c.used[id] = true
	}
	if s.Observe != nil {
		s.Observe(id)
	}
	o = s.Catalog().Object(joint.Whole(o))
	if c.pins == nil || !o.Exists() || s.isPinned(o) || o.Relation != nil && o.Relation.System() {
		return nil
	}
	rej := tx.RejectSQL("42P17", txt.Sprintf("a routine of %q cannot use %s, which is no part of "+
		"its agreed rules", c.collective, joint.Describe(s.Catalog(), o)))
	rej.Hint = hintRepin
	return rej
}

const hintRepin = "A joint routine sees only the objects that it was agreed with. Propose CREATE " +
	"OR REPLACE of the routine, with the schema of that name."

// isPinned reports whether the running code of a collective may use an object.
func (s *State) isPinned(o catalog.Object) bool {
	return s.code.pins.Has(joint.Whole(o)) || s.Observe != nil && o.Owner() == s.code.collective
}

func (s *State) resolvesAmongPins() bool {
	return s.code.pins != nil && !s.X.Rules.Has(legacy.NewNamesStopJointCode)
}

// BindInScope calls bind with the part of cat that the running code or script sees. A script may
// name more than its dependencies, as in a GRANT, so it falls back on the whole catalog. It lapses
// if that changes what it depends on.
func (s *State) BindInScope(
	cat *catalog.Catalog, bind func(*catalog.Catalog) *tx.Reject,
) *tx.Reject {
	visible, hidden := s.Scope, false
	if s.resolvesAmongPins() {
		visible = s.isPinned
	} else if visible == nil {
		return bind(cat)
	}
	rej := bind(cat.Among(func(o catalog.Object) bool {
		sees := visible(o)
		hidden = hidden || !sees
		return sees
	}))
	switch {
	case rej == nil || !hidden:
	case s.resolvesAmongPins():
		rej.Hint = hintRepin
	default:
		return bind(cat)
	}
	return rej
}

// InJointCode reports whether a script is running, or the innermost code is a collective's.
func (s *State) InJointCode() bool { return s.code.collective != "" || s.Observe != nil }

// MayExecuteText rejects EXECUTE in the routine or DO block f, if members would have voted without
// knowing what it can reach. That is known only for a routine that a collective has pinned.
func (s *State) MayExecuteText(f *catalog.Function) *tx.Reject {
	if pins := s.code.pins; !s.InJointCode() || pins != nil && pins.Has(f.ID) {
		return nil
	}
	rej := tx.RejectSQL("0A000", "EXECUTE in a script or in joint code is supported only in a "+
		"joint routine that has been agreed before")
	rej.Hint = "Write the statement itself, or propose a routine first and call it afterwards."
	return rej
}

// BindAmongNamed is BindInScope for a statement that the routine f has put together. If f is a
// collective's, that sees only the pins that f names, so that its source tells what it can reach.
func (s *State) BindAmongNamed(
	f *catalog.Function, cat *catalog.Catalog, bind func(*catalog.Catalog) *tx.Reject,
) *tx.Reject {
	if s.code.collective == "" {
		return bind(cat)
	}
	named, hidden := s.Members().Joint().NamedBy(s.Catalog(), f), false
	rej := bind(cat.Among(func(o catalog.Object) bool {
		sees := named[joint.Whole(o)] && s.isPinned(o)
		hidden = hidden || !sees
		return sees
	}))
	if rej != nil && hidden {
		rej.Hint = "EXECUTE in a joint routine sees only the objects that the routine names, in its " +
			"statements or its strings. Propose CREATE OR REPLACE of the routine, with that name."
	}
	return rej
}

// ScopeKey is part of the key of a cached plan, because plans differ with what BindInScope shows.
// ok is false if the plan must not outlive its statement.
func (s *State) ScopeKey() (key string, ok bool) {
	switch {
	case s.resolvesAmongPins() && s.Observe == nil:
		return s.code.pins.Key(), true
	case s.resolvesAmongPins() || s.Scope != nil:
		return "script " + s.code.collective, false
	}
	return "", true
}

// MayChange checks that the running code may change a table or a sequence.
func (s *State) MayChange(def *catalog.Relation) *tx.Reject {
	if !s.code.running {
		return nil
	}
	if !s.code.inPolicy && len(s.code.confining) == 0 {
		return s.use(def.ID)
	}
	action := "change " + def.Name
	return cmp.Or(s.RefuseInPolicy(action), s.confinedTo(s.code.confining, def.Owner, action),
		s.use(def.ID))
}

// codeMayRead checks the readings of a statement against the owners of the running code.
func (s *State) codeMayRead(r *sysunits.Readers, list []plan.Reading) *tx.Reject {
	authors := slices.Concat(s.code.confining, s.code.watching)
	for _, read := range list {
		def := s.Catalog().ByID(read.Relation)
		if s.code.running && read.By == "" && def != nil {
			if rej := s.use(def.ID); rej != nil {
				return rej
			}
		} else if s.code.used != nil && def != nil && (read.By == "" || read.Policies != "") {
			s.code.used[def.ID] = true
		}
		for _, a := range authors {
			if def != nil && !s.authorMayRead(r, a, def, read) {
				return confined(a, "read "+def.Name)
			}
		}
	}
	return nil
}

func (s *State) authorMayRead(
	r *sysunits.Readers, a author, def *catalog.Relation, read plan.Reading,
) bool {
	// Policies and views that depend on the caller would show it the caller's rows, not its owner's.
	varies := read.Policies != "" || def.Kind == catalog.PlainView &&
		(s.readsIdentity(def.Plan) || bytes.Contains(def.Plan, []byte("current_user")))
	if varies && s.partyOf(def.Owner) != a.party {
		return false
	}
	own := r.UnderPolicies(def.ID, a.role)
	own.Named = read.Named
	return read.By != "" || (own.Policies == "" || s.partyOf(def.Owner) == a.party) &&
		r.Check(a.role, []plan.Reading{own}) == nil
}

// readsIdentity reports whether an encoded expression or the text of a query may read the session's
// role, subject or key.
func (s *State) readsIdentity(code []byte) bool {
	s.Budget.Take(int64(len(code) >> 10))
	return slices.ContainsFunc(
		[]string{"session_user", "current_subject", "current_key", string(volatile.Routine)},
		//weir:superlinear the names are short constants
		func(name string) bool { return bytes.Contains(code, []byte(name)) })
}

// MayCall checks the functions that a bound statement or fragment calls. It must precede each
// execution.
func (s *State) MayCall(infos ...*sql.Info) *tx.Reject {
	if s.code.watching = nil; !s.code.running {
		s.code.guards = guards{}
	}
	c, writes := sysunits.Calls{Catalog: s.Catalog()}, s.code.running
	var views []uint32
	for _, info := range infos {
		for _, b := range info.Bindings {
			if s.code.running && b.Class != catalog.ClassRelation {
				if rej := s.use(b.ID); rej != nil {
					return rej
				}
			}
		}
		c.Add(info.Bindings, info.Views)
		s.guardClock(info.Views...)
		writes, views = writes || info.Sets, append(views, info.Views...)
	}
	if rej := s.checkCalls(&c, writes); rej != nil {
		return rej
	}
	return s.noteSources(c.Sources(views))
}

// EndStatement lifts the limits that MayCall has put on a statement that a client has sent.
func (s *State) EndStatement() {
	s.code.watching, s.code.guards = nil, guards{}
	s.copies.reset()
}

// mayCallStatement is MayCall for a statement that a client has sent.
func (s *State) mayCallStatement(stmt sql.Statement) *tx.Reject {
	if !s.X.Rules.Supports(feature.Routines) {
		return nil
	}
	if !s.code.running {
		s.copies.reset()
	}
	info := *stmt.Common()
	switch stmt.(type) {
	case *sql.CreateFunction, *sql.CreatePlainView: // their callers need the privilege
		return nil
	case *sql.CreateView: // only its backfill calls them
		defer func(screen *Screen) { s.screen = screen }(s.screen)
		s.screen, info.Sets = nil, true
	case *sql.Select:
	default:
		info.Sets = true
	}
	return s.MayCall(&info)
}

// mayCallDefaults checks what the defaults of a table call.
func (s *State) mayCallDefaults(def *catalog.Relation) *tx.Reject {
	if !s.X.Rules.Supports(feature.Routines) {
		return nil
	}
	c := sysunits.Calls{Catalog: s.Catalog()}
	c.AddDefaults(def, sql.Callees)
	return s.checkCalls(&c, false)
}

// checkCalls checks EXECUTE, and that no definition of another party calls a routine that is not
// its own, which would take the call for the caller's. writes is set if the routines may write.
func (s *State) checkCalls(c *sysunits.Calls, writes bool) *tx.Reject {
	s.Budget.Take(c.Visited / rightsPerUnit)
	if rej := s.checkSequences(c.Sequences); rej != nil || len(c.Functions) == 0 {
		return rej
	}
	r := s.Readers(s.Catalog())
	defer s.payRights(r)
	r.Customer = s.Subject != "" && s.code.lentTo == ""
	if rej := s.check(r, c.Functions); rej != nil {
		return rej
	}
	if rej := s.screenModels(c.Functions); rej != nil {
		return rej
	}
	for _, a := range s.code.confining {
		if rej := Refusal(r.Check(a.role, c.Functions)); rej != nil {
			return rej
		}
	}
	for _, call := range c.Indirect {
		a, _ := s.authorOf(call.From.Owner())
		if a.party == s.partyOf(s.Member.Role) {
			continue
		}
		if rej := s.confinedTo([]author{a}, call.Routine.Owner, "call "+call.Routine.Name); rej != nil {
			rej.Detail = "The call is part of " + joint.Describe(s.Catalog(), call.From) + "."
			return rej
		}
		if writes && !slices.Contains(s.code.watching, a) {
			s.code.watching = append(slices.Clip(s.code.watching), a)
		}
	}
	return nil
}

// checkSequences confines the views, inlined functions and defaults of other parties like their
// routines. Once they are part of a plan, Sequence cannot tell their calls from the statement's.
func (s *State) checkSequences(calls []sysunits.SequenceCall) *tx.Reject {
	for _, call := range calls {
		switch a, _ := s.authorOf(call.From.Owner()); {
		case a.party == s.partyOf(s.Member.Role) || s.X.Rules.Has(legacy.DefinitionsChangeSequences):
		case call.Next == nil:
			return confined(a, "call setval")
		case a.party != s.partyOf(call.Next.Owner):
			return confined(a, "change "+call.Next.Name)
		}
	}
	return nil
}

// ShowsIdentity reports whether a statement of a definer would show the identity of its caller to
// the objects of a third party. It must then be bound and executed after WithholdIdentity. reads
// lists the relations that its plans read.
func (s *State) ShowsIdentity(stmt sql.Statement, reads []uint32, infos ...*sql.Info) bool {
	if !s.code.borrowed {
		return false
	}
	cat, party := s.Catalog(), s.partyOf(s.Member.Role)
	c, written := sysunits.Calls{Catalog: cat}, []uint32{sql.Target(stmt)}
	var ids []uint32
	for _, info := range infos {
		c.Add(info.Bindings, info.Views)
		ids = append(ids, info.Views...)
		for _, p := range info.Parts {
			written = append(written, sql.Target(p.Statement))
		}
	}
	for _, id := range reads {
		if r := cat.ByID(id); r != nil {
			ids = append(ids, cmp.Or(r.Of, id))
		}
	}
	for _, f := range c.Functions {
		ids = append(ids, f.Relation)
	}
	s.Budget.Take((c.Visited + int64(len(ids))) / rightsPerUnit)
	return slices.ContainsFunc(slices.Concat(written, ids), func(id uint32) bool {
		o := cat.Object(id)
		return o.Exists() && (slices.Contains(written, id) || s.seesIdentity(o)) &&
			s.partyOf(o.Owner()) != party
	})
}

// seesIdentity reports whether reading a relation or inlining a function may read the identity.
func (s *State) seesIdentity(o catalog.Object) bool {
	if f := o.Function; f != nil {
		return s.readsIdentity(slices.Concat(append(f.Defaults(), f.Body)...))
	}
	r := o.Relation
	policies := r.ActivePolicies()
	return policies != "" && (r.HasPolicyQueries() || s.readsIdentity([]byte(policies))) ||
		r.Kind == catalog.PlainView && s.readsIdentity(r.Plan)
}

// WithholdIdentity hides the caller of a definer from the objects that one statement uses, but not
// from its text. The caller must Restore the rights afterwards.
func (s *State) WithholdIdentity() {
	s.code.own = &expr.Caller{Subject: s.Subject, SessionRole: s.Member.Session}
	s.withholdIdentity()
}

package writeset

import (
	"cmp"
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	"weir/app/auth"
	"weir/app/joint"
	"weir/app/tx"
	"weir/app/units"
	"weir/internal/txt"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/value"
)

// Organisations distrust each other, so neither a routine's owner nor its caller may gain the
// other's rights through it. The party of a role is its organisation, or else the role itself.
// docs/spec/grants.md specifies the rules.

// code describes the routines and triggers that are running. Its zero value stands for none.
// Savepoints share its slices, so they are copy-on-write.
type code struct {
	running    bool
	call       *catalog.Function // the outermost routine
	callSchema string            // the name of its schema then
	caller     string            // the role to which histories attribute changes
	// confining lists the owners of the code since the last definer, if they belong to other parties
	// than the current user.
	confining []author
	// collective is the owner of the innermost code if that is a joint role or the network. pins then
	// has all that the code may use, unless the running script has defined it.
	collective string
	pins       *joint.Pins
	// borrowed is set while session_user belongs to another party than the innermost definer.
	borrowed bool
	// lentTo is the session's role, once a definer has made another role the current user.
	lentTo string
	// anonymous is set once the caller's identity has been withheld. own then has the identity that
	// the text of the current statement still reads, if any.
	anonymous bool
	own       *expr.Caller
	// used collects the relations that the innermost definer, or else the trial of a script, has read
	// or written.
	used map[uint32]bool
	// watching lists the owners of views and functions that can pass what the current statement reads
	// to a routine that writes.
	watching []author
	guards   guards
	inPolicy bool // see EnterPolicy
}

// author is the owner of code.
type author struct{ role, party string }

func (s *State) authorOf(role string) (a author, collective bool) {
	known := s.rights().authors
	if k, ok := known[role]; ok {
		return k.author, k.collective
	}
	m, err := auth.LoadMembership(s.System(units.KindAuth), role)
	Refusal(err)
	a, collective = author{role, cmp.Or(m.Org, role)}, m.Joint() || m.Org == "" && role == s.Network()
	if known != nil {
		known[role] = authorKind{a, collective}
	}
	return a, collective
}

func (s *State) partyOf(role string) string {
	if role == s.Member.Role && s.Member.Org != "" {
		return s.Member.Org
	}
	a, _ := s.authorOf(role)
	return a.party
}

// Rights are the identity and the limits with which statements run.
type Rights struct {
	member  auth.Member
	subject string
	code    code
}

// Rights returns the current rights.
func (s *State) Rights() Rights { return Rights{s.Member, s.Subject, s.code} }

// Restore returns to earlier rights.
func (s *State) Restore(r Rights) { s.Member, s.Subject, s.code = r.member, r.subject, r.code }

// Confined reports whether the code runs with the privileges of another party.
func (r Rights) Confined() bool { return len(r.code.confining) > 0 }

// Collective returns the owner of the innermost code if that is a joint role or the network.
func (r Rights) Collective() string { return r.code.collective }

// Key identifies what the limits and a withheld identity change in the binding of a statement.
func (r Rights) Key() (key string) {
	for _, a := range r.code.confining {
		key += a.role + "\x00"
	}
	if own := r.code.own; r.code.anonymous {
		key += "\x00" + r.member.Session + "\x00" + own.GetSessionRole() + "\x00" + own.GetSubject()
	}
	return key
}

// EnterBlock starts a DO block, which belongs to the code that contains it. The caller must Restore
// the rights afterwards.
func (s *State) EnterBlock() {
	if c := &s.code; !c.running {
		c.running, c.caller = true, s.Member.Role
	}
}

// EnterDefinition starts code that a role has chosen, such as the triggers of its table. It runs
// with the current user's privileges. The caller must Restore the rights afterwards.
func (s *State) EnterDefinition(owner string) {
	s.EnterBlock()
	c := &s.code
	a, collective := s.authorOf(owner)
	if c.own, c.watching = nil, nil; !collective {
		c.collective, c.pins = "", nil
	} else if c.collective != owner || c.pins == nil {
		c.collective, c.pins = owner, s.Members().Joint().LoadPins(owner)
	}
	if a.party == s.partyOf(s.Member.Role) {
		return
	}
	if c.borrowed {
		s.withholdIdentity()
	}
	if !slices.Contains(c.confining, a) {
		c.confining = append(slices.Clip(c.confining), a)
	}
}

// withholdIdentity makes the current user the session's, without a subject or a key.
func (s *State) withholdIdentity() {
	s.Member.Session, s.Subject = "", ""
	s.code.borrowed, s.code.anonymous, s.code.caller = false, true, s.Member.Role
}

// EnterRoutine starts a routine, as a trigger of the table if that is not nil. If it succeeds, the
// caller must pass the routine's outcome through Leave.
func (s *State) EnterRoutine(
	f *catalog.Function, definer bool, table *catalog.Relation,
) *tx.Reject {
	outer := s.Rights()
	s.Entered++
	if table != nil && table.Owner != f.Owner {
		s.EnterDefinition(table.Owner)
	}
	confining := s.code.confining
	s.EnterDefinition(f.Owner)
	c := &s.code
	if c.call == nil {
		c.call, c.callSchema = f, s.Catalog().SchemaName(f.Schema)
	}
	if s.Observe != nil {
		// A script pins its own routines only at its end, and the others approve what they use.
		if s.Observe(f.ID); s.X.Catalog.FunctionByID(f.ID) != f {
			c.pins = nil
		}
	}
	if !definer {
		return nil
	}
	rej := s.mayFire(f, table)
	if rej == nil {
		rej = s.enterDefiner(f, confining)
	}
	if rej != nil {
		s.Restore(outer)
	} else if table != nil { // it gets the rows as OLD and NEW
		c.used[table.ID] = true
	}
	return rej
}

// mayFire checks that the owner of a table still has EXECUTE on a definer of another party, which
// is its trigger. table is nil for a call.
func (s *State) mayFire(f *catalog.Function, table *catalog.Relation) *tx.Reject {
	if table == nil || table.Owner == f.Owner || s.X.Rules.Has(legacy.EverybodyCallsDefiners) ||
		s.partyOf(table.Owner) == s.partyOf(f.Owner) {
		return nil
	}
	return Refusal(s.Readers(s.Catalog()).Check(table.Owner, []plan.Reading{{Relation: f.ID}}))
}

func (s *State) enterDefiner(f *catalog.Function, confining []author) *tx.Reject {
	c := &s.code
	if rej := s.confinedTo(confining, f.Owner, "call "+f.Name); rej != nil {
		return rej
	}
	i, err := auth.LoadInfo(s.System(units.KindAuth), f.Owner)
	// The network also owns what others have abandoned or left behind.
	if Refusal(err) != nil || i.Absent || c.pins != nil && !c.pins.Has(f.ID) {
		rej := tx.RejectSQL("42501", txt.Sprintf("nobody lends the privileges of %q to %s", f.Owner,
			f.Name))
		rej.Hint = "Its owner is absent, or has inherited it. The owner can define it again."
		return rej
	}
	session := cmp.Or(s.Member.Session, s.Member.Role)
	c.borrowed = s.partyOf(session) != cmp.Or(i.Org, f.Owner)
	c.confining, c.used = nil, map[uint32]bool{}
	if f.Owner == s.Member.Role {
		return nil
	}
	c.lentTo = cmp.Or(c.lentTo, session)
	s.Member = auth.Member{
		Role: f.Owner, Org: i.Org, Rights: i.Rights & (auth.Create | auth.Modules),
		Gateway: s.Member.Gateway, Stamp: s.Member.Stamp, Session: session,
	}
	return nil
}

// CollectUsed returns a set that receives the relations whose rows later errors can quote, until
// the transaction is undone.
func (s *State) CollectUsed() map[uint32]bool {
	s.code.used = map[uint32]bool{}
	return s.code.used
}

// Resume continues with the rights of code that has returned, for an event that it has deferred.
// The caller must pass the outcome through Leave.
func (s *State) Resume(r Rights) {
	if s.Restore(r); r.code.used != nil {
		s.code.used = maps.Clone(r.code.used)
		s.Budget.Take(int64(len(r.code.used) / rightsPerUnit))
	}
}

// Leave restores the rights from before a call, and returns its error without the values that those
// rights do not allow to read.
func (s *State) Leave(outer Rights, definer bool, err *value.Error) *value.Error {
	used := s.code.used
	if s.Restore(outer); !definer || used == nil {
		return err
	}
	if s.code.used != nil {
		maps.Copy(s.code.used, used)
		s.Budget.Take(int64(len(used) / rightsPerUnit))
	}
	if err == nil || err.GetFields().Raised {
		return err
	}
	r := s.Readers(s.Catalog())
	defer s.payRights(r)
	for _, id := range slices.Sorted(maps.Keys(used)) {
		if r.Check(s.Member.Role, []plan.Reading{{Relation: id}}) != nil {
			return concealed(err)
		}
	}
	return err
}

// valueFree lists the SQLSTATEs and classes whose messages quote nothing but names and limits.
var valueFree = []string{"21", "23", "40", "42501", "53", "54", "57", "P0"}

func concealed(err *value.Error) *value.Error {
	f := err.GetFields()
	out := &value.Error{SQLState: err.SQLState, Msg: err.Msg, Fields: &f}
	f.Detail = ""
	begins := func(prefix string) bool { return strings.HasPrefix(err.SQLState, prefix) }
	if !slices.ContainsFunc(valueFree, begins) && err.Msg != tx.NeedsSession().Message {
		out.Msg = tx.HiddenFailure
		f.Hint = "Roles that can read all the relations that the routine uses see the full message."
	}
	return out
}

// CurrentKey returns the signer's key in hexadecimal, or "" if there is none or it is withheld.
// inText is set for a call in the text of a routine's statement.
func (s *State) CurrentKey(inText bool) string {
	if s.Signer == (auth.Key{}) || s.Member.Network ||
		s.code.anonymous && (!inText || s.code.own == nil) {
		return ""
	}
	return hex.EncodeToString(s.Signer[:])
}

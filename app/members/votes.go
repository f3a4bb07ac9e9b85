package members

import (
	"cmp"
	"fmt"
	"slices"

	"weir/app/auth"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/sql"
	"weir/stream/value"
)

const (
	// MaxOpen is the maximum number of open proposals of one organisation.
	MaxOpen = 4
	// VoteDays is the number of days for which a proposal stays open.
	VoteDays = 14
	// MaxProposal is the maximum length of a proposal's statement, in bytes.
	MaxProposal = 16 << 10
)

// The states of a proposal.
const (
	Open     = "open"
	Passed   = "passed"
	Rejected = "rejected"
	Failed   = "failed" // passed, but its statement was rejected
	Expired  = "expired"
)

// The columns of Proposals.
const (
	proposalID = iota
	proposalOrg
	proposalStatement
	proposalState
	proposalCode
	proposalYes
	proposalNo
	proposalNeeded
	proposalEnds
)

func init() {
	procedures["propose"] = propose
	procedures["vote"] = vote
}

// checkVoter rejects a signer that is not an admin of a member organisation.
func (s *State) checkVoter(who auth.Member) *tx.Reject {
	if rej := tx.AsReject(who.CheckAdmin()); rej != nil {
		return rej
	}
	return s.checkMember(who.Org)
}

func (s *State) checkMember(name string) *tx.Reject {
	if org := s.Row(&Orgs, text(name)); org == nil || org[1].S != Member {
		return tx.RejectSQL("42501", "organisation "+txt.Quote(name)+" is not a member")
	}
	return nil
}

// propose executes propose(statement, [role], [at]). It opens a proposal and casts its
// organisation's vote in favour.
func propose(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	if s.has(&Scripts) && (!args[1].IsNull() || !args[2].IsNull() || s.isScript(args[0].S)) {
		return s.proposeScript(who, args[0], args[1], args[2])
	}
	if rej := s.checkVoter(who); rej != nil {
		return rej
	}
	statement := args[0].S
	if args[0].IsNull() || len(statement) > MaxProposal {
		return tx.RejectSQL("54000", fmt.Sprintf("a proposal needs a statement of at most %d bytes",
			MaxProposal))
	}
	about, rej := s.subject(statement)
	if rej != nil {
		return rej
	}
	if rej := s.checkFeasible(statement, about); rej != nil {
		return rej
	}
	next, open := auth.LoadProposals(s.Auth)
	if s.openOf(who.Org, open, false) >= MaxOpen {
		return tx.RejectSQL("53400", txt.Sprintf(
			"organisation %q has %d open proposals, which is the fixed limit",
			who.Org, MaxOpen))
	}
	if rej := s.recordSubject(next, about.stmt); rej != nil {
		return rej
	}
	s.open(next, open, who.Org, statement, s.Now+days(VoteDays))
	return s.castVote(next, who.Org, true)
}

// openOf returns how many of the open proposals an organisation has made, counting either its
// scripts or the others.
func (s *State) openOf(org string, open []int64, scripts bool) (n int) {
	for _, id := range open {
		p := s.Row(&Proposals, number(id))
		if p[proposalOrg].S == org && (p[proposalEnds].I > s.Now || p[proposalState].S == Approved) &&
			scripts == (s.has(&Scripts) && s.CountOf(&Scripts, number(id)) > 0) {
			n++
		}
	}
	return n
}

// open adds a proposal without votes. id and open are the results of auth.LoadProposals.
func (s *State) open(id int64, open []int64, org, statement string, ends int64) {
	s.Put(&Proposals, number(id), text(org), text(statement), text(Open), value.Datum{},
		number(0), number(0), number(0), value.NewTimestampTZ(ends))
	auth.SetProposals(s.Auth, id+1, append(open, id))
	s.Notices = append(s.Notices, tx.Notice{
		SQLState: "00000", Message: fmt.Sprintf("this is proposal %d", id),
		Hint: fmt.Sprintf("Others agree with CALL vote(%d, true).", id),
	})
}

// vote executes vote(proposal, yes, [digest]). It replaces the organisation's earlier vote.
func vote(s *State, who auth.Member, args []value.Datum) *tx.Reject {
	if sc := s.Script(args[0].I); sc != nil && !args[1].IsNull() {
		return s.approve(who, sc, args[1].Bool(), args[2])
	}
	if rej := s.checkVoter(who); rej != nil {
		return rej
	}
	if args[0].IsNull() || args[1].IsNull() {
		return tx.RejectSQL("22004", "vote needs the number of a proposal, and true or false")
	}
	p := s.Row(&Proposals, args[0])
	switch {
	case p == nil:
		return tx.RejectSQL("22023", fmt.Sprintf("proposal %d does not exist", args[0].I))
	case p[proposalState].S != Open || slices.Contains(s.Agenda.Passed, args[0].I):
		return tx.RejectSQL("55000", fmt.Sprintf("proposal %d is not open any more", args[0].I))
	case p[proposalEnds].I <= s.Now:
		return tx.RejectSQL("55000", fmt.Sprintf("proposal %d has expired", args[0].I))
	}
	if s.has(&Scripts) {
		if rej := checkDigest(&Script{ID: args[0].I, Text: p[proposalStatement].S}, args[2]); rej != nil {
			return rej
		}
	}
	return s.castVote(args[0].I, who.Org, args[1].Bool())
}

// castVote records a vote, and puts the proposal on the agenda if it now passes. A proposal whose
// statement no longer binds fails immediately. Otherwise it might bind again at the end of the
// block, and run without the required majority.
func (s *State) castVote(id int64, org string, yes bool) *tx.Reject {
	p := s.Row(&Proposals, number(id))
	what, rej := s.subject(s.currentText(id, p[proposalStatement].S))
	if rej != nil {
		s.close(id, Failed, rej.SQLState)
		return nil
	}
	if what.against == org {
		return tx.RejectSQL("42501", "organisation "+txt.Quote(org)+
			" has no vote on whether it stays")
	}
	s.Put(&Votes, number(id), text(org), value.NewBool(yes))
	s.explainRemoval(what.against)
	tally := s.tally(id, what)
	p = slices.Clone(p)
	p[proposalYes], p[proposalNo] = number(tally.yes), number(tally.no)
	p[proposalNeeded] = number(tally.needed())
	s.Put(&Proposals, p...)
	switch {
	case tally.passes():
		s.Agenda.Passed = append(s.Agenda.Passed, id)
	case !tally.open():
		s.close(id, Rejected, "")
	}
	return nil
}

// subject describes the statement of a proposal.
type subject struct {
	stmt    sql.Statement
	against string // the organisation to be removed, if any
	great   bool   // changes membership or voting rules, so great_pass applies
}

// subject binds the statement of a proposal, and rejects kinds of statement that cannot be
// proposed.
func (s *State) subject(statement string) (subject, *tx.Reject) {
	stmt, rej := s.Bind(statement)
	if rej != nil {
		return subject{}, rej
	}
	if rej := checkNoUserFunctions(stmt); rej != nil {
		return subject{}, rej
	}
	switch st := stmt.(type) {
	case *sql.AlterView, *sql.Server:
		return subject{stmt: st}, nil
	case *sql.AlterSystem:
		return subject{stmt: st, great: greatParameters[st.Name]}, nil
	case *sql.CreateRole, *sql.AlterRole, *sql.AlterDatabase:
		return subject{stmt: st, great: true}, nil
	case *sql.Drop, *sql.DropFunction, *sql.DropModel: // of what the network has inherited
		if s.Rules.Supports(feature.VotedDrops) {
			return subject{stmt: st, great: true}, nil
		}
	case *sql.DropSchema:
		if !s.Rules.Has(legacy.SchemasOutliveMembers) {
			return subject{stmt: st, great: true}, s.checkAbandoned(st)
		}
	case *sql.DropRole:
		if len(st.Names) == 1 {
			return subject{stmt: st, great: true, against: st.Names[0]}, nil
		}
	case *sql.Call:
		if st.Name == "upgrade" {
			return subject{stmt: st, great: true}, nil
		}
	}
	rej = tx.RejectSQL("42501", stmt.Tag()+" cannot be proposed")
	rej.Hint = "A vote admits an organisation (CREATE ROLE), removes one (DROP ROLE), changes its " +
		"quota (ALTER ROLE) or a parameter (ALTER SYSTEM), suspends a view or resumes it, or plans " +
		"an upgrade (CALL upgrade)."
	return subject{}, rej
}

// checkNoUserFunctions rejects a statement that calls a user-defined function. Its owner could
// replace the body, and so change without a vote what the members had agreed on.
func checkNoUserFunctions(stmt sql.Statement) *tx.Reject {
	if !stmt.Common().Functions {
		return nil
	}
	return tx.RejectSQL("42501", "a proposal or a policy cannot call user-defined functions")
}

// checkFeasible rejects a proposal that could not be executed now.
func (s *State) checkFeasible(statement string, about subject) *tx.Reject {
	if st, ok := about.stmt.(*sql.AlterSystem); ok {
		return s.checkAlterSystem(st)
	}
	if s.Rules.Has(legacy.HopelessProposalsOpen) || s.Executor == nil {
		return nil
	}
	if about.against == "" {
		return s.Executor.Try(statement)
	}
	// A removal is not metered, so a single member must not be able to have it tried.
	i, rej := s.info(about.against)
	if rej == nil && !i.Organisation() {
		return foreignRole(i)
	}
	return cmp.Or(rej, s.checkNotOfNetwork(auth.Member{Network: true}, about.stmt))
}

// greatParameters need the same majority as membership changes, because they determine who can
// vote.
var greatParameters = map[string]bool{
	"policy": true, "epoch_ms": true, "evidence_ms": true, "power_unit": true, "seats": true,
	"pass": true, "great_pass": true, "ready_power": true,
}

// tally is the vote count of a proposal. The majority is relative to all eligible votes, not just
// those cast.
type tally struct {
	yes, no, all int64
	without      int64 // votes of the organisation to be removed
	sixths       int64 // sixths of all that yes must exceed
}

// passes reports whether the proposal has enough votes. If one of three organisations is to be
// removed, the other two decide.
func (t tally) passes() bool {
	others := t.without > 0 && t.yes == t.all-t.without && t.yes*3 >= t.all*2
	return t.yes*6 > t.all*t.sixths || others
}

// needed returns the minimum number of votes with which the proposal passes.
func (t tally) needed() int64 {
	least := t.all*t.sixths/6 + 1
	if others := t.all - t.without; t.without > 0 && others < least && others*3 >= t.all*2 {
		return others
	}
	return least
}

// open reports whether the proposal can still pass.
func (t tally) open() bool {
	t.yes = t.all - t.without - t.no
	return t.passes()
}

// tally recounts the votes with the current weight of each organisation.
func (s *State) tally(id int64, about subject) (t tally) {
	weights := s.weights()
	t.sixths = int64(s.Params.Pass)
	if about.great {
		t.sixths = int64(s.Params.GreatPass)
	}
	t.without = weights[about.against]
	//weir:unordered a sum does not depend on order
	for _, w := range weights {
		t.all += w
	}
	for _, v := range s.Rows(&Votes, number(id)) {
		w := weights[v[1].S]
		switch {
		case v[1].S == about.against:
		case v[2].Bool():
			t.yes += w
		default:
			t.no += w
		}
	}
	return t
}

// weights returns the voting weight of each member: 1 under the policy authority, and otherwise the
// power of its validators.
func (s *State) weights() map[string]int64 {
	out := map[string]int64{}
	policy, err := auth.LoadPolicy(s.Auth)
	same := err == nil && policy == auth.Authority
	for _, o := range s.Rows(&Orgs) {
		if o[1].S == Member {
			out[o[0].S] = 0
			if same {
				out[o[0].S] = 1
			}
		}
	}
	if same {
		return out
	}
	for _, v := range s.Rows(&Validators) {
		if _, member := out[v[validatorOrg].S]; member {
			out[v[validatorOrg].S] += v[validatorPower].I
		}
	}
	return out
}

// Statement returns the statement of a proposal.
func (s *State) Statement(id int64) string {
	return s.currentText(id, s.Row(&Proposals, number(id))[proposalStatement].S)
}

// AuthorOf returns the proposal and the approvers of a governance statement, for Definitions.
func (s *State) AuthorOf(id int64) (by Author) {
	if s.has(&Definitions) {
		by = Author{Proposal: id, Approvers: s.count(id, []string{s.Joint().Network}).yes}
	}
	return by
}

// RecordOutcome closes a passed proposal with the result of executing its statement.
func (s *State) RecordOutcome(id int64, rej *tx.Reject) {
	if rej != nil {
		s.close(id, Failed, rej.SQLState)
		return
	}
	s.close(id, Passed, "")
}

func (s *State) close(id int64, state, code string) {
	p := slices.Clone(s.Row(&Proposals, number(id)))
	p[proposalState], p[proposalCode] = text(state), value.Datum{} // that of an earlier attempt
	if code != "" {
		p[proposalCode] = text(code)
	}
	s.Put(&Proposals, p...)
	if !s.Rules.Has(legacy.RenamingEvadesVote) {
		s.Auth.Delete(auth.SubjectKey(id))
	}
	s.closeScript(id)
	next, open := auth.LoadProposals(s.Auth)
	auth.SetProposals(s.Auth, next, slices.DeleteFunc(open, func(o int64) bool { return o == id }))
}

// expire closes the proposals whose voting period has ended.
func (s *State) expire() {
	_, open := auth.LoadProposals(s.Auth)
	for _, id := range slices.Clone(open) {
		if p := s.Row(&Proposals, number(id)); p[proposalEnds].I <= s.Now && p[proposalState].S == Open {
			s.close(id, Expired, "")
		}
	}
}

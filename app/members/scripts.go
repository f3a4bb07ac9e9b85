package members

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"weir/app/auth"
	"weir/app/joint"
	"weir/app/tx"
	"weir/internal/txt"
	"weir/stream/sql"
	"weir/stream/value"
)

// A script is a proposal of DDL and DML statements that run atomically as a joint role or as the
// network. It has a row in both Proposals and Scripts. It runs in the transaction of the deciding
// vote, or else at the end of the first block at or after its agreed time.

const (
	// MaxScriptBytes is the maximum length of a script.
	MaxScriptBytes = 256 << 10
	// MaxOpenScripts is the maximum number of open or scheduled scripts of one organisation.
	MaxOpenScripts = 16
	// MaxScheduleDays is how far ahead a script can be scheduled.
	MaxScheduleDays = 750
)

// Approved is the state of a script that has enough approvals, and waits for its time.
const Approved = "approved"

// The columns of Scripts.
const (
	scriptProposal = iota
	scriptRole
	scriptText
	scriptRunAt
	scriptParties
	scriptDigest
	scriptMissing
)

// Script is a proposed script.
type Script struct {
	ID   int64
	Role string // the joint role, or the network's own
	Text string
	At   int64 // the agreed time in Unix microseconds, or 0 to run at once
	// Parties lists the organisations and collectives that must approve, in ascending order. It has
	// Role, unless the script creates that.
	Parties   []string
	Approvers []string // the organisations that are in favour
}

// Digest identifies all that a member approves, in hexadecimal. A governance statement has the
// digest of a Script with nothing but its Text.
func (sc *Script) Digest() string {
	b := binary.BigEndian.AppendUint64([]byte("weir/script/1"), uint64(sc.At))
	for _, part := range append([]string{sc.Role, sc.Text}, sc.Parties...) {
		b = append(binary.BigEndian.AppendUint32(b, uint32(len(part))), part...)
	}
	sum := sha256.Sum256(b)
	return hex.EncodeToString(sum[:])
}

// Executor runs statements for the votes of one transaction.
type Executor interface {
	// Plan executes a new script and rolls it back. It completes sc.Role and sc.Parties.
	Plan(sc *Script) (joint.Dependencies, *tx.Reject)
	// Run executes an approved script. It rolls back one that has an agreed time.
	Run(sc *Script) *tx.Reject
	// Try executes a governance statement as the network, and rolls it back.
	Try(statement string) *tx.Reject
	// Written reports whether the block has changed the rows of a table.
	Written(table uint32) bool
}

// Script returns the script of a proposal, or nil if it is a governance statement.
func (s *State) Script(id int64) *Script {
	if !s.has(&Scripts) {
		return nil
	}
	row := s.Row(&Scripts, number(id))
	if row == nil {
		return nil
	}
	return &Script{
		ID: id, Role: row[scriptRole].S, Text: row[scriptText].S, At: row[scriptRunAt].I,
		Parties: Texts(row[scriptParties]), Approvers: s.count(id, Texts(row[scriptParties])).yes,
	}
}

// isScript reports whether a proposal for the network is a script, rather than one of the
// statements that govern it.
func (s *State) isScript(statement string) bool {
	stmt, _ := s.Bind(statement)
	switch st := stmt.(type) {
	case *sql.CreateRole:
		return st.Joint != nil
	case *sql.AlterRole:
		return st.Joint != nil
	case *sql.DropSchema:
		return s.checkAbandoned(st) != nil
	case *sql.Drop, *sql.DropFunction, *sql.DropModel: // a script can ask further owners
		return s.Executor != nil && s.Executor.Try(statement) != nil
	case *sql.AlterView, *sql.Server:
		return false
	}
	return !Handles(stmt)
}

// proposeScript opens a script, and casts the proposer's vote in favour.
func (s *State) proposeScript(who auth.Member, statements, role, at value.Datum) *tx.Reject {
	if rej := s.checkApprover(who); rej != nil {
		return rej
	}
	sc := &Script{Role: role.S, Text: s.withSettings(statements.S), At: at.I}
	if statements.IsNull() || len(sc.Text) > MaxScriptBytes {
		return tx.RejectSQL("54000", fmt.Sprintf("a proposal needs a script of at most %d bytes",
			MaxScriptBytes))
	}
	if !at.IsNull() && (at.I <= s.Now || at.I > s.Now+days(MaxScheduleDays)) {
		return tx.RejectSQL("22023", fmt.Sprintf("a script must be scheduled for a time within the "+
			"next %d days", MaxScheduleDays))
	}
	var open []int64
	if sc.ID, open = auth.LoadProposals(s.Auth); s.openOf(who.Org, open, true) >= MaxOpenScripts {
		return tx.RejectSQL("53400", txt.Sprintf("organisation %q has %d open or scheduled scripts, "+
			"which is the fixed limit", who.Org, MaxOpenScripts))
	}
	if s.Executor == nil { // only a block can try the script
		return nil
	}
	dependencies, rej := s.Executor.Plan(sc)
	if rej != nil {
		return rej
	}
	s.Joint().Save(sc.ID, dependencies)
	if !slices.Contains(sc.Parties, sc.Role) {
		s.Auth.Set(auth.SubjectKey(sc.ID), append([]byte{subjectNewcomer}, sc.Role...))
	}
	ends, shown := s.Now+days(VoteDays), sc.Text
	if sc.At != 0 {
		ends = min(ends, sc.At)
		s.Auth.Set(auth.DueKey(sc.At, sc.ID), []byte{1})
	}
	if len(shown) > MaxProposal {
		shown = "-- a long script; see weir_scripts"
	}
	s.open(sc.ID, open, who.Org, shown, ends)
	s.Put(&Scripts, number(sc.ID), text(sc.Role), text(sc.Text), at, texts(sc.Parties),
		text(sc.Digest()), texts(nil))
	return s.voteOnScript(sc, who.Org, true)
}

func days(n int64) int64 { return n * 24 * time.Hour.Microseconds() }

// withSettings puts the proposer's settings at the start of a script, where the others see them.
func (s *State) withSettings(script string) string {
	var b strings.Builder
	for _, name := range s.settings.Changed() {
		b.WriteString("SET " + name + " = '" + s.settings.Get(name) + "';\n")
	}
	return b.String() + script
}

func (s *State) checkApprover(who auth.Member) *tx.Reject {
	return cmp.Or(rejection(who.CheckApprover()), s.checkMember(who.Org))
}

// approve executes vote(proposal, yes, [digest]) for a script.
func (s *State) approve(who auth.Member, sc *Script, yes bool, digest value.Datum) *tx.Reject {
	if rej := s.checkApprover(who); rej != nil {
		return rej
	}
	switch p := s.Row(&Proposals, number(sc.ID)); {
	case p[proposalState].S == Approved:
	case p[proposalState].S != Open:
		return tx.RejectSQL("55000", fmt.Sprintf("proposal %d is not open any more: it has the state %s",
			sc.ID, p[proposalState].S))
	case p[proposalEnds].I <= s.Now:
		return tx.RejectSQL("55000", fmt.Sprintf("proposal %d has expired", sc.ID))
	}
	if rej := checkDigest(sc, digest); rej != nil || s.Executor == nil {
		return rej
	}
	if yes {
		if rej := s.Joint().CheckCurrent(s.Defined, sc.ID, s.Executor.Written); rej != nil {
			return rej
		}
	}
	return s.voteOnScript(sc, who.Org, yes)
}

// checkDigest rejects a vote that was meant for another proposal.
func checkDigest(sc *Script, digest value.Datum) *tx.Reject {
	if digest.IsNull() || strings.EqualFold(digest.S, sc.Digest()) {
		return nil
	}
	rej := tx.RejectSQL("22023", fmt.Sprintf("proposal %d does not have that digest", sc.ID))
	rej.Hint = "It is not what you were shown. Read it on a node that you trust."
	return rej
}

// voteOnScript records a vote. If that decides the script, it runs or schedules it. A script that
// fails thus rejects the vote, whose signer learns the cause.
func (s *State) voteOnScript(sc *Script, org string, yes bool) *tx.Reject {
	s.Put(&Votes, number(sc.ID), text(org), value.NewBool(yes))
	was := s.Row(&Proposals, number(sc.ID))
	c := s.recount(sc)
	switch {
	case !slices.Contains(c.voters, org):
		return tx.RejectSQL("42501", txt.Sprintf("organisation %q has no vote on a script for %q",
			org, sc.Role))
	case !c.canPass || !yes && org == was[proposalOrg].S:
		s.close(sc.ID, Rejected, "")
	case !c.passes:
		s.notice(fmt.Sprintf("proposal %d waits for %s", sc.ID, strings.Join(c.missing, ", ")))
	case was[proposalState].S == Approved:
	case sc.At != 0:
		s.notice(fmt.Sprintf("proposal %d is approved, and will run at %s", sc.ID,
			value.Settings{}.Format(value.NewTimestampTZ(sc.At))))
		return s.Executor.Run(sc)
	default:
		if rej := s.Executor.Run(sc); rej != nil {
			return rej
		}
		s.notice(fmt.Sprintf("proposal %d is approved, and has run", sc.ID))
		s.close(sc.ID, Passed, "")
	}
	return nil
}

func (s *State) notice(message string) {
	s.Notices = append(s.Notices, tx.Notice{SQLState: "00000", Message: message})
}

// scriptCount is the vote count of a script.
type scriptCount struct {
	// These list organisations in ascending order. Those that are missing have not voted, and belong
	// to a party that has not approved yet.
	voters, yes, no, missing []string
	needed                   int // at least so many votes in favour
	passes, canPass          bool
}

// count counts the votes by the present members and thresholds of the parties, all of which must
// approve.
func (s *State) count(id int64, parties []string) scriptCount {
	votes := map[string]bool{}
	for _, v := range s.Rows(&Votes, number(id)) {
		votes[v[1].S] = v[2].Bool()
	}
	c, lacking := scriptCount{passes: true, canPass: true}, 0
	for _, party := range parties {
		voters, threshold := s.electorate(party)
		var yes, no, silent []string
		for _, org := range voters {
			switch vote, voted := votes[org]; {
			case !voted:
				silent = append(silent, org)
			case vote:
				yes = append(yes, org)
			default:
				no = append(no, org)
			}
		}
		passes, canPass := len(yes) >= threshold, len(yes)+len(silent) >= threshold
		if party == s.Joint().Network { // its votes have weights
			t := s.tally(id, subject{great: true})
			passes, canPass = t.passes(), t.open()
		}
		if !passes {
			c.missing, lacking = append(c.missing, silent...), max(lacking, threshold-len(yes), 1)
		}
		c.passes, c.canPass = c.passes && passes, c.canPass && canPass
		c.voters, c.yes, c.no = append(c.voters, voters...), append(c.yes, yes...), append(c.no, no...)
	}
	for _, list := range []*[]string{&c.voters, &c.yes, &c.no, &c.missing} {
		slices.Sort(*list)
		*list = slices.Compact(*list)
	}
	c.needed = len(c.yes) + lacking
	return c
}

// electorate returns the organisations that vote for a party, and how many of them must approve.
func (s *State) electorate(party string) (voters []string, threshold int) {
	if j := s.jointRole(party); j != nil {
		return j.Members, j.Approvals
	}
	if party != s.Joint().Network {
		if s.checkMember(party) != nil && !s.isAbsent(party) { // an absent one can still return
			return nil, 1
		}
		return []string{party}, 1
	}
	for _, org := range s.Rows(&Orgs) {
		if org[1].S == Member {
			voters = append(voters, org[0].S)
		}
	}
	return voters, len(voters)*int(s.Params.GreatPass)/6 + 1
}

// recount counts the votes on an open or approved script, and writes the result to its rows and to
// sc.Approvers.
func (s *State) recount(sc *Script) scriptCount {
	c := s.count(sc.ID, sc.Parties)
	p := slices.Clone(s.Row(&Proposals, number(sc.ID)))
	p[proposalYes], p[proposalNo] = number(int64(len(c.yes))), number(int64(len(c.no)))
	p[proposalNeeded], p[proposalState] = number(int64(c.needed)), text(Open)
	if c.passes && sc.At != 0 {
		p[proposalState] = text(Approved)
	}
	s.Put(&Proposals, p...)
	row := slices.Clone(s.Row(&Scripts, number(sc.ID)))
	row[scriptMissing], sc.Approvers = texts(c.missing), c.yes
	s.Put(&Scripts, row...)
	return c
}

// withdrawApprovals deletes an organisation's approvals of the scripts that have not run, after a
// key that could have given them was stolen.
func (s *State) withdrawApprovals(org string) {
	_, open := auth.LoadProposals(s.Auth)
	for _, id := range open {
		if v := s.Row(&Votes, number(id), text(org)); v == nil || !v[2].Bool() {
			continue
		}
		if sc := s.Script(id); sc != nil {
			s.Delete(&Votes, number(id), text(org))
			s.reopenVoting(sc)
			s.recount(sc)
			s.Notices = append(s.Notices, tx.Notice{
				SQLState: "01000",
				Message:  fmt.Sprintf("the approval of proposal %d is withdrawn", id),
				Hint:     fmt.Sprintf("Approve it again if it was genuine: weir vote yes %d.", id),
			})
		}
	}
}

// reopenVoting starts a new voting period for an approved script. Its first one may have ended long
// ago, and the script would then expire before a withdrawn approval could be repeated.
func (s *State) reopenVoting(sc *Script) {
	if p := slices.Clone(s.Row(&Proposals, number(sc.ID))); p[proposalState].S == Approved {
		p[proposalEnds] = value.NewTimestampTZ(min(s.Now+days(VoteDays), sc.At))
		s.Put(&Proposals, p...)
	}
}

// NextDue returns the approved script with the earliest time that has come, or nil. It closes those
// before it that lack approvals. The caller must pass the result to RecordOutcome.
func (s *State) NextDue() *Script {
	for s.has(&Scripts) {
		id := int64(0)
		s.Auth.Scan(auth.DueKey(0, 0), auth.DueKey(s.Now+1, 0), func(key, _ []byte) bool {
			id = int64(binary.BigEndian.Uint64(key[len(key)-8:]))
			return false
		})
		if id == 0 {
			break
		}
		sc := s.Script(id)
		if s.Row(&Proposals, number(id))[proposalState].S == Approved && s.recount(sc).passes {
			return sc
		}
		s.close(id, Expired, "")
	}
	return nil
}

// closeScript deletes what a script needs only while it is open.
func (s *State) closeScript(id int64) {
	if !s.has(&Scripts) {
		return
	}
	row := slices.Clone(s.Row(&Scripts, number(id)))
	if row == nil {
		return
	}
	s.Joint().Forget(id)
	s.Auth.Delete(auth.DueKey(row[scriptRunAt].I, id))
	row[scriptMissing] = texts(nil)
	s.Put(&Scripts, row...)
}

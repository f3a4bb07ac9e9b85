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
	Removes   string   // the organisation that it removes, if it is a scheduled removal
	Readers   []byte   // of what it hands over, once it has been executed; see ddl.Handover
	Schedule           // of one with a time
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
	// Plan executes a new script and rolls it back. It sets sc.Role, sc.Parties and sc.Recurs.
	Plan(sc *Script) (joint.Dependencies, *tx.Reject)
	// Run executes an approved script. It rolls back one that has an agreed time.
	Run(sc *Script) *tx.Reject
	// Try executes a governance statement as the network, and rolls it back.
	Try(statement string) *tx.Reject
	// Written reports whether the block has changed the contents of a relation.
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
		Schedule: s.schedule(id, row[scriptRunAt].I), Removes: s.removedBy(id),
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
	sc.Schedule = Schedule{Due: at.I, TryAt: at.I}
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
	if rej := s.recordRemoval(sc, statements.S); rej != nil {
		return rej
	}
	dependencies, rej := s.Executor.Plan(sc)
	if rej != nil {
		return rej
	}
	s.Joint().Save(s.Catalog, sc.ID, dependencies)
	s.saveReaders(sc)
	if !slices.Contains(sc.Parties, sc.Role) {
		s.Auth.Set(auth.SubjectKey(sc.ID), append([]byte{subjectNewcomer}, sc.Role...))
	}
	ends, shown := s.Now+days(VoteDays), sc.Text
	if sc.At != 0 {
		ends = min(ends, sc.At)
		s.reschedule(sc, sc.Schedule)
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
	s.forgetReaders(id)
	s.unschedule(id, row[scriptRunAt].I)
	row[scriptMissing] = texts(nil)
	s.Put(&Scripts, row...)
}

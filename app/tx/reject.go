package tx

import (
	"crypto/sha256"
	"errors"
	"fmt"

	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/protocol"
)

// Reject says why a transaction, a statement or a piece of genesis is refused: it is wrong,
// nothing has changed, and every replica refuses it for the same reason. Code and SQLState are
// agreed; Message is for people, and enters hashed bytes only if a routine stores it.
type Reject struct {
	Code     uint32 // one of the Code constants
	SQLState string // five characters
	Message  string // one sentence
	Detail   string // more about it, or empty
	Hint     string // what to do instead, or empty
	Context  string // the routines in which it occurred, a line for each
	Raised   bool   // RAISE has chosen the SQLSTATE
	Expected uint64 // of SEQ codes: the lane's next sequence number, of STAMP: its bits, else 0
	Row      uint32 // of a part of a load: the row that is to blame, from 1 on; 0: none

	// Operation is the one that failed, from 1, if the transaction has several; else 0.
	Operation int `json:"-"`

	// Notices are those that routines had raised before.
	Notices []Notice

	// Private: it is about relations that only the session has.
	Private bool

	// Needs is a role whose approval would lift the rejection of a statement in a script, or "".
	Needs string

	// Example is a row that has caused the rejection, or nil. It must not leave the node as it is.
	Example *Example `json:"-"`

	// Object is what a violated constraint is about. Programs go by it; no hashed bytes have it.
	Object
}

// Example is a detail for those clients that may read all of a relation.
type Example struct {
	Relation uint32
	Detail   string
}

// Object names what an error is about, as the fields of PostgreSQL's errors do; "": nothing.
type Object struct {
	Schema, Table, Column, DataType, Constraint string
}

// Error implements error.
func (r *Reject) Error() string { return r.SQLState + ": " + r.Message }

// Name returns the stable name of the code, such as SEQ_GAP.
func (r *Reject) Name() string {
	info, _ := Info(r.Code)
	return info.Name
}

// Rejectf makes a rejection with the SQLSTATE that belongs to the code. The code must be in the
// table and must have a SQLSTATE of its own.
func Rejectf(code uint32, format string, args ...any) *Reject {
	info, ok := Info(code)
	invariant.Check(ok && info.SQLState != "", "rejection code %d has no SQLSTATE", code)
	return &Reject{Code: code, SQLState: info.SQLState, Message: txt.Sprintf(format, args...)}
}

// RejectSQL makes the rejection of a statement that failed with a SQLSTATE of its own.
func RejectSQL(sqlState, message string) *Reject {
	invariant.Check(len(sqlState) == 5, "SQLSTATE %q does not have five characters", sqlState)
	return &Reject{Code: CodeSQL, SQLState: sqlState, Message: message}
}

// ShownDiffers refuses a transaction whose program has been shown what is not so any more.
func ShownDiffers() *Reject {
	rej := Rejectf(CodeShownDiffers, "could not serialize access due to concurrent update")
	rej.Hint = "The transaction might succeed if retried."
	return rej
}

// StaleCursorRow returns the rejection of a fetch from a locking cursor whose row has changed.
// Cursors compute their rows in advance, whereas PostgreSQL would skip such a row.
func StaleCursorRow() *Reject {
	rej := RejectSQL("0A000", "fetching a row that has changed since its cursor with FOR UPDATE "+
		"or FOR SHARE was opened is not supported")
	rej.Hint = "Fetch the row before changing it. If the cursor locks a table through a view or a " +
		"subquery, any write to that table counts, so name the table itself in FROM."
	return rej
}

// ShownError is the digest of what a program sees of a statement that fails and that a savepoint
// catches. nil: the error is about the moment, the size of the transaction, this node or this
// session, and nobody compares it.
func ShownError(rej *Reject) []byte {
	if rej.Private {
		return nil
	}
	switch rej.SQLState[:2] {
	case "40", "53", "54", "55", "57", "58", "XX":
		return nil
	}
	sum := sha256.Sum256([]byte("error\x00" + rej.SQLState + rej.Constraint))
	return sum[:ShownSize]
}

// AsReject returns the rejection that err is or wraps, or nil. An error that is not a rejection
// is trouble of this node.
func AsReject(err error) *Reject {
	if r, ok := errors.AsType[*Reject](err); ok {
		return r
	}
	return nil
}

// NeedsUpgrade refuses a write to a network whose rules are not protocol.Rules.Writable. Its
// SQLSTATE blames no row, so that loaders and gateways keep their rows and set none aside.
func NeedsUpgrade(r protocol.Rules) *Reject {
	rej := RejectSQL("25006", fmt.Sprintf("the network runs protocol version %d, on which this "+
		"release accepts no writes: run weir upgrade", r.Version()))
	rej.Hint = "Each organisation runs it with its admin key. Queries and proofs work meanwhile."
	return rej
}

// At returns r as the rejection of operation i, counted from 0, in a transaction of n operations.
func (r *Reject) At(i, n int) *Reject {
	if n == 1 {
		return r
	}
	out := *r
	out.Operation = i + 1
	return &out
}

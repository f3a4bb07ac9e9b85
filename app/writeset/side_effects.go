package writeset

import (
	"slices"

	"weir/app/replicated"
	"weir/app/tx"
	"weir/stream/sql"
	"weir/stream/value"
)

// SideEffect is an append to a stream or a notification by a routine. It takes effect when the
// transaction commits. The side effects of a transaction form a linked list, newest first, so Undo
// discards them.
type SideEffect struct {
	// Stream is nil for a notification. Its Rows are valid, and Role has inserted them.
	Stream *replicated.Relation
	Role   string
	Writer string // "" for a routine
	Closes bool   // the producer closes after the rows
	Rows   [][]value.Datum
	// Load is set instead of Rows if they are in a load, and Earliest then has their least event time
	// for each watermark.
	Load     bool
	Earliest []int64

	Message tx.Message

	before *SideEffect
	size   int64 // bytes of the list up to here
}

// AddSideEffect records a side effect that holds the given number of bytes, and charges for them.
func (s *State) AddSideEffect(e SideEffect, bytes int64) {
	const entryBytes = 128
	s.Budget.Charge(0, entryBytes+bytes)
	e.before, e.size = s.sideEffects, s.sideEffects.bytes()+entryBytes+bytes
	s.sideEffects = &e
}

func (e *SideEffect) bytes() int64 {
	if e == nil {
		return 0
	}
	return e.size
}

// TakeSideEffects removes the side effects of the transaction, and returns them oldest first.
func (s *State) TakeSideEffects() (out []*SideEffect) {
	for ; s.sideEffects != nil; s.sideEffects = s.sideEffects.before {
		out = append(out, s.sideEffects)
	}
	slices.Reverse(out)
	return out
}

// HasAppended reports whether the transaction has rows for a stream that the current statement
// cannot be checked against: those of routines, and within a routine those of batches too.
func (s *State) HasAppended(stream uint32) bool {
	return s.InRoutine() && slices.Contains(s.Batches, stream) || s.routineAppended(stream)
}

func (s *State) routineAppended(stream uint32) bool {
	for e := s.sideEffects; e != nil; e = e.before {
		if s.Budget.Charge(0, savepointBytes); e.Stream != nil && e.Stream.Def.ID == stream {
			return true
		}
	}
	return false
}

// Locker grants the locks that routines ask for. Transactions in a block run one after the other,
// so such locks matter only towards sessions, whose transactions span several blocks.
type Locker interface {
	// LockAdvisory reports whether the transaction gets an advisory lock. try is set if its caller
	// does not want to wait for it.
	LockAdvisory(l tx.Lock, try bool) bool
	// LockTable is called for LOCK TABLE in a mode that excludes writers.
	LockTable()
	// LockRows is called for each statement of a routine, whether or not it locks any.
	LockRows(stmt sql.Statement, text string)
}

// InRoutine reports whether the current statement is one of a routine.
func (s *State) InRoutine() bool { return s.Routines != nil && s.Routines.Running() }

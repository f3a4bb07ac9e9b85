package subscribe

import "time"

// Statement is one that a node runs itself: *Subscribe, *Declare, *Fetch or *Close.
type Statement interface{ isStatement() }

// subscribe asks for the changes of a relation.
type subscribe struct {
	Query      string // for the session, with AS OF HEIGHT where the statement has it
	Copy       string // COPY of another query in the same format, for the session; "": no COPY
	AsOf, UpTo int64  // heights; -1: not given
	Upsert     bool   // ENVELOPE UPSERT
	NoSnapshot bool   // WITH (SNAPSHOT = false)
	Progress   bool   // WITH (PROGRESS)
}

// Declare names a cursor over changes.
type Declare struct {
	Name string
	Hold bool // it outlives its transaction block
	Of   *subscribe
}

// Fetch takes rows from a cursor.
type Fetch struct {
	Name    string
	Count   int64 // of rows at most; All for what there is
	Timeout time.Duration
	Waits   bool // Timeout is given; else it waits until there is a row
}

// all is the count of FETCH ALL.
const all = int64(1<<63 - 1)

// close ends a cursor, or all.
type close struct {
	Name string
	All  bool
}

func (*subscribe) isStatement() {}
func (*Declare) isStatement()   {}
func (*Fetch) isStatement()     {}
func (*close) isStatement()     {}

// part is a statement of a text.
type part struct {
	Text string // as written
	// Statement is nil for one that is the session's.
	Statement Statement
	// Ends: the session's statement may end a transaction block. Discards: it is DISCARD ALL.
	Ends, Discards bool
}

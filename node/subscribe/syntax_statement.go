package subscribe

import "time"

// Statement is a parsed SUBSCRIBE, DECLARE, FETCH or CLOSE. These run on the node, outside
// consensus.
type Statement interface{ isStatement() }

// subscribeStmt is a parsed SUBSCRIBE.
type subscribeStmt struct {
	Query string // query for the session to bind, including any AS OF HEIGHT
	// COPY of a dummy query with the same options, for the session to parse; "" without COPY
	Copy       string
	AsOf, UpTo int64 // heights; -1 if absent
	Upsert     bool  // ENVELOPE UPSERT
	NoSnapshot bool  // WITH (SNAPSHOT = false)
	Progress   bool  // WITH (PROGRESS)
}

// declareStmt is a parsed DECLARE, which names a cursor over a changefeed.
type declareStmt struct {
	Name string
	Hold bool // the cursor outlives its transaction
	Of   *subscribeStmt
}

// fetchStmt is a parsed FETCH.
type fetchStmt struct {
	Name    string
	Count   int64 // maximum number of rows, or fetchAll
	Timeout time.Duration
	Waits   bool // Timeout was specified; otherwise FETCH waits until there is a row
}

// fetchAll is the count of FETCH ALL.
const fetchAll = int64(1<<63 - 1)

// closeStmt is a parsed CLOSE.
type closeStmt struct {
	Name string
	All  bool
}

func (*subscribeStmt) isStatement() {}
func (*declareStmt) isStatement()   {}
func (*fetchStmt) isStatement()     {}
func (*closeStmt) isStatement()     {}

// part is one statement of a query text.
type part struct {
	Text string // as written
	// Statement is nil if the statement belongs to the session.
	Statement Statement
	// Ends is set if the session's statement may end an explicit transaction, and Discards if it is
	// DISCARD ALL.
	Ends, Discards bool
}

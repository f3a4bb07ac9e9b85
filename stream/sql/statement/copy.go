package statement

import (
	"weir/stream/expr"
	"weir/stream/value"
)

// Copy transfers rows from a client to a table or stream, or from a query to a client.
type Copy struct {
	Info
	Query    *Select  // the query of COPY ... TO STDOUT; nil for FROM STDIN
	Name     string   // name of the target relation
	Table    uint32   // ID of the target relation
	Into     string   // its quoted name, qualified if the network has several schemas
	Columns  []string // the columns of the input rows, in order
	Types    []value.Type
	Identity bool // the target has a column that requires OVERRIDING SYSTEM VALUE
	// The data format. Null is the text that represents NULL, and Delimiter separates values.
	CSV, Header bool
	Match       bool // FROM STDIN only: the header must list the columns in order
	Binary      bool // FROM STDIN only
	Encoding    string
	Delimiter   byte
	Null        string

	Quote, Escape byte // of CSV; 0 means the default
	ForceQuoteAll bool
	ForceQuote    []string // names of result columns
	// ForceNotNull and ForceNull have positions in Columns.
	ForceNotNull, ForceNull []int
	// Where selects the input rows. It reads Columns by position, and is nil if all rows are copied.
	Where expr.Expr
}

// Tag implements Statement.
func (*Copy) Tag() string { return "COPY" }

func (*Copy) isStatement() {}

// LoadPrefix is the prefix of the file name in COPY ... FROM 'load:...'.
const LoadPrefix = "load:"

// Attach inserts into a table the rows of a load, which were uploaded to the validators in parts
// beforehand, or which validators have computed. With Step, it instead advances that computation.
type Attach struct {
	Info
	Table uint32 // 0 with Statement, which may create the table
	Name  string // of the table
	Load  uint64
	// Statement is the text of the statement whose result the load holds, or "".
	Statement string
	// Next holds the statements that follow Statement on the same table, in a script.
	Next []string
	// Step is the number of rows to process, or 0 to attach the load.
	Step int
	// Patch specifies that the load of an UPDATE or DELETE holds only the affected rows.
	Patch bool
	// Parents specifies that the step checks the foreign keys of a complete load.
	Parents bool
	// Staged specifies a staged job, which names no table. If its step has no Statement, it has the
	// statements that follow in the transaction, whose random values depend on Nonce.
	Staged bool
	Nonce  uint64
	// Merge, unless it is 0, is the staged job for which the step copies a table.
	Merge uint64
}

// Tag implements Statement.
func (*Attach) Tag() string { return "COPY" }

func (*Attach) isStatement() {}

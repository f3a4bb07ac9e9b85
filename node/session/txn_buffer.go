package session

import (
	"cmp"
	"slices"

	"weir/app/statement"
	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/value"
)

// txnBuffer collects the stream rows, statements and notifications that are sent to the validators
// as one transaction. It enforces the protocol's size limits, taking into account that adjacent
// INSERT statements will be coalesced.
type txnBuffer struct {
	Limits     tx.Limits
	Rows       []Rows // at most one entry per stream
	Statements []bufferedStatement
	Messages   []tx.Message // sent by NOTIFY
	// MayGrow is set for as long as a staged job could execute the statements. Only memory then limits
	// them.
	MayGrow bool

	size       int // bytes of the statements and messages, as sent
	notified   int // bytes of the messages alone
	operations int // number of operations that they need
	lastSize   int // bytes of the last operation, while more rows can be coalesced into it
	tokens     int // tokens in the rows of the last operation
}

// Rows is a batch of rows for one stream, stored by column.
type Rows struct {
	Relation, Version uint32 // the stream's ID and schema version
	Cols              []*value.Vec
	N                 int
	Hold              WatermarkHold // set for one part of a restore

	created *newStream // set if the transaction has created the stream
	owned   bool       // nothing else refers to Cols, so rows can be appended in place

	// loads have the rows that precede Cols; see txn_stream_loads.go. ownsLoad is set if no savepoint
	// refers to the last of them, so that it can take more.
	loads    []*bulkLoad
	ownsLoad bool
}

// Slice returns the rows in the range [from, to).
func (r Rows) Slice(from, to int) Rows {
	cols := make([]*value.Vec, len(r.Cols))
	for i, c := range r.Cols {
		cols[i] = c.Slice(from, to)
	}
	return Rows{Relation: r.Relation, Version: r.Version, Cols: cols, N: to - from}
}

// bufferedStatement is a statement that validators will execute when the transaction commits.
type bufferedStatement struct {
	Text     string
	Path     []string      // the search path; nil means the role's default
	Role     string        // the role of SET ROLE, or ""
	Digest   []byte        // the result digest; empty accepts any result
	Insert   *simpleInsert // set if the statement is a simple INSERT
	Change   *tableChange  // set in a transaction, for some kinds of statements
	ReadOnly bool          // it changes nothing and is sent only to validate its digest
	Returned bool          // it has returned rows to the client
	// Volatile supplied the statement's sequence and random values when it ran locally, and is nil if
	// it has not. LastValues are the session's earlier sequence values, which validators need for
	// currval and lastval.
	Volatile   *VolatileSource
	LastValues []tx.Numbers
	Appended   []uint32 // the streams for which earlier statements have buffered rows

	rewritten string // the text for validators, if it differs from Text
	localOnly bool   // it involves only temporary relations and is not sent

	// Commutes is described in txn_commute.go. Inserts is set if the statement is an INSERT.
	Commutes, Inserts bool
	// Defines is set for DDL, and Attaches for the statement that attaches a load.
	Defines, Attaches bool
}

// setValidatorText sets the text that validators execute. An empty text means that the statement is
// not sent.
func (s *bufferedStatement) setValidatorText(text string) {
	if s.localOnly = text == ""; s.localOnly || text != s.Text {
		s.rewritten, s.Insert = text, nil
	}
}

// validatorText returns the text that validators execute.
func (s *bufferedStatement) validatorText() string {
	return statement.WithRole(cmp.Or(s.rewritten, s.Text), s.Role)
}

// coalescesWith reports whether the next statement's rows can be merged into this INSERT.
func (s *bufferedStatement) coalescesWith(next bufferedStatement) bool {
	return s.Insert != nil && next.Insert != nil && s.Insert.into == next.Insert.into
}

// Empty reports whether there is nothing to send. A transaction that only reads needs no consensus.
func (q *txnBuffer) Empty() bool {
	return len(q.Rows)+len(q.Messages) == 0 &&
		!slices.ContainsFunc(q.Statements,
			func(s bufferedStatement) bool { return !s.ReadOnly && !s.localOnly })
}

// Clone returns a copy to which rows and statements can be added independently.
func (q *txnBuffer) Clone() txnBuffer {
	out := *q
	out.Statements, out.Rows = slices.Clone(q.Statements), slices.Clone(q.Rows)
	out.Messages = slices.Clone(q.Messages)
	for i := range out.Rows {
		q.Rows[i].owned, out.Rows[i].owned = false, false
		q.Rows[i].ownsLoad, out.Rows[i].ownsLoad = false, false
	}
	return out
}

// Streams returns the streams for which it has rows.
func (q *txnBuffer) Streams() (ids []uint32) {
	for _, r := range q.Rows {
		ids = append(ids, r.Relation)
	}
	return ids
}

// AddRows adds rows for a stream, unless the transaction then has too many to hold.
func (q *txnBuffer) AddRows(r Rows) error {
	held, err := q.mergeRows(r)
	if err != nil {
		return err
	}
	return q.checkStreamSize(held.N, held.size())
}

var errStreamChanged = &pgwire.Error{
	SQLState: "40001", Message: "the columns of the stream have changed since the transaction began",
}

// mergeRows adds rows for a stream, and returns all that the buffer holds for it. They are merged
// into one batch, because a transaction may use each lane only once.
func (q *txnBuffer) mergeRows(r Rows) (*Rows, error) {
	i := slices.IndexFunc(q.Rows, func(o Rows) bool { return o.Relation == r.Relation })
	if i < 0 {
		if q.MayGrow = false; q.full(0) || len(q.Rows) == tx.MaxAppends {
			return nil, errTxnTooLarge
		}
		q.Rows = append(q.Rows, r)
		return &q.Rows[len(q.Rows)-1], nil
	}
	into := &q.Rows[i]
	if into.Version != r.Version || !into.created.same(r.created) {
		return nil, errStreamChanged
	}
	if !into.owned {
		into.Cols, into.owned = slices.Clone(into.Cols), true
		for c, v := range into.Cols {
			into.Cols[c] = value.NewVec(v.Type, into.N+r.N)
			into.Cols[c].AppendVec(v)
		}
	}
	for c, v := range into.Cols {
		v.AppendVec(r.Cols[c])
	}
	into.N += r.N
	return into, nil
}

// AddMessage adds a notification, unless an identical one is already buffered.
func (q *txnBuffer) AddMessage(m tx.Message) error {
	if slices.Contains(q.Messages, m) {
		return nil
	}
	bytes := len(m.Channel) + len(m.Payload)
	held := q.size
	if q.notified += bytes + operationBytes; q.MayGrow { // the statements can go in steps
		held = q.notified
	}
	if q.full(bytes) || len(q.Messages) >= q.Limits.Operations-1 ||
		held+bytes > q.Limits.HeaderBytes-headerReserve {
		return errTxnTooLarge
	}
	q.size, q.operations = q.size+bytes+operationBytes, q.operations+1
	q.Messages = append(q.Messages, m)
	return nil
}

// Add adds a statement.
func (q *txnBuffer) Add(s bufferedStatement) error {
	if s.localOnly {
		q.Statements = append(q.Statements, s)
		return nil
	}
	q.MayGrow = q.MayGrow && !s.Defines && !s.Attaches
	if n := len(q.Statements); n > 0 && q.Statements[n-1].coalescesWith(s) &&
		q.lastSize+len(", ")+len(s.Insert.rows) <= q.Limits.SQLBytes &&
		q.tokens+s.Insert.tokens <= maxInsertTokens {
		if !q.MayGrow && q.size+len(s.Insert.rows) > q.maxTextBytes() {
			return errTxnTooLarge
		}
		q.size, q.lastSize = q.size+len(", ")+len(s.Insert.rows), q.lastSize+len(", ")+len(s.Insert.rows)
		q.Statements, q.tokens = append(q.Statements, s), q.tokens+s.Insert.tokens
		return nil
	}
	if q.full(len(s.validatorText())) {
		return errTxnTooLarge
	}
	q.size, q.operations, q.lastSize = q.size+len(s.validatorText())+operationBytes, q.operations+1,
		len(s.validatorText())
	if s.Insert != nil {
		q.lastSize, q.tokens = max(q.lastSize, len(s.Insert.into)+len(s.Insert.rows)), s.Insert.tokens
	}
	q.Statements = append(q.Statements, s)
	return nil
}

const (
	// operationBytes is an upper bound on the encoded size of an operation, excluding its text.
	operationBytes = 48
	// headerReserve is the number of bytes of a transaction that are reserved for fields other than
	// rows and statements.
	headerReserve = 4 << 10
)

// full reports whether another operation with a text of the given size would exceed the limits of a
// transaction. The size limit never applies to the first statement.
func (q *txnBuffer) full(bytes int) bool {
	return !q.MayGrow && (len(q.Rows)+q.operations >= q.Limits.Operations ||
		len(q.Statements) > 0 && q.size+bytes+operationBytes > q.maxTextBytes())
}

// grown reports whether the buffer has exceeded the limits of one transaction.
func (q *txnBuffer) grown() bool {
	return q.operations > q.Limits.Operations || len(q.Statements) > 1 && q.size > q.maxTextBytes()
}

// mayExtend reports whether a statement may take the transaction beyond the work of a block. Among
// few statements, one that a job can execute is left to that, so that DDL can still follow.
func (q *txnBuffer) mayExtend(s bufferedStatement) bool {
	return q.MayGrow && !s.Defines && !s.Attaches &&
		(s.Change == nil || len(q.Statements) > maxScriptStatements)
}

// memory estimates the bytes that the statements hold.
func (q *txnBuffer) memory() int64 {
	const statementBytes = 512
	return int64(q.size + statementBytes*len(q.Statements))
}

// hasRoomFor reports whether the statements of another buffer fit into the same transaction.
func (q *txnBuffer) hasRoomFor(other *txnBuffer) bool {
	return len(q.Rows)+q.operations+other.operations <= q.Limits.Operations &&
		q.size+other.size <= q.maxTextBytes()
}

// maxTextBytes returns the limit on the total size of the statements. Whether they fit in the
// header after compression is known only when they are sent.
func (q *txnBuffer) maxTextBytes() int {
	return max(q.Limits.HeaderBytes-headerReserve, q.Limits.TextBytes)
}

// errTxnTooLarge means that the buffer has reached a limit of a transaction.
var errTxnTooLarge = &pgwire.Error{
	SQLState: "54000", Message: "the transaction exceeds the size limit",
	Hint: "With DDL, a large change or rows for a stream, or above READ COMMITTED, a transaction " +
		"holds at most 16,384 statements and 4 MiB of text, and has the work of one block. Split it.",
}

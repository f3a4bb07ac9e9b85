package session

import (
	"slices"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/value"
)

// FORMER PACKAGE buffer collects what a transaction block of a session sends as one signed body.
//
// In go rows of streams and texts of statements, each with what its program was shown; out come the
// operations, neighbouring INSERTs as one. It knows the limits of a body, and neither sessions nor
// signatures.

// body is what will be sent together.
type body struct {
	Limits     tx.Limits
	Rows       []BufferRows // at most one per stream
	Statements []Statement
	Messages   []tx.Message // of NOTIFY

	size     int // bytes of the statements as they are sent
	groups   int // operations that they are
	last     int // bytes of the last one, as long as rows can join it
	tokens   int // of these rows
	ddl, dml bool
}

// BufferRows are rows of one stream.
type BufferRows struct {
	Relation, Version uint32 // of the stream, and of its columns
	Cols              []*value.Vec
	N                 int
	Hold              Hold // of a part of a COPY
}

// Slice returns some of the rows.
func (r BufferRows) Slice(from, to int) BufferRows {
	cols := make([]*value.Vec, len(r.Cols))
	for i, c := range r.Cols {
		cols[i] = c.Slice(from, to)
	}
	return BufferRows{Relation: r.Relation, Version: r.Version, Cols: cols, N: to - from}
}

// Statement is one that validators will run.
type Statement struct {
	Text  string
	Path  []string // along which names are looked up; nil: that of the role
	Shown []byte   // a digest of what the program was shown; empty: whatever it is
	Plain *plain   // what it inserts; nil if it does not, or does more
	Reads bool     // it changes nothing: it is there for its digest
	// Draw is what the statement draws from when it runs here, nil: it has not. Known is what
	// validators must know of numbers that the session has drawn before.
	Draw  *Draw
	Known []tx.Numbers

	given string // as validators run it, if that is not the text
	own   bool   // it concerns temporary relations alone, and is not sent
}

// Sent says how validators run the statement; "": they do not.
func (s *Statement) Sent(text string) {
	if s.own = text == ""; s.own || text != s.Text {
		s.given, s.Plain = text, nil
	}
}

// sent is the text for validators.
func (s *Statement) sent() string {
	if s.given != "" {
		return s.given
	}
	return s.Text
}

// joins reports whether the rows of another statement can come with those of this one.
func (s *Statement) joins(next Statement) bool {
	return s.Plain != nil && next.Plain != nil && s.Plain.into == next.Plain.into
}

// Empty reports whether there is nothing to send: queries alone need no block.
func (q *body) Empty() bool {
	return len(q.Rows)+len(q.Messages) == 0 &&
		!slices.ContainsFunc(q.Statements, func(s Statement) bool { return !s.Reads && !s.own })
}

// Clone returns a copy that rows and statements can be added to.
func (q *body) Clone() body {
	out := *q
	out.Statements, out.Rows = slices.Clone(q.Statements), slices.Clone(q.Rows)
	out.Messages = slices.Clone(q.Messages)
	for i := range out.Rows { // AddRows puts longer columns in their place
		out.Rows[i].Cols = slices.Clone(out.Rows[i].Cols)
	}
	return out
}

// AddRows joins rows for one stream into one batch, since a body holds each lane at most once.
func (q *body) AddRows(r BufferRows) error {
	if q.ddl && !q.Limits.Rules.Programs {
		return mixed()
	}
	q.dml = true
	i := slices.IndexFunc(q.Rows, func(o BufferRows) bool { return o.Relation == r.Relation })
	if i < 0 {
		if q.full(0) || len(q.Rows) == tx.MaxAppends {
			return errFull
		}
		q.Rows = append(q.Rows, r)
		return nil
	}
	into := &q.Rows[i]
	if into.Version != r.Version {
		return &pgwire.Error{
			SQLState: "40001", Message: "the columns of the stream have changed since the transaction began",
		}
	}
	if into.N+r.N > int(q.Limits.BatchRows) {
		return errFull
	}
	for c, v := range into.Cols {
		joined := value.NewVec(v.Type, into.N+r.N)
		joined.AppendVec(v)
		joined.AppendVec(r.Cols[c])
		into.Cols[c] = joined
	}
	into.N += r.N
	return nil
}

// Say adds a message, unless there is an equal one.
func (q *body) Say(m tx.Message) error {
	if slices.Contains(q.Messages, m) {
		return nil
	}
	bytes := len(m.Channel) + len(m.Payload)
	if q.full(bytes) || q.size+bytes > q.Limits.HeaderBytes-headerRoom {
		return errFull
	}
	q.size, q.groups = q.size+bytes+operationBytes, q.groups+1
	q.Messages = append(q.Messages, m)
	return nil
}

// Add adds a statement, which may define something.
func (q *body) Add(s Statement, ddl bool) error {
	if s.own {
		q.Statements = append(q.Statements, s)
		return nil
	}
	if (ddl && q.dml || !ddl && q.ddl) && !q.Limits.Rules.Programs {
		return mixed()
	}
	if n := len(q.Statements); n > 0 && q.Statements[n-1].joins(s) &&
		q.last+len(", ")+len(s.Plain.rows) <= q.Limits.SQLBytes &&
		q.tokens+s.Plain.tokens <= maxTokens {
		if q.size+len(s.Plain.rows) > q.texts() {
			return errFull
		}
		q.size, q.last = q.size+len(", ")+len(s.Plain.rows), q.last+len(", ")+len(s.Plain.rows)
		q.Statements, q.tokens = append(q.Statements, s), q.tokens+s.Plain.tokens
		return nil
	}
	if q.full(len(s.sent())) {
		return errFull
	}
	q.size, q.groups, q.last = q.size+len(s.sent())+operationBytes, q.groups+1, len(s.sent())
	if s.Plain != nil {
		q.last, q.tokens = max(q.last, len(s.Plain.into)+len(s.Plain.rows)), s.Plain.tokens
	}
	q.ddl, q.dml = q.ddl || ddl, q.dml || !ddl
	q.Statements = append(q.Statements, s)
	return nil
}

const (
	// operationBytes is more than an operation has beside its text.
	operationBytes = 48
	// headerRoom is how many bytes of a transaction its rows and statements leave to the rest.
	headerRoom = 4 << 10
)

// full reports whether one more operation with a text of some bytes is more than a body can carry.
// One statement is always tried.
func (q *body) full(bytes int) bool {
	return len(q.Rows)+q.groups >= q.Limits.Operations || len(q.Statements) > 0 &&
		q.size+bytes+operationBytes > q.texts()
}

// texts is how many bytes the statements may have together. Whether they fit the header when they
// are compressed shows when they are sent.
func (q *body) texts() int { return max(q.Limits.HeaderBytes-headerRoom, q.Limits.TextBytes) }

func mixed() error {
	return &pgwire.Error{
		SQLState: "25001",
		Message:  "a transaction block cannot contain both DDL and changes of rows",
		Hint:     "Use a separate transaction for each.",
	}
}

// errFull says that a body can carry no more.
var errFull = &pgwire.Error{
	SQLState: "54000", Message: "the transaction exceeds the size limit",
}

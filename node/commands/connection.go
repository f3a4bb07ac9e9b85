package commands

import (
	"context"
	"slices"
	"strings"
	"unicode/utf8"

	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/subscribe"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// Backend wraps another backend and adds this package's statements to its sessions.
type Backend struct {
	pgwire.Backend
	Trace Trace // answers EXPLAIN ROW
	// AddColumns, if set, completes the statements of a text that have FROM NETWORK.
	AddColumns func(text string) (string, error)
}

// NewSession implements pgwire.Backend.
func (b Backend) NewSession(ctx context.Context, p pgwire.StartupParams) (pgwire.Session, error) {
	s, err := b.Backend.NewSession(ctx, p)
	if err != nil {
		return nil, err
	}
	in := s.(inner)
	return &connection{in, in.Host(), pgwire.ConnectionOf(ctx), b.Trace, b.AddColumns}, nil
}

// inner is the wrapped session.
type inner interface {
	pgwire.Session
	pgwire.Joiner
	pgwire.ImplicitTxnSession
	Host() session.Host
	// Follows reports whether a changefeed cursor with the given name exists.
	Follows(cursor string) bool
}

// connection is a session that handles this package's statements.
type connection struct {
	inner
	host  session.Host
	names *pgwire.Connection
	trace Trace

	addColumns func(text string) (string, error)
}

var (
	_ pgwire.Session = (*connection)(nil)
	_ pgwire.Joiner  = (*connection)(nil)
)

// firstKeywords lists the keywords with which this package's statements begin.
var firstKeywords = []string{
	"prepare", "execute", "deallocate", "declare", "fetch", "move", "close", "lock", "create",
	"discard", "listen", "unlisten", "notify", "explain",
}

// mayHaveCommand reports whether text may contain a statement of this package. It is a cheap
// prefilter that avoids tokenising in the common case of a single ordinary statement.
func mayHaveCommand(text string) bool {
	text = strings.TrimLeft(text, " \t\r\n")
	end := strings.IndexFunc(text, func(r rune) bool { return r|0x20 < 'a' || r|0x20 > 'z' })
	if end < 0 {
		end = len(text)
	}
	if end == 0 || slices.Contains(firstKeywords, strings.ToLower(text[:end])) {
		// 0: possibly a comment
		return true
	}
	at := strings.IndexByte(text, ';')
	return at >= 0 && strings.TrimSpace(text[at+1:]) != ""
}

// Parse implements pgwire.Session.
func (s *connection) Parse(text string) ([]pgwire.Statement, error) {
	if !mayHaveCommand(text) {
		return s.inner.Parse(text)
	}
	toks, err := parse.Tokens(text)
	if err != nil {
		return s.inner.Parse(text) // let the inner session report the error
	}
	if s.addColumns != nil && hasLink(toks) {
		if completed, err := s.addColumns(text); err != nil {
			return nil, session.ClientError(err)
		} else if toks, err = parse.Tokens(completed); err != nil {
			return s.inner.Parse(completed)
		} else {
			text = completed
		}
	}
	return subscribe.Share(text, toks, func(one []parse.Token) (pgwire.Statement, error) {
		st, err := s.statement(&reader{subscribe.Reader{Text: text, Tokens: one}})
		return st, session.ClientError(err)
	}, s.inner.Parse)
}

// hasLink reports whether the words FROM NETWORK occur.
func hasLink(toks []parse.Token) bool {
	for i := 1; i < len(toks); i++ {
		if toks[i].Text == "network" && toks[i-1].Text == "from" {
			return true
		}
	}
	return false
}

// statement parses a statement of this package. It returns nil for any other statement.
func (s *connection) statement(r *reader) (pgwire.Statement, error) {
	switch {
	case r.Word("prepare") && !r.Word("transaction"):
		return s.prepare(r)
	case r.Word("execute", "statement", "set"): // the session parses it
	case r.Word("execute"):
		return s.execute(r)
	case r.Word("explain", "row"):
		return s.explainRow(r)
	case r.Word("explain"):
		return s.explain(r)
	case r.Word("deallocate"):
		return s.deallocate(r)
	case r.Word("declare"):
		return s.declare(r)
	case r.Word("fetch"):
		return s.fetch(r, false)
	case r.Word("move"):
		return s.fetch(r, true)
	case r.Word("close"):
		return s.close(r)
	case r.Word("lock"):
		return s.lock(r)
	case r.Word("create", "extension"):
		return s.extension(r)
	case r.Word("discard", "all"):
		return s.discard(r)
	case r.Word("listen"):
		return s.listen(r, true)
	case r.Word("unlisten"):
		return s.listen(r, false)
	case r.Word("notify"):
		return s.notify(r)
	}
	return nil, nil
}

// reader is a parser over the tokens of one statement.
type reader struct{ subscribe.Reader }

// statementText returns the text of the statement.
func (r *reader) statementText() string { return r.textFrom(0) }

// textFrom returns the text of the statement, starting at a token.
func (r *reader) textFrom(at int) string {
	return r.Text[r.Tokens[at].Start:r.Tokens[len(r.Tokens)-1].End]
}

// paddedTextFrom is like textFrom, but replaces the preceding text with spaces so that error
// positions refer to the original query string.
func (r *reader) paddedTextFrom(at int) string {
	before := r.Text[:r.Tokens[at].Start]
	return strings.Repeat(" ", utf8.RuneCountInString(before)) + r.textFrom(at)
}

// end returns a syntax error if any tokens remain.
func (r *reader) end() error {
	if r.Done() {
		return nil
	}
	return r.Syntax()
}

// parentheses consumes a parenthesised group, if one starts at the current token, and returns the
// text inside it.
func (r *reader) parentheses() (inside string, ok bool, err error) {
	if !r.Sign("(") {
		return "", false, nil
	}
	first := r.At
	for depth := 1; !r.Done(); r.At++ {
		if t := r.Tokens[r.At]; t.Kind != parse.Sign {
			continue
		} else if t.Text == "(" {
			depth++
		} else if t.Text == ")" {
			depth--
		}
		if depth == 0 {
			r.At++
			return r.Text[r.Tokens[first].Start:r.Tokens[r.At-1].Start], true, nil
		}
	}
	return "", false, r.Syntax()
}

// action is a statement that has no parameters and returns no rows.
type action struct {
	s    *connection
	text string
	tag  string
	do   func(ctx context.Context, out pgwire.RowWriter) error
}

// Prepare implements pgwire.Statement.
func (a *action) Prepare(context.Context, []uint32) (pgwire.Prepared, error) { return a, nil }

// Params implements pgwire.Prepared.
func (*action) Params() []value.Type { return nil }

// Columns implements pgwire.Prepared.
func (*action) Columns() []pgwire.Column { return nil }

// Execute implements pgwire.Prepared.
func (a *action) Execute(ctx context.Context, _ []value.Datum, out pgwire.RowWriter) (
	string, error,
) {
	return a.tag, a.s.host.Run(ctx, a.text, func(ctx context.Context) error { return a.do(ctx, out) })
}

// lazyStatement is a statement that is resolved when it is prepared rather than when it is parsed,
// so that it sees the effects of earlier statements in the same query string.
type lazyStatement func(ctx context.Context, oids []uint32) (pgwire.Prepared, error)

// Prepare implements pgwire.Statement.
func (l lazyStatement) Prepare(ctx context.Context, oids []uint32) (pgwire.Prepared, error) {
	return l(ctx, oids)
}

// prepareInner prepares one statement in the wrapped session.
func (s *connection) prepareInner(ctx context.Context, text string, oids []uint32) (
	pgwire.Prepared, error,
) {
	all, err := s.inner.Parse(text)
	if err != nil {
		return nil, err
	}
	return all[0].Prepare(ctx, oids)
}

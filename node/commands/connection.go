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

// Backend gives connections sessions that know these statements beside everything that those of
// another backend know.
type Backend struct{ pgwire.Backend }

// NewSession implements pgwire.Backend.
func (b Backend) NewSession(ctx context.Context, p pgwire.StartupParams) (pgwire.Session, error) {
	s, err := b.Backend.NewSession(ctx, p)
	if err != nil {
		return nil, err
	}
	in := s.(inner)
	return &connection{inner: in, host: in.Host(), names: pgwire.ConnectionOf(ctx)}, nil
}

// inner is the session beneath.
type inner interface {
	pgwire.Session
	pgwire.Joiner
	pgwire.Whole
	Host() session.Host
	// Follows reports whether a cursor over changes has a name.
	Follows(cursor string) bool
}

// connection is a session that knows these statements.
type connection struct {
	inner
	host  session.Host
	names *pgwire.Connection
}

var (
	_ pgwire.Session = (*connection)(nil)
	_ pgwire.Joiner  = (*connection)(nil)
)

// words begin the statements of this package.
var words = []string{
	"prepare", "execute", "deallocate", "declare", "fetch", "move", "close", "lock", "create",
	"discard", "listen", "unlisten", "notify",
}

// may reports whether a text may have a statement of this package. It costs next to nothing for
// the single statements that most texts are.
func may(text string) bool {
	text = strings.TrimLeft(text, " \t\r\n")
	end := strings.IndexFunc(text, func(r rune) bool { return r|0x20 < 'a' || r|0x20 > 'z' })
	if end < 0 {
		end = len(text)
	}
	if end == 0 || slices.Contains(words, strings.ToLower(text[:end])) { // 0: a comment, perhaps
		return true
	}
	at := strings.IndexByte(text, ';')
	return at >= 0 && strings.TrimSpace(text[at+1:]) != ""
}

// Parse implements pgwire.Session.
func (s *connection) Parse(text string) ([]pgwire.Statement, error) {
	if !may(text) {
		return s.inner.Parse(text)
	}
	toks, err := parse.Tokens(text)
	if err != nil {
		return s.inner.Parse(text) // which says what is wrong
	}
	return subscribe.Share(text, toks, func(one []parse.Token) (pgwire.Statement, error) {
		r := &reader{subscribe.Reader{Text: text, Tokens: one}}
		st, err := s.statement(r)
		if err != nil {
			return nil, s.host.Run(context.Background(), r.whole(), func(context.Context) error {
				return err
			})
		}
		return st, nil
	}, s.inner.Parse)
}

// statement reads a statement of this package, nil for any other.
func (s *connection) statement(r *reader) (pgwire.Statement, error) {
	switch {
	case r.Word("prepare") && !r.Word("transaction"):
		return s.prepare(r)
	case r.Word("execute"):
		return s.execute(r)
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

// reader reads one statement of a text.
type reader struct{ subscribe.Reader }

// whole is the text of the statement.
func (r *reader) whole() string { return r.from(0) }

// from is the text of the statement from a token on.
func (r *reader) from(at int) string {
	return r.Text[r.Tokens[at].Start:r.Tokens[len(r.Tokens)-1].End]
}

// inPlace is the text of the statement from a token on, with every character where it stands.
func (r *reader) inPlace(at int) string {
	before := r.Text[:r.Tokens[at].Start]
	return strings.Repeat(" ", utf8.RuneCountInString(before)) + r.from(at)
}

// end refuses what stands behind a statement.
func (r *reader) end() error {
	if r.Done() {
		return nil
	}
	return r.Syntax()
}

// parentheses passes over what stands in parentheses, if they open here, and returns that text.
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

// action is a statement without parameters and rows.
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

// later is a statement that is prepared with what is known when its turn comes.
type later func(ctx context.Context, oids []uint32) (pgwire.Prepared, error)

// Prepare implements pgwire.Statement.
func (l later) Prepare(ctx context.Context, oids []uint32) (pgwire.Prepared, error) {
	return l(ctx, oids)
}

// beneath has the session beneath prepare one statement.
func (s *connection) beneath(ctx context.Context, text string, oids []uint32) (
	pgwire.Prepared, error,
) {
	all, err := s.inner.Parse(text)
	if err != nil {
		return nil, err
	}
	return all[0].Prepare(ctx, oids)
}

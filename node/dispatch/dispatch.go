package dispatch

import (
	"context"
	"errors"
	"slices"
	"strings"
	"unicode/utf8"

	"weir/node/pgwire"
	"weir/node/session"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// Backend is a pgwire.Backend whose sessions also have the statements of extensions.
type Backend struct {
	Sessions   *session.Sessions
	Stopping   context.Context // when cancelled, ends all statements that wait for changes
	Extensions []Extension     // in the order in which they are offered a statement
}

// Extension adds statements to sessions.
type Extension interface {
	// Open returns the grammar for a new session. next has only the extensions after this one, so
	// this one can hand a statement on.
	Open(ctx context.Context, p pgwire.StartupParams, next Session) Grammar
}

// StartupChecker is an Extension that can refuse a connection before its session is created.
type StartupChecker interface {
	CheckStartup(p pgwire.StartupParams) error
}

// Grammar is the part of an extension that belongs to one session. Concerns and Parse are required.
type Grammar struct {
	// Command parses a text that is not SQL, and returns nil for any other.
	Command func(text string) (pgwire.Statement, error)
	// Concerns is a cheap test of whether Parse and Rewrite need to see a text.
	Concerns func(text string) bool
	// Parse parses a statement, or returns nil to decline it.
	Parse func(r *Reader) (pgwire.Statement, error)
	// Rewrite changes the text that is left for the session. It must keep the number of statements.
	Rewrite func(text string) (string, error)
	// Close is called when the session ends.
	Close func()
}

// Wrapper is a result of Grammar.Parse that leaves the statement to the session, in order to act
// before or after it. Wrap receives the session's statement.
type Wrapper interface {
	Wrap(inner pgwire.Statement)
}

// Session is a session together with extensions.
type Session struct {
	session.Host
	Node     session.Node
	Stopping context.Context // see Backend; may be nil
	grammars []Grammar
}

// NewSession implements pgwire.Backend.
func (b *Backend) NewSession(ctx context.Context, p pgwire.StartupParams) (pgwire.Session, error) {
	for _, e := range b.Extensions {
		if c, ok := e.(StartupChecker); ok {
			if err := c.CheckStartup(p); err != nil {
				return nil, err
			}
		}
	}
	host, err := b.Sessions.NewSession(ctx, p)
	if err != nil {
		return nil, err
	}
	s := Session{Host: host.(session.Host), Node: b.Sessions.Node, Stopping: b.Stopping}
	for _, e := range slices.Backward(b.Extensions) {
		s.grammars = append([]Grammar{e.Open(ctx, p, s)}, s.grammars...)
	}
	return s, nil
}

// Close implements pgwire.Session.
func (s Session) Close() {
	for _, g := range s.grammars {
		if g.Close != nil {
			g.Close()
		}
	}
	s.Host.Close()
}

// CutNames implements pgwire.NameCutter. Validators refuse long names, and receive the cut ones.
func (Session) CutNames(text string) (_ string, notices []*pgwire.Error) {
	text, names := parse.CutNames(text, nil)
	for _, n := range names {
		notices = append(notices, &pgwire.Error{
			Severity: "NOTICE", SQLState: "42622",
			Message: "identifier \"" + n.Whole + "\" will be truncated to \"" + n.Cut + "\"",
		})
	}
	return text, notices
}

// Parse implements pgwire.Session.
func (s Session) Parse(text string) ([]pgwire.Statement, error) {
	var concerned []Grammar
	for _, g := range s.grammars {
		if g.Command != nil {
			if st, err := g.Command(text); err != nil {
				return nil, session.ClientError(err)
			} else if st != nil {
				return []pgwire.Statement{st}, nil
			}
		}
		if g.Concerns(text) {
			concerned = append(concerned, g)
		}
	}
	if concerned == nil {
		return s.Host.Parse(text)
	}
	toks, err := parse.Tokens(text)
	if err != nil { // the session reports the error, or parses a text that is too large in pieces
		return s.Host.Parse(text)
	}
	out, err := s.divide(text, toks, concerned)
	return out, session.ClientError(err)
}

// divide offers each statement to the grammars, and has the session parse those that are left.
func (s Session) divide(text string, toks []parse.Token, grammars []Grammar) (
	out []pgwire.Statement, err error,
) {
	var left []int // the indexes in out of the session's statements
	rest, err := Split(text, toks, func(r Reader) (taken bool, err error) {
		var st pgwire.Statement
		for i := 0; i < len(grammars) && st == nil && err == nil; i++ {
			fromStart := r
			st, err = grammars[i].Parse(&fromStart)
		}
		_, wraps := st.(Wrapper)
		if taken = st != nil && !wraps; !taken {
			left = append(left, len(out))
		}
		out = append(out, st)
		return taken, err
	})
	for _, g := range grammars {
		if err == nil && g.Rewrite != nil {
			rest, err = g.Rewrite(rest)
		}
	}
	if err != nil {
		return nil, err
	}
	parsed, err := s.Host.Parse(rest)
	if err != nil {
		return nil, err
	}
	if len(parsed) != len(left) {
		return nil, errors.New("the session parsed another number of statements than expected")
	}
	for i, at := range left {
		if w, ok := out[at].(Wrapper); ok {
			w.Wrap(parsed[i])
		} else {
			out[at] = parsed[i]
		}
	}
	return out, nil
}

// Split calls take for each statement of a text, and returns the text with a space for every
// character of the statements that were taken.
func Split(text string, toks []parse.Token, take func(Reader) (bool, error)) (string, error) {
	var rest strings.Builder
	at := 0 // the end of the last statement that was taken
	for one := range statements(toks) {
		if taken, err := take(Reader{Text: text, Tokens: one}); err != nil {
			return "", err
		} else if taken {
			from, to := one[0].Start, one[len(one)-1].End
			rest.WriteString(text[at:from])
			rest.WriteString(strings.Repeat(" ", utf8.RuneCountInString(text[from:to])))
			at = to
		}
	}
	return rest.String() + text[at:], nil
}

// MayBeginWith reports whether a statement of text may begin with one of the keywords. It does not
// tokenise, so it is true for any text with several statements or a leading comment.
func MayBeginWith(text string, keywords []string) bool {
	text = strings.TrimLeft(text, " \t\r\n")
	end := strings.IndexFunc(text, func(r rune) bool { return r|0x20 < 'a' || r|0x20 > 'z' })
	if end < 0 {
		end = len(text)
	}
	if end == 0 || slices.ContainsFunc(keywords,
		func(k string) bool { return len(k) == end && strings.EqualFold(k, text[:end]) }) {
		return true
	}
	_, after, _ := strings.Cut(text, ";")
	return strings.TrimSpace(after) != ""
}

// Prepare parses and prepares a text of one statement.
func (s Session) Prepare(ctx context.Context, text string, oids []uint32) (pgwire.Prepared, error) {
	all, err := s.Parse(text)
	if err != nil {
		return nil, err
	}
	return all[0].Prepare(ctx, oids)
}

// Action is a statement without parameters that needs no preparation.
type Action struct {
	Host      session.Host
	Text, Tag string
	Result    []pgwire.Column // nil if it returns no rows
	Do        func(ctx context.Context, out pgwire.RowWriter) error
}

// Action returns a statement of the session that calls do and returns no rows.
func (s Session) Action(
	text, tag string, do func(context.Context, pgwire.RowWriter) error,
) *Action {
	return &Action{Host: s.Host, Text: text, Tag: tag, Do: do}
}

// Prepare implements pgwire.Statement.
func (a *Action) Prepare(context.Context, []uint32) (pgwire.Prepared, error) { return a, nil }

// Params implements pgwire.Prepared.
func (*Action) Params() []value.Type { return nil }

// Columns implements pgwire.Prepared.
func (a *Action) Columns() []pgwire.Column { return a.Result }

// Execute implements pgwire.Prepared.
func (a *Action) Execute(ctx context.Context, _ []value.Datum, out pgwire.RowWriter) (
	string, error,
) {
	return a.Tag, a.Host.Run(ctx, a.Text, func(ctx context.Context) error { return a.Do(ctx, out) })
}

package commands

import (
	"context"
	"strings"
	"unicode/utf8"

	"weir/node/dispatch"
	"weir/node/pgwire"
	"weir/stream/sql/parse"
)

// Extension adds this package's statements to sessions. subscribe.Extension must follow it.
type Extension struct {
	Trace Trace // answers EXPLAIN ROW
	// AddColumns, if set, completes the statements of a text that have FROM NETWORK.
	AddColumns func(ctx context.Context, role, text string) (string, error)
}

// Open implements dispatch.Extension.
func (e Extension) Open(
	ctx context.Context, p pgwire.StartupParams, next dispatch.Session,
) dispatch.Grammar {
	s := &connection{next, pgwire.ConnectionOf(ctx), e.Trace}
	return dispatch.Grammar{
		Concerns: func(text string) bool { return dispatch.MayBeginWith(text, firstKeywords) },
		Parse:    s.statement,
		Rewrite: func(text string) (string, error) {
			if e.AddColumns == nil || !hasLink(text) {
				return text, nil
			}
			return e.AddColumns(ctx, p.User, text)
		},
	}
}

// connection is the state of the extension in one session.
type connection struct {
	inner dispatch.Session
	names *pgwire.Connection
	trace Trace
}

// firstKeywords lists the keywords with which this package's statements begin.
var firstKeywords = []string{
	"prepare", "execute", "deallocate", "declare", "fetch", "move", "close", "lock", "create",
	"discard", "listen", "unlisten", "notify", "explain", "copy",
}

// hasLink reports whether the words FROM NETWORK occur.
func hasLink(text string) bool {
	if !strings.Contains(strings.ToLower(text), "network") {
		return false
	}
	toks, _ := parse.Tokens(text) // the dispatcher has tokenised the text before
	for i := 1; i < len(toks); i++ {
		if toks[i].Text == "network" && toks[i-1].Text == "from" {
			return true
		}
	}
	return false
}

// statement parses a statement of this package. It returns nil for any other statement.
func (s *connection) statement(r *dispatch.Reader) (pgwire.Statement, error) {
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
	case r.Word("copy"):
		return s.copyReturning(r)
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

// paddedRest returns the rest of a statement, with spaces in place of the preceding text so that
// error positions refer to the original query string.
func paddedRest(r *dispatch.Reader) string {
	before := r.Text[:r.Tokens[r.At].Start]
	return strings.Repeat(" ", utf8.RuneCountInString(before)) + r.SourceFrom(r.At)
}

// lazyStatement is a statement that is resolved when it is prepared rather than when it is parsed,
// so that it sees the effects of earlier statements in the same query string.
type lazyStatement func(ctx context.Context, oids []uint32) (pgwire.Prepared, error)

// Prepare implements pgwire.Statement.
func (l lazyStatement) Prepare(ctx context.Context, oids []uint32) (pgwire.Prepared, error) {
	return l(ctx, oids)
}

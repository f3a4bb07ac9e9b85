package commands

import (
	"context"

	"weir/node/dispatch"
	"weir/node/pgwire"
	"weir/stream/sql/parse"
)

// explain parses EXPLAIN [options] EXECUTE name [(values)]. It returns nil for any other EXPLAIN,
// which the inner session handles.
func (s *connection) explain(r *dispatch.Reader) (pgwire.Statement, error) {
	if _, _, err := r.Parentheses(); err != nil {
		return nil, nil // the inner session reports the syntax error
	}
	for _, option := range []string{"analyze", "analyse", "verbose"} {
		r.Word(option)
	}
	options := r.Tokens[:r.At]
	if !r.Word("execute") {
		return nil, nil
	}
	prefix := r.Text[options[0].Start:options[len(options)-1].End]
	return s.withPrepared(r, func(ctx context.Context, e *execution) (pgwire.Prepared, error) {
		oids := make([]uint32, len(e.Prepared.Params()))
		for i, t := range e.Prepared.Params() {
			oids[i] = pgwire.OID(t)
		}
		var err error
		if e.Prepared, err = s.inner.Prepare(ctx, prefix+" "+s.preparedText(e.name), oids); err != nil {
			return nil, withoutPosition(err)
		}
		return e, nil
	})
}

// preparedText returns the statement that was prepared under a name.
func (s *connection) preparedText(name string) string {
	for _, p := range s.names.Statements() {
		if p.Name != name {
			continue
		}
		toks, err := parse.Tokens(p.Text)
		if !p.SQL || err != nil {
			return p.Text
		}
		r := dispatch.Reader{Text: p.Text, Tokens: toks, At: 2} // after PREPARE name
		_, _, _ = r.Parentheses()
		return r.SourceFrom(r.At + 1) // after AS
	}
	return ""
}

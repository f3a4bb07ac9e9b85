package replication

import (
	"context"
	"regexp"
	"strings"

	"weir/node/pgwire"
	"weir/node/session"
	"weir/node/subscribe"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// Backend gives connections sessions that know publications beside everything that those of Backend
// know; and replication, if the client asks for it when it connects.
type Backend struct {
	*subscribe.Backend
	Store *Store
	// Changes are read a few blocks at a time, so that those who count readers must not count these.
	Changes subscribe.Source
	System  uint64 // a number that tells the network from others
	// Time is when a block was made, in microseconds since 1970. The newest ones ask their state.
	Time func(height int64) (int64, error)
	// Reader, if set, is told of each reader that begins, and where.
	Reader func(after int64) Reader
}

// Reader notes how far a reader is.
type Reader interface {
	At(height int64)
	End(reason string)
}

var _ pgwire.Backend = (*Backend)(nil)

// NewSession implements pgwire.Backend.
func (b *Backend) NewSession(ctx context.Context, p pgwire.StartupParams) (pgwire.Session, error) {
	speaks := false
	switch strings.ToLower(p.Options["replication"]) {
	case "", "false", "off", "no", "0":
	case "database":
		speaks = true
	default:
		return nil, &pgwire.Error{
			SQLState: "0A000", Message: "physical replication is not supported",
			Hint: "Connect with replication=database.",
		}
	}
	s, err := b.Backend.NewSession(ctx, p)
	if err != nil {
		return nil, err
	}
	return &connection{
		Backend: b, inner: s.(inner), host: s.(inner).Host(), role: p.User, pid: p.PID, speaks: speaks,
	}, nil
}

// inner is a session with cursors.
type inner interface {
	pgwire.Session
	pgwire.Joiner
	pgwire.Whole
	Host() session.Host
	Follows(cursor string) bool
}

// connection is a session that knows publications.
type connection struct {
	*Backend
	inner  inner
	host   session.Host
	role   string
	pid    uint32
	speaks bool // the replication protocol too
}

var (
	_ pgwire.Session = (*connection)(nil)
	_ pgwire.Joiner  = (*connection)(nil)
)

// Host is the session beneath, for rooms that add statements of their own.
func (s *connection) Host() session.Host { return s.host }

// Follows reports whether a cursor over changes has a name.
func (s *connection) Follows(cursor string) bool { return s.inner.Follows(cursor) }

// TxStatus implements pgwire.Session.
func (s *connection) TxStatus() byte { return s.inner.TxStatus() }

// Joins implements pgwire.Joiner.
func (s *connection) Joins(one pgwire.Statement) bool { return s.inner.Joins(one) }

// Together implements pgwire.Joiner.
func (s *connection) Together(ctx context.Context, calls []pgwire.Call) ([]pgwire.Answer, error) {
	return s.inner.Together(ctx, calls)
}

// Open implements pgwire.Whole.
func (s *connection) Open(ctx context.Context) bool { return s.inner.Open(ctx) }

// End implements pgwire.Whole.
func (s *connection) End(ctx context.Context, failed bool) error { return s.inner.End(ctx, failed) }

// Close implements pgwire.Session.
func (s *connection) Close() {
	s.inner.Close()
	s.Store.leave(s.pid)
}

// commands matches statements of the replication protocol.
var commands = regexp.MustCompile(`(?i)^\s*(?:identify_system|start_replication|` +
	`\w+_replication_slot|base_backup|timeline_history|upload_manifest)\b`)

// may matches texts that may have a statement of this package.
var may = regexp.MustCompile(`(?i)\bpublication\b|\bsnapshot\b|\bpg_\w*replication_slot\w*\s*\(|` +
	`\bpg_get_publication_tables\b`)

// hinted finds, much faster than may, a word that is in every text which that matches.
func hinted(text string) bool {
	text = strings.ToLower(text)
	return strings.Contains(text, "lication") || strings.Contains(text, "snapshot")
}

// Parse implements pgwire.Session.
func (s *connection) Parse(text string) ([]pgwire.Statement, error) {
	if s.speaks && commands.MatchString(text) {
		r := newReader(text, commandTokens(text))
		do, err := s.command(r)
		if err != nil {
			return nil, s.refuse(text, err)
		}
		if do != nil {
			return []pgwire.Statement{&statement{s, text, do}}, nil
		}
	}
	if !hinted(text) || !may.MatchString(text) {
		return s.inner.Parse(text)
	}
	toks, err := parse.Tokens(text)
	if err == nil && published.MatchString(text) {
		text = plain(text, toks)
		toks, err = parse.Tokens(text)
	}
	if err != nil {
		return s.inner.Parse(text) // which says what is wrong
	}
	return s.cut(text, toks)
}

// refuse fails a transaction block that is open, as any statement does.
func (s *connection) refuse(text string, err error) error {
	return s.host.Run(context.Background(), text, func(context.Context) error { return err })
}

// cut finds the statements of this package in a text, and leaves the others to the session.
func (s *connection) cut(text string, toks []parse.Token) ([]pgwire.Statement, error) {
	return subscribe.Share(text, toks, func(one []parse.Token) (pgwire.Statement, error) {
		own := text[one[0].Start:one[len(one)-1].End]
		do, err := s.statement(newReader(text, one))
		if err != nil {
			return nil, s.refuse(own, err)
		}
		if do == nil {
			return nil, nil
		}
		return &statement{s, own, do}, nil
	}, s.inner.Parse)
}

// action is what a statement does. It may have rows.
type action struct {
	tag     string
	columns []pgwire.Column
	run     func(ctx context.Context, out pgwire.RowWriter) error
	stream  speech // instead of run
}

// speech is what a statement does that speaks both ways.
type speech func(ctx context.Context, begin func() (pgwire.Peer, error)) error

// statement is one of this package's.
type statement struct {
	s    *connection
	text string
	do   *action
}

// Prepare implements pgwire.Statement.
func (t *statement) Prepare(context.Context, []uint32) (pgwire.Prepared, error) {
	if t.do.stream != nil {
		return &streaming{t}, nil
	}
	return t, nil
}

// Params implements pgwire.Prepared.
func (*statement) Params() []value.Type { return nil }

// Columns implements pgwire.Prepared.
func (t *statement) Columns() []pgwire.Column { return t.do.columns }

// Execute implements pgwire.Prepared.
func (t *statement) Execute(ctx context.Context, _ []value.Datum, out pgwire.RowWriter) (
	string, error,
) {
	return t.do.tag, t.s.host.Run(ctx, t.text, func(ctx context.Context) error {
		return t.do.run(ctx, out)
	})
}

// streaming is a statement that speaks both ways.
type streaming struct{ *statement }

var _ pgwire.CopyBoth = (*streaming)(nil)

// Execute implements pgwire.Prepared, for the extended protocol.
func (*streaming) Execute(context.Context, []value.Datum, pgwire.RowWriter) (string, error) {
	return "", unsupported("START_REPLICATION needs the simple query protocol", "")
}

// CopyBoth implements pgwire.CopyBoth.
func (t *streaming) CopyBoth(ctx context.Context, begin func() (pgwire.Peer, error)) (
	string, error,
) {
	return t.do.tag, t.s.host.Run(ctx, t.text, func(ctx context.Context) error {
		return t.do.stream(ctx, begin)
	})
}

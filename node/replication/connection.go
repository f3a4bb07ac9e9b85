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

// Backend extends the sessions of subscribe.Backend with statements for publications and, if the
// client asks for it at startup, with the replication protocol.
type Backend struct {
	*subscribe.Backend
	Store *Store
	// Changes opens a short-lived changefeed for every few blocks, so it must not be a Source that
	// counts its changefeeds as subscribers.
	Changes subscribe.Source
	System  uint64 // identifies the network, as the systemid of IDENTIFY_SYSTEM
	// Time returns the time of a block in microseconds since 1970. It is not called for a block whose
	// state is at hand.
	Time func(height int64) (int64, error)
	// Reader, if set, is called with the starting height whenever a client starts replication.
	Reader func(after int64) Reader
}

// Reader records the progress of a replication client.
type Reader interface {
	At(height int64)
	End(reason string)
}

var _ pgwire.Backend = (*Backend)(nil)

// NewSession implements pgwire.Backend.
func (b *Backend) NewSession(ctx context.Context, p pgwire.StartupParams) (pgwire.Session, error) {
	replicating := false
	switch strings.ToLower(p.Options["replication"]) {
	case "", "false", "off", "no", "0":
	case "database":
		replicating = true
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
		Backend: b, inner: s.(inner), host: s.(inner).Host(), role: p.User, pid: p.PID,
		replicating: replicating,
	}, nil
}

// inner is the wrapped session, which supports cursors over changefeeds.
type inner interface {
	pgwire.Session
	pgwire.Joiner
	pgwire.ImplicitTxnSession
	Host() session.Host
	Follows(cursor string) bool
}

// connection is a session that supports publications.
type connection struct {
	*Backend
	inner       inner
	host        session.Host
	role        string
	pid         uint32
	replicating bool // the replication protocol is enabled
}

var (
	_ pgwire.Session = (*connection)(nil)
	_ pgwire.Joiner  = (*connection)(nil)
)

// Host returns the underlying session, for packages that add their own statements.
func (s *connection) Host() session.Host { return s.host }

// Follows reports whether the named cursor is open on a changefeed.
func (s *connection) Follows(cursor string) bool { return s.inner.Follows(cursor) }

// TxStatus implements pgwire.Session.
func (s *connection) TxStatus() byte { return s.inner.TxStatus() }

// Abort implements pgwire.Session.
func (s *connection) Abort() { s.inner.Abort() }

// Joins implements pgwire.Joiner.
func (s *connection) Joins(one pgwire.Statement) bool { return s.inner.Joins(one) }

// Together implements pgwire.Joiner.
func (s *connection) Together(ctx context.Context, calls []pgwire.Call) ([]pgwire.Answer, error) {
	return s.inner.Together(ctx, calls)
}

// BeginImplicit implements pgwire.ImplicitTxnSession.
func (s *connection) BeginImplicit(ctx context.Context) bool { return s.inner.BeginImplicit(ctx) }

// EndImplicit implements pgwire.ImplicitTxnSession.
func (s *connection) EndImplicit(ctx context.Context, failed bool) error {
	return s.inner.EndImplicit(ctx, failed)
}

// Close implements pgwire.Session.
func (s *connection) Close() {
	s.inner.Close()
	s.Store.dropTemporary(s.pid)
}

// commands matches the commands of the replication protocol.
var commands = regexp.MustCompile(`(?i)^\s*(?:identify_system|start_replication|` +
	`\w+_replication_slot|base_backup|timeline_history|upload_manifest)\b`)

// candidate matches SQL text that may contain a statement of this package.
var candidate = regexp.MustCompile(
	`(?i)\bpublication\b|\bsnapshot\b|\bpg_\w*replication_slot\w*\s*\(|` +
		`\bpg_get_publication_tables\b`)

// hasKeyword is a fast prefilter for candidate: it is true for every text that candidate matches.
func hasKeyword(text string) bool {
	text = strings.ToLower(text)
	return strings.Contains(text, "lication") || strings.Contains(text, "snapshot")
}

// Parse implements pgwire.Session.
func (s *connection) Parse(text string) ([]pgwire.Statement, error) {
	if s.replicating && commands.MatchString(text) {
		r := newReader(text, commandTokens(text))
		do, err := s.command(r)
		if err != nil {
			return nil, session.ClientError(err)
		}
		if do != nil {
			return []pgwire.Statement{&statement{s, text, do}}, nil
		}
	}
	if !hasKeyword(text) || !candidate.MatchString(text) {
		return s.inner.Parse(text)
	}
	toks, err := parse.Tokens(text)
	if err == nil && publicationTablesCall.MatchString(text) {
		text = rewritePublicationTables(text, toks)
		toks, err = parse.Tokens(text)
	}
	if err != nil {
		return s.inner.Parse(text) // the session reports the syntax error
	}
	return s.split(text, toks)
}

// split parses the statements of this package in text, and passes the others to the wrapped
// session.
func (s *connection) split(text string, toks []parse.Token) ([]pgwire.Statement, error) {
	return subscribe.Share(text, toks, func(one []parse.Token) (pgwire.Statement, error) {
		source := text[one[0].Start:one[len(one)-1].End]
		do, err := s.statement(newReader(text, one))
		if err != nil {
			return nil, session.ClientError(err)
		}
		if do == nil {
			return nil, nil
		}
		return &statement{s, source, do}, nil
	}, s.inner.Parse)
}

// action is the executable form of a statement. It may return rows.
type action struct {
	tag     string
	columns []pgwire.Column
	run     func(ctx context.Context, out pgwire.RowWriter) error
	stream  copyBothFunc // set instead of run for START_REPLICATION
}

// copyBothFunc executes a statement that uses the CopyBoth subprotocol.
type copyBothFunc func(ctx context.Context, begin func() (pgwire.Peer, error)) error

// statement is a statement that this package executes.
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

// streaming is a statement that uses the CopyBoth subprotocol.
type streaming struct{ *statement }

var _ pgwire.CopyBoth = (*streaming)(nil)

// Execute implements pgwire.Prepared. It is reached only through the extended protocol, and fails.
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

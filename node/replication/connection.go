package replication

import (
	"context"
	"regexp"
	"strings"

	"weir/node/dispatch"
	"weir/node/pgwire"
	"weir/node/subscribe"
	"weir/stream/value"
)

// Extension adds statements for publications to sessions and, if the client asks for it at startup,
// the replication protocol.
type Extension struct {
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

// CheckStartup implements dispatch.StartupChecker.
func (*Extension) CheckStartup(p pgwire.StartupParams) error {
	switch strings.ToLower(p.Options["replication"]) {
	case "", "false", "off", "no", "0", "database":
		return nil
	}
	return unsupported("physical replication is not supported", "Connect with replication=database.")
}

// Open implements dispatch.Extension.
func (e *Extension) Open(
	_ context.Context, p pgwire.StartupParams, next dispatch.Session,
) dispatch.Grammar {
	if p.Subject != "" { // slots and publications belong to the role, which customers share
		return dispatch.Grammar{Concerns: func(string) bool { return false }}
	}
	s := &connection{Extension: e, host: next, role: p.User, pid: p.PID}
	g := dispatch.Grammar{
		Concerns: func(text string) bool { return hasKeyword(text) && candidate.MatchString(text) },
		Parse: func(r *dispatch.Reader) (pgwire.Statement, error) {
			return s.parse(s.statement, &reader{r}, r.Source())
		},
		Rewrite: rewritePublicationTables,
		Close:   func() { e.Store.dropTemporary(p.PID) },
	}
	if strings.EqualFold(p.Options["replication"], "database") {
		g.Command = func(text string) (pgwire.Statement, error) {
			if !commands.MatchString(text) {
				return nil, nil
			}
			return s.parse(s.command, newReader(text, commandTokens(text)), text)
		}
	}
	return g
}

// connection is the state of the extension in one session.
type connection struct {
	*Extension
	host dispatch.Session
	role string
	pid  uint32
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

// parse returns the statement that a parser reads from r, or nil if the parser declines it.
func (s *connection) parse(
	parser func(*reader) (*action, error), r *reader, text string,
) (pgwire.Statement, error) {
	do, err := parser(r)
	if do == nil || err != nil {
		return nil, err
	}
	st := s.host.Action(text, do.tag, do.run)
	if st.Result = do.columns; do.stream != nil {
		return &streaming{st, do.stream}, nil
	}
	return st, nil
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

// streaming is a statement that uses the CopyBoth subprotocol.
type streaming struct {
	*dispatch.Action
	stream copyBothFunc
}

var _ pgwire.CopyBoth = (*streaming)(nil)

// Prepare implements pgwire.Statement.
func (t *streaming) Prepare(context.Context, []uint32) (pgwire.Prepared, error) { return t, nil }

// Execute implements pgwire.Prepared. It is reached only through the extended protocol, and fails.
func (*streaming) Execute(context.Context, []value.Datum, pgwire.RowWriter) (string, error) {
	return "", unsupported("START_REPLICATION needs the simple query protocol", "")
}

// CopyBoth implements pgwire.CopyBoth.
func (t *streaming) CopyBoth(ctx context.Context, begin func() (pgwire.Peer, error)) (
	string, error,
) {
	return t.Tag, t.Host.Run(ctx, t.Text, func(ctx context.Context) error {
		return t.stream(ctx, begin)
	})
}

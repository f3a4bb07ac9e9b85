package nodetest_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/client"
	"weir/client/verdict"
	"weir/client/verify"
	"weir/node/nodetest"
	"weir/protocol"
)

// viewSession is a connection to Weir or PostgreSQL that records the warnings it receives.
type viewSession struct {
	t        *testing.T
	conn     *pgconn.PgConn
	warnings []string
}

// viewNet is a network with one session and an HTTP client.
type viewNet struct {
	*viewSession
	*nodetest.Network
	web *client.Client
	old *nodetest.Operator // nil if the protocol version is writable
}

func startViewNet(t *testing.T, version uint32, found ...func(*auth.Genesis)) *viewNet {
	t.Helper()
	n := &viewNet{viewSession: &viewSession{t: t}}
	if protocol.For(version).Writable() {
		found = append(found, func(g *auth.Genesis) { g.ProtocolVersion = version })
		n.Network = nodetest.Start(t, found...)
	} else {
		n.Network, n.old = nodetest.StartOld(t, version, found...)
	}
	cfg, err := pgconn.ParseConfig(n.DSN("weir"))
	if err != nil {
		t.Fatal(err)
	}
	cfg.OnNotice = func(_ *pgconn.PgConn, w *pgconn.Notice) {
		if w.Severity == "WARNING" {
			n.warnings = append(n.warnings, w.Message+". "+w.Hint)
		}
	}
	if n.conn, err = pgconn.ConnectConfig(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.conn.Close(t.Context()) })
	if n.web, err = client.New(n.URL()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.web.Close)
	return n
}

// write is like run, but also works on a version on which sessions cannot write.
func (n *viewNet) write(statements ...string) {
	n.t.Helper()
	if n.old != nil {
		n.old.Exec(statements...)
	} else {
		n.run(statements...)
	}
}

// try returns the rows of the last statement of a text, as "a|b;c|d".
func (s *viewSession) try(text string) (string, error) {
	s.warnings = nil
	all, err := s.conn.Exec(s.t.Context(), text).ReadAll()
	if err != nil {
		return "", err
	}
	var rows []string
	for _, row := range all[len(all)-1].Rows {
		var values []string
		for _, v := range row {
			values = append(values, string(v))
		}
		rows = append(rows, strings.Join(values, "|"))
	}
	return strings.Join(rows, ";"), nil
}

// run runs each text as a separate query, and returns the rows of the last.
func (s *viewSession) run(texts ...string) (rows string) {
	s.t.Helper()
	for _, text := range texts {
		var err error
		if rows, err = s.try(text); err != nil {
			s.t.Fatalf("%.300s: %v", text, err)
		}
	}
	return rows
}

func (s *viewSession) expect(text, want string) {
	s.t.Helper()
	if got := s.run(text); got != want {
		s.t.Errorf("%.300s: got %.300q, want %.300q", text, got, want)
	}
}

// await repeats a query until it returns the wanted rows.
func (s *viewSession) await(text, want string) {
	s.t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		got, err := s.try(text)
		if err == nil && got == want {
			return
		}
		if time.Now().After(end) {
			s.t.Fatalf("%s: got %q, %v; want %q", text, got, err, want)
		}
	}
}

func (s *viewSession) refuses(text, state, says string) {
	s.t.Helper()
	_, err := s.try(text)
	e, ok := errors.AsType[*pgconn.PgError](err)
	if !ok || e.Code != state || !strings.Contains(e.Message+e.Detail+e.Hint, says) {
		s.t.Errorf("%s: got %v, want %s with %q", text, err, state, says)
	}
}

func (s *viewSession) warns(text string, want ...string) {
	s.t.Helper()
	if s.run(text); !slices.Equal(s.warnings, want) {
		s.t.Errorf("%s: warnings %q, want %q", text, s.warnings, want)
	}
}

// proven verifies the proof of a query.
func (n *viewNet) proven(query string) (*verdict.Verdict, []byte) {
	n.t.Helper()
	file, err := n.web.ProveRanges(n.t.Context(), query)
	if err != nil {
		n.t.Fatalf("%.200s: %v", query, err)
	}
	v, err := verdict.VerifyWithRoot(file, n.Root(n.t), verify.Options{})
	if err != nil {
		n.t.Fatalf("%.200s: %v", query, err)
	}
	return v, file
}

// viewSQLState returns the SQLSTATE of err, or "" if there is none.
func viewSQLState(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code
	}
	if err != nil {
		return err.Error()
	}
	return ""
}

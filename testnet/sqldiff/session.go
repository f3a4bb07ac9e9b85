package sqldiff

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// A session program tests the state of a session instead of values: transactions, savepoints,
// settings, cursors, channels, sequences and temporary tables. Its statements come from
// grammar/session, and are grouped into messages in each of the ways that drivers use.

// Framing is the way in which the statements of a Message are sent.
type Framing string

// The framings.
const (
	Simple   Framing = "simple"   // one Query message
	Pipeline Framing = "pipeline" // the extended protocol, with one Sync at the end
	Flushed  Framing = "flushed"  // the same, with a Flush after each statement
)

// Message is a group of statements that a client sends without waiting.
type Message struct {
	Framing    Framing
	Statements []string
}

func (m Message) String() string {
	return string(m.Framing) + ": " + strings.Join(m.Statements, "; ")
}

const sessionSetup = `DROP SCHEMA IF EXISTS p CASCADE; CREATE SCHEMA p;
	CREATE TABLE p.t (id int PRIMARY KEY, n int UNIQUE DEFERRABLE); INSERT INTO p.t VALUES (1, 1);
	CREATE TABLE p.a (id serial); CREATE TABLE p.b (id int GENERATED ALWAYS AS IDENTITY (START 9000))`

// sessionProbes follow each message, unless a transaction is open whose snapshot they would take.
var sessionProbes = []string{
	"TABLE p.t", "SELECT name FROM pg_cursors", "SELECT * FROM pg_listening_channels()",
	`SELECT current_setting('app.x', true), current_setting('timezone'),
		current_setting('transaction_isolation'), current_setting('transaction_read_only')`,
}

// ErrRefused ends a session program at a statement that only one of the systems accepts.
var ErrRefused = errors.New("only one system accepts the statement")

// SessionTester runs session programs, each on new connections.
type SessionTester struct {
	Weir, Postgres string // connection strings
	Statements     int    // that have been compared
}

// GenerateSession returns the session program for a seed.
func GenerateSession(seed uint64) (program []Message, _ error) {
	rules, err := loadGrammar(sessionGrammar)
	if err != nil {
		return nil, err
	}
	g := &generator{grammar: rules, rand: rand.New(rand.NewPCG(seed, 0)), schema: &schema{}}
	for range 8 {
		s, _ := g.statement("episode")
		for rest := strings.Split(s.request().sql, "; "); len(rest) > 0; {
			n := min(len(rest), 1+g.rand.IntN(2)*g.rand.IntN(6))
			framing := []Framing{Simple, Pipeline, Flushed}[g.rand.IntN(3)]
			program, rest = append(program, Message{framing, rest[:n:n]}), rest[n:]
		}
	}
	return program, nil
}

// Run runs a program. It returns a *Difference if the systems differ silently, or an ErrRefused.
func (t *SessionTester) Run(ctx context.Context, program []Message) error {
	var both [2]*server
	for i, dsn := range []string{t.Weir, t.Postgres} {
		c, err := pgconn.Connect(ctx, dsn)
		if err != nil {
			return err
		}
		defer c.Close(ctx)
		both[i] = &server{PgConn: c}
		if err := both[i].exec(ctx, sessionSetup).err; err != nil {
			return err
		}
	}
	for i, m := range program {
		err := t.exchange(ctx, both, m)
		if err == nil && both[1].TxStatus() == idle {
			err = t.exchange(ctx, both, Message{Simple, sessionProbes})
			t.Statements -= len(sessionProbes)
		}
		if d, ok := errors.AsType[*Difference](err); ok {
			for _, m := range program[:i+1] {
				d.Program = append(d.Program, m.String())
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Shrink removes statements from a program for as long as its error satisfies fails.
func (t *SessionTester) Shrink(
	ctx context.Context, program []Message, fails func(error) bool,
) []Message {
	defer func(n int) { t.Statements = n }(t.Statements)
	for n := len(program) / 2; n > 0; n /= 2 {
		for i := len(program) - n; i >= 0; i -= n {
			if shorter := slices.Delete(slices.Clone(program), i, i+n); fails(t.Run(ctx, shorter)) {
				program = shorter
			}
		}
	}
	for i := len(program) - 1; i >= 0; i-- {
		for k := len(program[i].Statements) - 1; k >= 0; k-- {
			shorter := slices.Clone(program)
			shorter[i].Statements = slices.Delete(slices.Clone(program[i].Statements), k, k+1)
			if len(shorter[i].Statements) == 0 {
				shorter = slices.Delete(shorter, i, i+1)
			}
			if fails(t.Run(ctx, shorter)) {
				program = shorter
			}
		}
	}
	return program
}

// exchange sends a message to both systems and compares the responses. Weir reports the failure of
// a group of writes before any of their results, so only the common results are compared.
func (t *SessionTester) exchange(ctx context.Context, both [2]*server, m Message) error {
	a, b := both[0].message(ctx, m), both[1].message(ctx, m)
	i := 0
	for ; i < min(len(a), len(b)) && a[i].err == nil && b[i].err == nil; i++ {
		if t.Statements++; slices.Contains(b[i].oids, oidVoid) {
			continue
		}
		if kind := compare(a[i], b[i], false); kind != "" {
			return &Difference{
				Kind: kind + " of " + m.Statements[i], Weir: a[i].String(), Postgres: b[i].String(),
			}
		}
	}
	x, y := a[len(a)-1], b[len(b)-1]
	switch statement := m.Statements[min(i, len(m.Statements)-1)]; {
	case x.state() == "XX000" || x.state() == connectionFailure:
		return &Difference{Kind: "failure of " + statement, Weir: x.String(), Postgres: y.String()}
	case x.state() != y.state():
		return fmt.Errorf("%w: %s: Weir %q, PostgreSQL %q", ErrRefused, statement, x.state(), y.state())
	case both[0].TxStatus() != both[1].TxStatus():
		return &Difference{
			Kind: "transaction status",
			Weir: string(both[0].TxStatus()), Postgres: string(both[1].TxStatus()),
		}
	}
	return nil
}

const oidVoid = 2278

// message returns the results of a message. An error is in the last one.
func (s *server) message(ctx context.Context, m Message) (out []*result) {
	if m.Framing == Simple {
		return s.script(ctx, strings.Join(m.Statements, "; "))
	}
	p := s.StartPipeline(ctx)
	for _, sql := range m.Statements {
		if p.SendQueryParams(sql, nil, nil, nil, nil); m.Framing == Flushed {
			p.SendFlushRequest()
		}
	}
	err := p.Sync()
	for err == nil && len(out) < len(m.Statements) {
		var next any
		if next, err = p.GetResults(); err == nil {
			out = append(out, read(next.(*pgconn.ResultReader)))
			err = out[len(out)-1].err
		}
	}
	if err = errors.Join(err, p.Close()); err != nil {
		out = append(out, &result{err: err})
	}
	return out
}

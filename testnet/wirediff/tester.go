package wirediff

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

const (
	schema = `CREATE TABLE t (id int PRIMARY KEY, n int CHECK (n >= 0));
		CREATE TABLE u (id int UNIQUE DEFERRABLE INITIALLY DEFERRED)`
	reset = `DROP TABLE IF EXISTS d; DELETE FROM u; DELETE FROM t;
		INSERT INTO t VALUES (1, 0), (2, 1), (3, 2)`
	// programTimeout ends a program in which a server withholds a reply.
	programTimeout = 2 * time.Minute
)

// Tester runs programs on Weir and on PostgreSQL, each on new connections.
type Tester struct {
	Replies, Errors int // that have been compared

	weir, postgres server
}

type server struct {
	dsn      string
	postgres bool
	observer *pgconn.PgConn
}

// New creates the tables in two empty databases, given their connection strings.
func New(ctx context.Context, weir, postgres string) (*Tester, error) {
	t := &Tester{weir: server{dsn: weir}, postgres: server{dsn: postgres, postgres: true}}
	for _, s := range []*server{&t.weir, &t.postgres} {
		var err error
		if s.observer, err = pgconn.Connect(ctx, s.dsn); err == nil {
			err = s.observer.Exec(ctx, schema).Close()
		}
		if err != nil {
			t.Close()
			return nil, err
		}
	}
	return t, nil
}

// Close closes the tester's connections.
func (t *Tester) Close() {
	for _, c := range []*pgconn.PgConn{t.weir.observer, t.postgres.observer} {
		if c != nil {
			_ = c.Close(context.Background())
		}
	}
}

// Difference is the first exchange of a program after which the servers differ.
type Difference struct {
	Program        Program  // up to that exchange
	Weir, Postgres []string // the replies, from the first that differs
}

// Kind identifies similar differences.
func (d *Difference) Kind() string {
	first := func(replies []string) string {
		if len(replies) == 0 {
			return "nothing"
		}
		if kind, _, _ := strings.Cut(replies[0], " "); !strings.HasSuffix(kind, "Response") {
			return kind
		}
		return replies[0]
	}
	return first(d.Weir) + " instead of " + first(d.Postgres)
}

func (d *Difference) Error() string {
	return fmt.Sprintf("%s\n%s\n      Weir: %s\nPostgreSQL: %s", d.Kind(), d.Program,
		strings.Join(d.Weir, "; "), strings.Join(d.Postgres, "; "))
}

// Run runs a program, followed by a Sync. It returns a *Difference if the servers differ.
func (t *Tester) Run(ctx context.Context, p Program) error {
	ctx, cancel := context.WithTimeout(ctx, programTimeout)
	defer cancel()
	var both [2]*connection
	for i, s := range []*server{&t.weir, &t.postgres} {
		c, err := s.begin(ctx)
		if err != nil {
			return err
		}
		defer c.Close(ctx)
		both[i] = c
	}
	p, from := append(slices.Clip(p), "sync"), 0
	for i, step := range p {
		if !endsExchange(step) {
			continue
		}
		steps := p[from : i+1]
		// A Query or Bind that fails leaves an unusable portal behind, on which PostgreSQL can crash.
		if both[1].failed {
			steps = slices.Concat(Program{"close P _"}, steps)
		}
		got, err := both[0].run(ctx, steps)
		if err != nil {
			got = append(got, "failure "+err.Error())
		}
		want, err := both[1].run(ctx, steps)
		if err != nil {
			return fmt.Errorf("PostgreSQL, after %q: %w\n%s", want, err, p[:i+1])
		}
		for len(got) > 0 && len(want) > 0 && got[0] == want[0] {
			if t.Replies++; strings.HasPrefix(got[0], "ErrorResponse") {
				t.Errors++
			}
			got, want = got[1:], want[1:]
		}
		if len(want) > 0 && slices.Contains(onlyPostgresRefuses, want[0]) {
			return nil
		}
		if from = i + 1; len(got)+len(want) > 0 {
			return &Difference{p[:i+1], got, want}
		}
	}
	return nil
}

// onlyPostgresRefuses lists the errors that end a program without a difference. Weir also accepts
// savepoints and AND CHAIN in an implicit transaction, and a new isolation level after a Parse.
var onlyPostgresRefuses = []string{"ErrorResponse ERROR 25P01", "ErrorResponse ERROR 25001"}

// begin resets the tables and opens a connection.
func (s *server) begin(ctx context.Context) (*connection, error) {
	if err := s.observer.Exec(ctx, reset).Close(); err != nil {
		return nil, fmt.Errorf("reset the tables: %w", err)
	}
	c, err := pgconn.Connect(ctx, s.dsn)
	if err != nil {
		return nil, err
	}
	deadline, _ := ctx.Deadline()
	return &connection{PgConn: c, observer: s.observer, postgres: s.postgres},
		c.Conn().SetDeadline(deadline)
}

// run returns the replies to the steps of one exchange, followed by the committed state.
func (c *connection) run(ctx context.Context, steps Program) ([]string, error) {
	done, cancelled := make(chan struct{}), make(chan error, 1)
	if strings.HasPrefix(steps[len(steps)-1], "cancel") {
		go func() { cancelled <- c.cancelWhenAsleep(ctx, done) }()
	} else {
		cancelled <- nil
	}
	exchange := c.exchange
	if c.postgres {
		exchange = c.exchangeInParts
	}
	replies, err := exchange(concat(steps...))
	close(done)
	if err := errors.Join(err, <-cancelled); err != nil {
		return replies, err
	}
	// Until ReadyForQuery, a server may still be committing.
	if n := len(replies); n == 0 || !strings.HasPrefix(replies[n-1], ready) {
		return replies, nil
	}
	state, err := c.committed(ctx)
	return append(replies, state), err
}

// Shrink removes steps from the program of a difference for as long as its kind remains.
func (t *Tester) Shrink(ctx context.Context, d *Difference) *Difference {
	for n := (len(d.Program) + 1) / 2; n > 0; n /= 2 {
		for i := 0; i+n < len(d.Program); {
			err := t.Run(ctx, slices.Delete(slices.Clone(d.Program), i, i+n))
			if e, ok := errors.AsType[*Difference](err); ok && e.Kind() == d.Kind() &&
				len(e.Program) < len(d.Program) {
				d = e
			} else {
				i += n
			}
		}
	}
	return d
}

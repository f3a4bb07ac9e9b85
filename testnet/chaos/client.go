package chaos

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Outcome says whether an operation has taken effect.
type Outcome string

// The outcomes.
const (
	OK      Outcome = "ok"
	Failed  Outcome = "failed"  // it has not, and never will
	Unknown Outcome = "unknown" // it may, at any later time
)

// Operation is an entry of the history. See Kind for the meaning of Key, Value and Saw.
type Operation struct {
	Kind    Kind          `json:"kind"`
	Node    int           `json:"node"`
	Session int64         `json:"session"`
	Start   time.Duration `json:"start_ns"`
	End     time.Duration `json:"end_ns"`
	Key     int64         `json:"key"`
	Value   int64         `json:"value"`
	Saw     int64         `json:"saw"`
	Outcome Outcome       `json:"outcome"`
	Error   string        `json:"error,omitempty"`
}

const (
	operationTimeout = 15 * time.Second
	thinkTime        = 100 * time.Millisecond // at most, between operations
)

// client is a session of one node, which reconnects after failures.
type client struct {
	*run
	node    int
	rng     *rand.Rand
	conn    *pgx.Conn
	session int64

	following, followed int64 // the session that has a changefeed open, and the sum of its rows
}

func (r *run) newClient(node int) *client {
	return &client{run: r, node: node, rng: rand.New(rand.NewPCG(r.rng.Uint64(), 0))}
}

// next returns 1, 2, ... for each kind.
func (r *run) next(kind Kind) int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.serials[kind]++
	return r.serials[kind]
}

func (c *client) connect(ctx context.Context) (err error) {
	if c.conn == nil || c.conn.IsClosed() {
		c.session = c.next("session")
		c.conn, err = pgx.Connect(ctx,
			fmt.Sprintf("postgres://weir@127.0.0.1:%d/weir?sslmode=disable", c.net.Nodes[c.node].Ports.PG))
	}
	return err
}

func (c *client) disconnect() {
	if c.conn != nil {
		_ = c.conn.Close(context.Background()) // the node may be gone
	}
}

// exec runs statements in a new session.
func (r *run) exec(ctx context.Context, node int, sql string) error {
	c := &client{run: r, node: node}
	defer c.disconnect()
	err := c.connect(ctx)
	if err == nil {
		_, err = c.conn.Exec(ctx, sql)
	}
	return err
}

// sleep waits for a duration, and reports false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}

func (c *client) loop(until context.Context, w workload) {
	defer c.disconnect()
	for until.Err() == nil {
		ctx, cancel := context.WithTimeout(context.Background(), operationTimeout)
		if c.connect(ctx) == nil && c.varyTimeout(ctx) == nil {
			op := Operation{Node: c.node, Session: c.session, Start: c.now()}
			c.record(&op, w(ctx, c, &op))
		}
		cancel()
		time.Sleep(time.Duration(c.rng.Int64N(int64(thinkTime))))
	}
}

// varyTimeout gives some statements so little time that they are cancelled while they commit.
func (c *client) varyTimeout(ctx context.Context) error {
	ms := 0
	if c.rng.IntN(5) == 0 {
		ms = c.rng.IntN(100)
	}
	_, err := c.conn.Exec(ctx, fmt.Sprint("SET statement_timeout = ", ms))
	return err
}

// record takes a node at its word: any error but 08007 or the end of the session means that nothing
// has changed.
func (r *run) record(op *Operation, err error) {
	switch e, answered := errors.AsType[*pgconn.PgError](err); {
	case err == nil:
		op.Outcome = OK
	case answered && e.Code != "08007" && e.Severity == "ERROR":
		op.Outcome, op.Error = Failed, err.Error()
	default:
		op.Outcome, op.Error = Unknown, err.Error()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	op.End = r.now()
	r.history = append(r.history, *op)
}

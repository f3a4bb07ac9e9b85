package wirediff

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
)

// connection runs a program on one server.
type connection struct {
	*pgconn.PgConn
	observer *pgconn.PgConn
	postgres bool // the server is the reference
	skipping bool // the server ignores messages up to the next Sync
	failed   bool // the last ReadyForQuery reported a failed transaction
}

// exchangeInParts is exchange for PostgreSQL. That does not advance its command counter when it
// suspends a portal, so the next statement before a Sync misses the portal's writes, and can even
// lose its own. An extra statement after each suspension advances the counter.
func (c *connection) exchangeInParts(all []message) (replies []string, err error) {
	for len(all) > 0 && err == nil {
		end := 1 + slices.IndexFunc(all, func(m message) bool {
			e, ok := m.(*pgproto3.Execute)
			return ok && e.MaxRows > 0
		})
		end = cmp.Or(end, len(all))
		var some []string
		some, err = c.exchange(append(all[:end:end], &pgproto3.Flush{}))
		replies, all = append(replies, some...), all[end:]
		if err == nil && len(some) > 0 && strings.HasPrefix(some[len(some)-1], "PortalSuspended") {
			_, err = c.exchange(concat("parse extra: SHOW work_mem", "bind extra extra text",
				"execute extra 0", "close P extra", "close S extra", "flush"))
		}
	}
	return replies, err
}

// exchange sends messages at once, and returns a line for each reply to them.
func (c *connection) exchange(all []message) (replies []string, err error) {
	for _, m := range all {
		c.Frontend().Send(m)
	}
	if err := c.Frontend().Flush(); err != nil {
		return nil, err
	}
	for _, m := range all {
		for last := c.lastReply(m); last != ""; {
			reply, err := c.Frontend().Receive()
			if err != nil {
				return replies, err
			}
			if n, ok := reply.(*pgproto3.NoticeResponse); ok && strings.HasPrefix(n.Message, "height ") {
				continue // a light node tells on which header its first result rests
			}
			if r, ok := reply.(*pgproto3.ReadyForQuery); ok {
				c.failed = r.TxStatus == 'E'
			}
			line := show(reply)
			replies = append(replies, line)
			if _, failed := reply.(*pgproto3.ErrorResponse); failed && last != ready {
				c.skipping = true
				break
			}
			if kind, _, _ := strings.Cut(line, " "); strings.Contains(last, kind) {
				break
			}
		}
	}
	return replies, nil
}

const ready = "ReadyForQuery"

// lastReply lists the kinds of reply that complete a message, or returns "" if it gets none.
func (c *connection) lastReply(m message) string {
	if _, sync := m.(*pgproto3.Sync); sync {
		c.skipping = false
	}
	if c.skipping {
		return ""
	}
	switch m.(type) {
	case *pgproto3.Sync, *pgproto3.Query:
		return ready
	case *pgproto3.Parse:
		return "ParseComplete"
	case *pgproto3.Bind:
		return "BindComplete"
	case *pgproto3.Describe:
		return "RowDescription NoData"
	case *pgproto3.Execute:
		return "CommandComplete EmptyQueryResponse PortalSuspended"
	case *pgproto3.Close:
		return "CloseComplete"
	}
	return ""
}

// show renders what is compared of a reply. That is all of it, except the texts of errors and
// notices and the OIDs of tables.
func show(m pgproto3.BackendMessage) string {
	kind := strings.TrimPrefix(fmt.Sprintf("%T", m), "*pgproto3.")
	switch m := m.(type) {
	case *pgproto3.ErrorResponse:
		return kind + " " + m.Severity + " " + m.Code
	case *pgproto3.NoticeResponse:
		return kind + " " + m.Severity + " " + m.Code
	case *pgproto3.RowDescription:
		for _, f := range m.Fields {
			if string(f.Name) != "pg_sleep" { // Weir has no type void
				kind += fmt.Sprintf(" %s:%d:%d", f.Name, f.DataTypeOID, f.Format)
			}
		}
		return kind
	}
	encoded, _ := m.Encode(nil) // it has just been decoded
	return fmt.Sprintf("%s %q", kind, encoded[5:])
}

// cancelWhenAsleep sends one CancelRequest once the session sleeps, unless done is closed first.
func (c *connection) cancelWhenAsleep(ctx context.Context, done <-chan struct{}) error {
	asleep := "state = 'active' AND query = '" + sleep + "'"
	if c.postgres { // which is already active during Parse
		asleep = "wait_event = 'PgSleep'"
	}
	query := fmt.Sprintf("SELECT 1 FROM pg_stat_activity WHERE pid = %d AND %s", c.PID(), asleep)
	for {
		r := c.observer.ExecParams(ctx, query, nil, nil, nil, nil).Read()
		if r.Err != nil {
			return r.Err
		}
		if len(r.Rows) > 0 {
			return c.CancelRequest(ctx)
		}
		select {
		case <-done:
			return nil
		case <-time.After(time.Millisecond):
		}
	}
}

// committed returns the state of the tables as another connection sees it.
func (c *connection) committed(ctx context.Context) (string, error) {
	results, err := c.observer.Exec(ctx, `SELECT id, n FROM t ORDER BY id; SELECT count(*) FROM u;
		SELECT count(*) FROM pg_class WHERE relname = 'd'`).ReadAll()
	state := "committed"
	for _, r := range results {
		state += fmt.Sprintf(" %s", r.Rows)
	}
	return state, err
}

package replication_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"weir/node/dispatch"
	"weir/node/pgwire"
	"weir/node/replication"
	"weir/node/session"
	"weir/node/subscribe"
	"weir/node/subscribe/feedtest"
	"weir/stream/plan"
	"weir/stream/value"
)

const tables = `CREATE TABLE t (id bigint PRIMARY KEY, v text);
	CREATE MATERIALIZED VIEW counts AS SELECT v, count(*) AS n FROM t GROUP BY v`

// served is a test network that serves replication clients.
type served struct {
	*feedtest.Network
	home, address string
	stop          func()
	turns         turns
}

// turns is a Source that counts how often reading switches from one relation to another.
type turns struct {
	subscribe.Source
	last, n atomic.Int64
}

func (s *turns) Open(ctx context.Context, r subscribe.Request) (subscribe.Changefeed, error) {
	f, err := s.Source.Open(ctx, r)
	return &turn{f, s, int64(plan.Inputs(r.Query)[0])}, err
}

type turn struct {
	subscribe.Changefeed
	of       *turns
	relation int64
}

func (f *turn) Next(ctx context.Context) (*subscribe.Chunk, error) {
	if f.of.last.Swap(f.relation) != f.relation {
		f.of.n.Add(1)
	}
	return f.Changefeed.Next(ctx)
}

// sender is a stub, since these tests submit no transactions.
type sender struct{ session.Sender }

func (sender) ReleaseTxnID(uint64) {}

func newNetwork(t *testing.T, ddl string) *served {
	t.Helper()
	n := &served{Network: feedtest.New(t, ddl), home: t.TempDir()}
	n.turns.Source = n
	n.start(t)
	return n
}

// start serves from the store in the home until stop is called.
func (n *served) start(t *testing.T) {
	t.Helper()
	store, err := replication.Open(n.home, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	stopping, stop := context.WithCancel(context.Background())
	srv := pgwire.New(pgwire.Config{Backend: &dispatch.Backend{
		Sessions: &session.Sessions{Node: n, Sender: sender{}}, Stopping: stopping,
		Extensions: []dispatch.Extension{
			&replication.Extension{Store: store, Changes: &n.turns, System: 7},
			subscribe.Extension{Source: n},
		},
	}})
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	n.address = ln.Addr().String()
	ended := make(chan error, 1)
	go func() { ended <- srv.Serve(ln) }()
	over := false
	n.stop = func() {
		if over {
			return
		}
		over = true
		stop()
		wait, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
		defer cancel()
		if err := errors.Join(srv.Shutdown(wait), <-ended); err != nil {
			t.Error(err)
		}
		store.Close()
		if open, opened := n.Feeds(); open != 0 {
			t.Errorf("%d of %d feeds are still open", open, opened)
		}
	}
	t.Cleanup(n.stop)
}

// connect opens a replication connection as role.
func (n *served) connect(t *testing.T, role string) *pgconn.PgConn {
	t.Helper()
	c, err := pgconn.Connect(t.Context(),
		fmt.Sprintf("postgres://%s@%s/weir?sslmode=disable&replication=database", role, n.address))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close(context.Background()) })
	return c
}

func change(weight, id int64, v string) feedtest.Change {
	return feedtest.Change{
		Table: "t", Weight: weight, Row: []value.Datum{value.NewInt8(id), value.NewText(v)},
	}
}

// ask runs text through the simple protocol, and returns the values of the rows, or the SQLSTATE
// and message of the error.
func ask(t *testing.T, c *pgconn.PgConn, text string) string {
	t.Helper()
	all, err := c.Exec(t.Context(), text).ReadAll()
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code + " " + e.Message
	}
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	var out []string
	for _, one := range all {
		for _, row := range one.Rows {
			for _, v := range row {
				out = append(out, string(v))
			}
		}
	}
	return strings.Join(out, " ")
}

// reader is a client that reads a slot.
type reader struct {
	*pgconn.PgConn
	last  uint64 // LSN of the last message
	names map[uint32]string

	described bool // the last message was a Relation message, which shares the LSN of its change
}

// follow starts replication from a slot.
func follow(t *testing.T, c *pgconn.PgConn, slot, from, publications string) *reader {
	t.Helper()
	c.Frontend().SendQuery(&pgproto3.Query{String: fmt.Sprintf(
		`START_REPLICATION SLOT "%s" LOGICAL %s ("proto_version" '1', "publication_names" '%s')`,
		slot, from, publications)})
	if err := c.Frontend().Flush(); err != nil {
		t.Fatal(err)
	}
	r := &reader{PgConn: c, names: map[uint32]string{}}
	if m := r.receive(t); m != nil {
		if _, ok := m.(*pgproto3.CopyBothResponse); !ok {
			t.Fatalf("%#v", m)
		}
	}
	return r
}

func (r *reader) receive(t *testing.T) pgproto3.BackendMessage {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	m, err := r.ReceiveMessage(ctx)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// next returns the next message as text, or an error as its SQLSTATE and message. It skips
// keepalives, and checks that LSNs ascend and that no two changes share one.
func (r *reader) next(t *testing.T) string {
	t.Helper()
	for {
		switch m := r.receive(t).(type) {
		case *pgproto3.ErrorResponse:
			return m.Code + " " + m.Message
		case *pgproto3.NoticeResponse:
		case *pgproto3.CopyData:
			if m.Data[0] != 'w' {
				continue
			}
			pos := binary.BigEndian.Uint64(m.Data[1:])
			if pos < r.last || pos == r.last && !r.described {
				t.Errorf("position %x after %x", pos, r.last)
			}
			r.last, r.described = pos, m.Data[25] == 'R'
			return r.decode(m.Data[25:])
		default:
			t.Fatalf("%#v", m)
		}
	}
}

// transaction returns all messages of the next transaction.
func (r *reader) transaction(t *testing.T) string {
	t.Helper()
	out := ""
	for {
		one := r.next(t)
		out += one + "\n"
		if !strings.ContainsAny(one[:1], "BRIUDT") {
			return out
		}
	}
}

// confirm reports that everything up to pos has been flushed.
func (r *reader) confirm(t *testing.T, pos uint64) {
	t.Helper()
	data := make([]byte, 34)
	data[0] = 'r'
	for i := range 3 {
		binary.BigEndian.PutUint64(data[1+8*i:], pos)
	}
	r.Frontend().Send(&pgproto3.CopyData{Data: data})
	if err := r.Frontend().Flush(); err != nil {
		t.Fatal(err)
	}
}

// leave ends replication cleanly.
func (r *reader) leave(t *testing.T) {
	t.Helper()
	r.Frontend().Send(&pgproto3.CopyDone{})
	if err := r.Frontend().Flush(); err != nil {
		t.Fatal(err)
	}
	for {
		if _, over := r.receive(t).(*pgproto3.ReadyForQuery); over {
			return
		}
	}
}

// decode renders a pgoutput message as text, following the format in PostgreSQL's manual.
func (r *reader) decode(b []byte) string {
	u32 := func() uint32 { n := binary.BigEndian.Uint32(b); b = b[4:]; return n }
	u16 := func() int { n := binary.BigEndian.Uint16(b); b = b[2:]; return int(n) }
	text := func() string { s, rest, _ := strings.Cut(string(b), "\x00"); b = []byte(rest); return s }
	kind := b[0]
	b = b[1:]
	out := string(kind)
	switch kind {
	case 'B':
		return fmt.Sprintf("B %d xid %d", binary.BigEndian.Uint64(b)>>24, binary.BigEndian.Uint32(b[16:]))
	case 'C':
		return fmt.Sprintf("C %d", binary.BigEndian.Uint64(b[1:])>>24)
	case 'T':
		return out + " " + r.names[binary.BigEndian.Uint32(b[5:])]
	case 'R':
		id, schema, name := u32(), text(), text()
		r.names[id] = name
		out += " " + schema + "." + name + " " + string(b[0])
		b = b[1:]
		for range u16() {
			flag := b[0]
			b = b[1:]
			out += " " + text()
			if flag == 1 {
				out += "*"
			}
			out += fmt.Sprint(":", u32())
			u32()
		}
		return out
	}
	out += " " + r.names[u32()]
	for len(b) > 0 {
		out += " " + string(b[0])
		b = b[1:]
		for range u16() {
			null := b[0] == 'n'
			if b = b[1:]; null {
				out += " -"
				continue
			}
			n := u32()
			out += " " + string(b[:n])
			b = b[n:]
		}
	}
	return out
}

package node_test

import (
	"encoding/json"
	"errors"
	"flag"
	"io"
	"net"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"weir/node/nodetest"
)

// The requests that Debezium sends when it first starts, as recorded by TestDebeziumEngine. To
// record them again:
//
//	go test ./node -run TestDebezium -debezium 5m -debezium.record
const debeziumRecord = "testdata/replication/debezium.json"

var recording = flag.Bool("debezium.record", false, "record the requests and their answers")

// request is a statement as the client sent it.
type request struct {
	Connection  int
	Replication bool `json:",omitempty"` // sent on a replication connection
	Simple      bool `json:",omitempty"` // sent with the simple query protocol
	SQL         string
	Args        []string `json:",omitempty"`
	Answer      string   `json:",omitempty"`
}

// recorder is a proxy between a client and a node that records the client's requests.
type recorder struct {
	mu     sync.Mutex
	all    []request
	opened int
	over   bool // the client has started streaming changes
}

// listen accepts connections and forwards them to the given address.
func (r *recorder) listen(t *testing.T, to string) (address string) {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = ln.Close() })
	go func() {
		for {
			client, err := ln.Accept()
			if err != nil {
				return
			}
			go r.serve(client, to)
		}
	}()
	return ln.Addr().String()
}

func (r *recorder) serve(client net.Conn, to string) {
	defer client.Close()
	server, err := net.Dial("tcp", to)
	if err != nil {
		return
	}
	defer server.Close()
	go func() { _, _ = io.Copy(client, server); _ = client.Close() }()
	in := pgproto3.NewBackend(io.TeeReader(client, server), io.Discard)
	one := request{}
	for {
		m, err := in.ReceiveStartupMessage()
		if err != nil {
			return
		}
		if start, ok := m.(*pgproto3.StartupMessage); ok {
			one.Replication = start.Parameters["replication"] != ""
			break
		}
	}
	r.mu.Lock()
	r.opened++
	one.Connection = r.opened
	r.mu.Unlock()
	texts := map[string]string{}
	for {
		m, err := in.Receive()
		if err != nil {
			return
		}
		switch m := m.(type) {
		case *pgproto3.Query:
			one.SQL, one.Simple, one.Args = m.String, true, nil
			r.add(one)
		case *pgproto3.Parse:
			texts[m.Name] = m.Query
		case *pgproto3.Bind:
			one.SQL, one.Simple, one.Args = texts[m.PreparedStatement], false, nil
			for _, arg := range m.Parameters {
				one.Args = append(one.Args, string(arg))
			}
			r.add(one)
		}
	}
}

var snapshotID = regexp.MustCompile(`'h\d+'`)

// add records a request, unless streaming has started. Long statements are recorded only once.
func (r *recorder) add(one request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.over = r.over || strings.HasPrefix(one.SQL, "START_REPLICATION")
	one.SQL = snapshotID.ReplaceAllString(one.SQL, "'SNAPSHOT'")
	if r.over || len(one.SQL) > 500 && slices.ContainsFunc(r.all, func(o request) bool {
		return o.SQL == one.SQL && slices.Equal(o.Args, one.Args)
	}) {
		return
	}
	r.all = append(r.all, one)
}

func writeRecord(t *testing.T, all []request) {
	t.Helper()
	f, err := os.Create(debeziumRecord)
	if err != nil {
		t.Fatal(err)
	}
	out := json.NewEncoder(f)
	out.SetEscapeHTML(false)
	out.SetIndent("", " ")
	if err := errors.Join(out.Encode(all), f.Close()); err != nil {
		t.Fatal(err)
	}
}

// varying matches values that differ between runs: positions, snapshots, times, and network and
// transaction IDs.
var varying = regexp.MustCompile(
	`\b[0-9A-F]+/[0-9A-F]+\b|\bh\d+\b|\b\d{4}-\d\d-\d\d \S+|\b\d{9,}\b`)

// TestDebeziumStart replays Debezium's requests and compares the responses with the recorded ones.
func TestDebeziumStart(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	n := newNetwork(t)
	c := n.connect(t)
	stocked(t, c)
	record, err := os.ReadFile(debeziumRecord)
	if err != nil {
		t.Fatal(err)
	}
	var all []request
	if err := json.Unmarshal(record, &all); err != nil {
		t.Fatal(err)
	}
	connections, snapshot := map[int]*pgconn.PgConn{}, ""
	for i := range all {
		one := &all[i]
		on := connections[one.Connection]
		if on == nil {
			url := n.url()
			if one.Replication {
				url += "?replication=database"
			}
			if on, err = pgconn.Connect(t.Context(), url); err != nil {
				t.Fatal(err)
			}
			defer on.Close(t.Context())
			connections[one.Connection] = on
		}
		got, err := one.ask(t, on, snapshot)
		if strings.HasPrefix(one.SQL, "CREATE_REPLICATION_SLOT") && err == nil {
			snapshot = strings.Split(got, "|")[2]
			run(t, c, "UPDATE 1", "UPDATE stock SET pieces = 0 WHERE item = 'nail'") // not in the snapshot
		}
		got = varying.ReplaceAllString(got, "*")
		if *recording {
			one.Answer = got
		}
		if err != nil || got != one.Answer {
			t.Errorf("%s %q\ngot  %s, %v\nwant %s", one.SQL, one.Args, got, err, one.Answer)
		}
	}
	if *recording && !t.Failed() {
		writeRecord(t, all)
	}
}

// ask replays a request with the protocol that it was recorded with.
func (a *request) ask(t *testing.T, on *pgconn.PgConn, snapshot string) (string, error) {
	text := strings.ReplaceAll(a.SQL, "SNAPSHOT'", snapshot+"'")
	if a.Simple {
		return nodetest.Answer(t, on, text)
	}
	args := make([][]byte, len(a.Args))
	for i, arg := range a.Args {
		args[i] = []byte(arg)
	}
	r := on.ExecParams(t.Context(), text, args, nil, nil, nil).Read()
	return nodetest.Shown(r), r.Err
}

package kafka_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"weir/app/auth"
	"weir/client"
	"weir/edge/gateway"
	"weir/edge/kafka"
	"weir/edge/settings"
	"weir/edge/source"
	"weir/node/nodetest"
)

// patience is how long a test waits for a condition.
const patience = 2 * time.Minute

func eventually(t *testing.T, want string, get func() string) {
	t.Helper()
	for end := time.Now().Add(patience); ; time.Sleep(20 * time.Millisecond) {
		got := get()
		if strings.Contains(got, want) {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("got\n%.3000s\nwant\n%.3000s", got, want)
		}
	}
}

// network is a node with a key that may write as any producer.
type network struct {
	*nodetest.Network
	database
	key *client.Key
}

// database is a connection to a node or to PostgreSQL.
type database struct{ *pgx.Conn }

func connectTo(t *testing.T, dsn string) database {
	t.Helper()
	c, err := pgx.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close(context.Background()) })
	return database{c}
}

func startNetwork(t *testing.T, edits ...func(*auth.Genesis)) *network {
	t.Helper()
	key, err := client.GenerateKey("weir")
	if err != nil {
		t.Fatal(err)
	}
	n := nodetest.Start(t, append(edits, nodetest.Signs(key.Private))...)
	return &network{n, connectTo(t, n.DSN("weir")), key}
}

// query runs statements, and returns the rows of the last one as psql -At prints them.
func (d database) query(t *testing.T, sql string) (text string) {
	t.Helper()
	results, err := d.PgConn().Exec(t.Context(), sql).ReadAll()
	if err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
	for _, row := range results[len(results)-1].Rows {
		cells := make([]string, len(row))
		for i := range row {
			cells[i] = string(row[i])
		}
		text += strings.Join(cells, "|") + "\n"
	}
	return text
}

// awaitPosition waits until partition 0 of a source is committed up to an offset.
func (n *network) awaitPosition(t *testing.T, name string, next int) {
	t.Helper()
	eventually(t, fmt.Sprintf("<%d>", next), func() string {
		return n.query(t, "SELECT '<' || next || '>' FROM weir_positions WHERE writer = '"+name+"-0'")
	})
}

// running is a gateway with its log.
type running struct {
	*gateway.Gateway
	stop func()
	mu   sync.Mutex
	text string
}

const setAside = "bad = 'aside'\n"

// sourceOf returns the settings of a source that has the name of its relation.
func sourceOf(name, address, frame string) string {
	return fmt.Sprintf("[[source]]\nname = %q\nfrom = %q\nframe = %q\nto = [%[1]q]\nwait = '10ms'\n"+
		"connector = 'checked'\n", name, "kafka:"+address, frame)
}

func (n *network) run(t *testing.T, sources string) *running {
	t.Helper()
	s, err := settings.Decode(fmt.Appendf(nil, "[network.n]\nnodes = [%q]\n%s", n.URL(), sources))
	if err != nil {
		t.Fatal(err)
	}
	r := new(running)
	r.Gateway, err = gateway.New(gateway.Config{
		Settings: s, Home: t.TempDir(), Retry: true,
		Sources: map[string]source.Open{"kafka": kafka.OpenSource},
		LoadKey: func(string) (*client.Key, error) { return n.key, nil },
		Connect: func(n settings.Network) (*client.Client, error) { return client.New(n.Nodes...) },
		Log: func(format string, args ...any) {
			t.Logf(format, args...)
			r.mu.Lock()
			defer r.mu.Unlock()
			r.text += fmt.Sprintf(format+"\n", args...)
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var done sync.WaitGroup
	done.Go(func() {
		if err := r.Run(ctx); err != nil {
			r.Log("%v", err)
		}
	})
	r.stop = func() {
		cancel()
		done.Wait()
	}
	t.Cleanup(r.stop)
	return r
}

func (r *running) log() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.text
}

// awaitProblem waits until both the log and the status report a problem of a source.
func (r *running) awaitProblem(t *testing.T, name, want string) {
	t.Helper()
	eventually(t, want, func() (states string) {
		for _, s := range r.Status().Sources {
			if s.Name == name {
				states += fmt.Sprint(s.Flows)
			}
		}
		return states
	})
	eventually(t, want, r.log)
}

func (r *running) deadLetters(name string) string {
	text, _ := os.ReadFile(filepath.Join(r.Home, "aside", name+".ndjson")) // there may be none
	return string(text)
}

func writeFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

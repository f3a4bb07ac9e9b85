package queuetest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"weir/client"
	"weir/edge/decode"
	"weir/edge/frame"
	"weir/edge/ingest"
	"weir/edge/record"
	"weir/edge/settings"
	"weir/edge/source"
)

// childVar is the environment variable that passes a Gateway, as JSON, to the child process.
const childVar = "WEIR_QUEUETEST_GATEWAY"

// Gateway is a process that ingests one source into a stream or table.
type Gateway struct {
	From, Relation, Node string
	Key                  *client.Key
	Batch                int
	Frame                string // defaults to json
	// Committed is called with each committed position, if the Gateway runs in the test's process.
	Committed func(client.Position) `json:"-"`
	cmd       *exec.Cmd
}

// RunIfChild runs the gateway and exits if this process was started by Gateway.Start, and returns
// immediately otherwise. Packages that use a Gateway must call it first in TestMain, because the
// test binary doubles as the gateway.
func RunIfChild(open source.Open) {
	text := os.Getenv(childVar)
	if text == "" {
		return
	}
	g := new(Gateway)
	err := json.Unmarshal([]byte(text), g)
	if err == nil {
		err = g.Serve(context.Background(), open)
	}
	fmt.Fprintln(os.Stderr, err)
	os.Exit(1)
}

// Start starts the child process.
func (g *Gateway) Start(t testing.TB) {
	t.Helper()
	text, err := json.Marshal(g)
	must(t, err)
	g.cmd = exec.Command(os.Args[0])
	g.cmd.Env = append(os.Environ(), childVar+"="+string(text))
	g.cmd.Stderr = os.Stderr
	must(t, g.cmd.Start())
}

// Kill kills the child process with SIGKILL.
func (g *Gateway) Kill() {
	if g.cmd != nil {
		_ = g.cmd.Process.Kill()
		_ = g.cmd.Wait()
		g.cmd = nil
	}
}

// Serve ingests every partition of the source until ctx is done.
func (g *Gateway) Serve(ctx context.Context, open source.Open) error {
	s := &settings.Source{
		Name: "s", From: g.From, Frame: cmp.Or(g.Frame, "json"), To: []string{"." + g.Relation},
	}
	at, err := settings.Parse(g.From)
	if err != nil {
		return err
	}
	log := func(format string, args ...any) {
		fmt.Fprintf(os.Stderr, "gateway: "+format+"\n", args...)
	}
	o, err := open(ctx, s, at, source.Env{Log: log})
	if err != nil {
		return err
	}
	defer func() { _ = o.Close() }()
	if o.Partitions, err = o.Find(ctx); err != nil {
		return err
	}
	c, err := client.New(g.Node)
	if err != nil {
		return err
	}
	defer c.Close()
	rule, err := frame.Parse(s.Frame)
	if err != nil {
		return err
	}
	var running sync.WaitGroup
	for _, p := range o.Partitions {
		running.Go(func() {
			for ctx.Err() == nil {
				err := ingest.Run(ctx, p.Reader, ingest.Config{
					Client: c, Batch: g.Batch, Wait: 20 * time.Millisecond,
					Writer: client.WriterConfig{
						Key: g.Key, Role: "weir", Writer: "s-" + p.Name, Relation: g.Relation,
						Replace: true,
					},
					NewDecoder: func(schema *client.Schema) (ingest.Decoder, error) {
						return decode.New(rule, s, p.Name, schema)
					},
					Committed:  g.Committed,
					DeadLetter: func(_ *record.Record, cause error) error { return cause },
				})
				if err != nil && ctx.Err() == nil && !strings.Contains(err.Error(), "connection refused") {
					log("%v", err)
				}
				time.Sleep(50 * time.Millisecond)
			}
		})
	}
	running.Wait()
	return ctx.Err()
}

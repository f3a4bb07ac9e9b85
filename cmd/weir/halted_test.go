package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"weir/cmd/internal/cli"
	"weir/node"
	"weir/node/maintenance"
	"weir/testnet"
)

// faultEnv makes a node in this test binary simulate a faulty release: a transaction that contains
// the variable's value overflows the stack.
const faultEnv = "WEIR_TEST_OVERFLOW"

// startAsNode runs the command line of a process that a test network has started.
func startAsNode() int {
	parts := assemble()
	if trigger := os.Getenv(faultEnv); trigger != "" {
		debug.SetMaxStack(16 << 20)
		parts.run = func(ctx context.Context, home string, with runOptions) error {
			fault := func(raw []byte) {
				if bytes.Contains(raw, []byte(trigger)) {
					os.Exit(overflow(0))
				}
			}
			with.adjust = func(o *node.Options) { o.Fault = fault }
			return runNode(ctx, home, with)
		}
	}
	return run(cli.Context(), os.Args[1:], os.Stdin, os.Stdout, os.Stderr, parts)
}

func overflow(depth int) int {
	if depth < 0 {
		return 0
	}
	return overflow(depth+1) + 1
}

// haltedNetwork is a network of four validators whose operators follow docs/operations/halted.md.
type haltedNetwork struct {
	*testnet.Network
	t     *testing.T
	own   int        // the node whose operator the test plays
	steps [][]string // the document's remaining command lines
}

func (h *haltedNetwork) must(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h *haltedNetwork) weir(ctx context.Context, args ...string) (string, bool) {
	var out bytes.Buffer
	status := run(ctx, args, strings.NewReader(""), &out, &out, assemble())
	return out.String(), status == exitDone
}

func (h *haltedNetwork) sql(ctx context.Context, node int, text string) (string, bool) {
	return h.weir(ctx, "sql", "--home", h.Dir, "--node",
		fmt.Sprintf("postgres://weir@127.0.0.1:%d/weir", h.Nodes[node].Ports.PG), "-c", text)
}

// next returns the document's next command line, which must invoke the given command.
func (h *haltedNetwork) next(command string, height int64) []string {
	h.t.Helper()
	if len(h.steps) == 0 || h.steps[0][0] != command {
		h.t.Fatalf("the document goes on with %v, not with weir %s", h.steps, command)
	}
	names := strings.NewReplacer("/srv/weir", h.Nodes[h.own].Home, "/mnt/backups", h.Dir,
		"1207", fmt.Sprint(height))
	var args []string
	for _, word := range h.steps[0] {
		args = append(args, names.Replace(word))
	}
	h.steps = h.steps[1:]
	return args
}

// step runs the next command line and checks that its output contains the given strings.
func (h *haltedNetwork) step(command string, height int64, want ...string) {
	h.t.Helper()
	out, ok := h.weir(h.t.Context(), h.next(command, height)...)
	for _, text := range want {
		ok = ok && strings.Contains(out, text)
	}
	if !ok {
		h.t.Fatalf("weir %s does not print %q:\n%s", command, want, out)
	}
}

func (h *haltedNetwork) until(what string, done func() bool) {
	h.t.Helper()
	for end := time.Now().Add(2 * time.Minute); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			h.t.Fatal("still waiting for ", what)
		}
	}
}

func newHaltedNetwork(t *testing.T) *haltedNetwork {
	h := &haltedNetwork{t: t}
	doc, err := os.ReadFile("../../docs/operations/halted.md")
	h.must(err)
	for line := range strings.Lines(string(doc)) {
		if args, ok := words(strings.TrimSpace(line)); ok && len(args) > 1 && args[0] == "weir" {
			h.steps = append(h.steps, args[1:])
		}
	}
	ports, err := testnet.FreePortsFrom(13_600, 4)
	h.must(err)
	h.Network, err = testnet.Create(testnet.Options{
		Dir: filepath.Join(t.TempDir(), "net"), ChainID: "halted", Nodes: 4, Ports: ports,
	})
	h.must(err)
	t.Cleanup(func() { h.must(h.Down()) })
	for i := range h.Nodes {
		h.must(h.Start(i, true))
	}
	for i := range h.Nodes {
		h.until("the first block", func() bool {
			_, ok := h.sql(t.Context(), i, "SELECT 1")
			return ok
		})
	}
	return h
}

// crash sends a statement that crashes the validators, and returns a node that has stored its
// block. A node that had not stored the block when its peers crashed keeps running, so its operator
// stops it.
func (h *haltedNetwork) crash(statement string) (node int) {
	ctx, cancel := context.WithCancel(h.t.Context())
	answered := make(chan bool)
	go func() {
		_, ok := h.sql(ctx, 0, statement)
		answered <- ok
	}()
	h.until("a validator to end", func() bool {
		for node = range h.Nodes {
			if !h.Running(node) {
				return true
			}
		}
		return false
	})
	cancel()
	h.must(h.Down())
	if <-answered {
		h.t.Fatal("the statement was acknowledged")
	}
	return node
}

// TestHaltedDocument halts four validators with a stack overflow, and follows the procedure.
func TestHaltedDocument(t *testing.T) {
	if testing.Short() {
		t.Skip("runs four validators for some seconds")
	}
	const statement = "INSERT INTO t VALUES ('poison')"
	t.Setenv(faultEnv, "poison")
	h := newHaltedNetwork(t)
	for _, text := range []string{"CREATE TABLE t (note text)", "INSERT INTO t VALUES ('before')"} {
		if out, ok := h.sql(t.Context(), 0, text); !ok {
			t.Fatal(out)
		}
	}
	h.own = h.crash(statement)

	h.must(h.Start(h.own, true))
	h.until("the node to end again", func() bool { return !h.Running(h.own) })
	log, err := os.ReadFile(h.Nodes[h.own].Log())
	h.must(err)
	found := regexp.MustCompile(`interrupted block" height=(\d+) transaction=(\d+) hash=(\w+)\n` +
		`runtime: goroutine stack exceeds`).FindStringSubmatch(string(log))
	if found == nil {
		t.Fatalf("the log does not name the transaction:\n%s", log)
	}
	out, _ := h.weir(t.Context(), "block", "--home", h.Nodes[h.own].Home, "--output", "json")
	var block maintenance.BlockReport
	h.must(json.Unmarshal([]byte(out), &block))
	if fmt.Sprint(block.Height) != found[1] || block.Executed ||
		block.Transactions[0].Operations[0].SQL != statement {
		t.Fatalf("the log names block %s; the last one is %s", found[1], out)
	}
	named := fmt.Sprintf("transaction %s, hash %s", found[2], found[3])
	h.step("block", 0, "not executed", named, "role weir", statement)
	h.step("backup", 0)

	t.Setenv(faultEnv, "") // the fixed release
	h.step("audit", 0, "all hashes agree")
	h.next("start", 0) // Start runs the same command
	for i := range 3 {
		h.must(h.Start((h.own+i)%4, true))
	}
	h.until("blocks to go on with three validators", func() bool {
		_, ok := h.sql(t.Context(), h.own, "CREATE TABLE IF NOT EXISTS after (n int)")
		return ok
	})
	last := (h.own + 3) % 4
	h.must(h.Start(last, true))
	h.until("the fourth to have both rows", func() bool {
		out, _ := h.sql(t.Context(), last, "SELECT string_agg(note, ',' ORDER BY note) FROM t")
		return strings.Contains(out, "before,poison\n")
	})
	h.step("block", block.Height, named, "applied")
	if len(h.steps) > 0 {
		t.Errorf("the document goes on with %v", h.steps)
	}
}

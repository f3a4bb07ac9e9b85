package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"weir/client/api"
	"weir/node/httpapi"
	"weir/node/session"
	"weir/node/subscribe"
	"weir/node/subscribe/feedtest"
	"weir/stream/value"
)

// nodeVariable makes the test binary run as weir subscribe, so that a test can kill it.
const nodeVariable = "WEIR_SUBSCRIBE_TEST_NODE"

// homeVariable names the parent directory of the homes of verifying commands. Each needs its own,
// because one that already knows the newest header would wait for the next block.
const homeVariable = "WEIR_SUBSCRIBE_TEST_HOME"

// subscribeChild runs weir subscribe and exits, if a test started this process for that purpose.
func subscribeChild() {
	if node := os.Getenv(nodeVariable); node != "" {
		os.Exit(runSubscribeCommand(context.Background(), node, os.Stdout, os.Stderr, os.Args[1:]...))
	}
}

// runSubscribeCommand runs weir subscribe with the given arguments.
func runSubscribeCommand(
	ctx context.Context, node string, out, errOut io.Writer, args ...string,
) int {
	sh := newTestShell(cmp.Or(os.Getenv(homeVariable), os.TempDir()), out, errOut)
	return runSubcommand(ctx, sh, subscribeCommand(sh), node, args)
}

// subscribeNode is a fake node that reports its height.
type subscribeNode struct {
	httpapi.Backend
	n   *feedtest.Network
	lag int64 // blocks that are committed after the status is read
}

func (b *subscribeNode) Status(ctx context.Context) (*api.Status, error) {
	s, err := b.n.Newest(ctx, 0)
	return &api.Status{Height: s.Height() - b.lag}, err
}

func serveFeed(t *testing.T, n *feedtest.Network) string {
	t.Helper()
	return serveNode(t, &subscribeNode{n: n})
}

func serveNode(t *testing.T, b *subscribeNode) string {
	t.Helper()
	d := subscribe.Endpoint{Sessions: &session.Sessions{Node: b.n}, Source: b.n}
	routes := []httpapi.Route{d.Route()}
	srv := httptest.NewServer(httpapi.New(b, httpapi.Options{Routes: routes}))
	t.Cleanup(srv.Close)
	return srv.URL
}

func subscribeRow(weight, id int64, v string) feedtest.Change {
	return feedtest.Change{
		Table: "t", Weight: weight, Row: []value.Datum{value.NewInt8(id), value.NewText(v)},
	}
}

const subscribeDdl = `CREATE TABLE t (id bigint PRIMARY KEY, "v` + "\u202e" + `,x" text)`

func TestSubscribeOnceWhileABlockIsCommitted(t *testing.T) {
	n := feedtest.New(t, subscribeDdl)
	n.Block(t, "", subscribeRow(1, 1, "a"))
	n.Block(t, "", subscribeRow(1, 2, "b"))
	var out, errOut bytes.Buffer
	status := runSubscribeCommand(t.Context(), serveNode(t, &subscribeNode{n: n, lag: 1}), &out,
		&errOut, "SELECT id FROM t", "--snapshot", "--once")
	if want := "block 2 + id=1\n"; status != 0 || out.String() != want {
		t.Errorf("status %d, %s\n%q\nwant\n%q", status, errOut.String(), out.String(), want)
	}
}

// TestSubscribeFormats checks the output formats, with values that contain terminal escape
// sequences.
func TestSubscribeFormats(t *testing.T) {
	n := feedtest.New(t, subscribeDdl)
	n.Block(t, "", subscribeRow(1, 1, "a\x1b[2J\n\u202eb"), subscribeRow(1, 2, `say "x", y`),
		subscribeRow(1, 3, ""))
	n.Block(t, "", subscribeRow(-1, 3, ""),
		feedtest.Change{Table: "t", Weight: 1, Row: []value.Datum{value.NewInt8(4), {}}})
	node := serveFeed(t, n)
	for args, want := range map[string]string{
		"t --from-height 2 --snapshot --to-height 3": `block 2 + id=1 ` +
			`v\u202E,x=a\x1B[2J\n\u202Eb` + "\n" +
			`block 2 + id=2 v\u202E,x=say "x", y` + "\n" + `block 2 + id=3 v\u202E,x=` + "\n" +
			`block 3 - id=3 v\u202E,x=` + "\n" + `block 3 + id=4 v\u202E,x=NULL` + "\n",
		"t --from-height 1 --to-height 2 --output json": `{"height":2,"diff":1,"row":{"id":"1",` +
			`"v\u202e,x":"a\u001b[2J\n\u202eb"}}` + "\n" +
			`{"height":2,"diff":1,"row":{"id":"2","v\u202e,x":"say \"x\", y"}}` + "\n" +
			`{"height":2,"diff":1,"row":{"id":"3","v\u202e,x":""}}` + "\n",
		"t --from-height 2 --to-height 3 --output csv": "weir_height,weir_diff,id,\"v\u202e,x\"\n" +
			"3,-1,3,\"\"\n3,1,4,\n",
		"SELECT+id+FROM+t+WHERE+id=2 --from-height 1 --once": "block 2 + id=2\n",
		"t --once": "",
	} {
		var out, errOut bytes.Buffer
		words := strings.Fields(args)
		words[0] = strings.ReplaceAll(words[0], "+", " ")
		status := runSubscribeCommand(t.Context(), node, &out, &errOut, words...)
		if status != 0 || out.String() != want {
			t.Errorf("%s: status %d, %s\n%q\nwant\n%q", args, status, errOut.String(), out.String(), want)
		}
	}
	for args, want := range map[string]string{
		"t --output xml": `2 weir: --output must be text, csv or json, not "xml"`,
		"t --from-height 0": "2 weir: --from-height and --to-height must be block " +
			"heights of at least 1",
		"t --from-height 5 --to-height 4": "2 weir: --to-height is below --from-height",
		"t --to-height 4 --once":          "2 weir: --to-height and --once cannot be used together",
		"x --to-height 3":                 `1 weir: relation "x" does not exist (SQLSTATE 42P01)`,
		"t --node x": `2 weir: "x" is not the URL of a node, such as ` +
			"http://127.0.0.1:9348",
		"t --state /no/such/it": "1 weir: open /no/such/",
	} {
		var out, errOut bytes.Buffer
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		status := runSubscribeCommand(ctx, node, &out, &errOut, strings.Fields(args)...)
		cancel()
		if got := fmt.Sprint(status, " ", errOut.String()); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %s, want %s", args, got, want)
		}
	}
}

// TestSubscribeStop checks that Ctrl-C is not a failure, and that the command prints how to resume.
func TestSubscribeStop(t *testing.T) {
	n := feedtest.New(t, subscribeDdl)
	n.Block(t, "", subscribeRow(1, 1, "a"))
	ctx, stop := context.WithCancel(t.Context())
	out := subscribeWriter(func(b []byte) (int, error) {
		if len(b) > 0 {
			stop()
		}
		return len(b), nil
	})
	var errOut bytes.Buffer
	if status := runSubscribeCommand(ctx, serveFeed(t, n), out, &errOut, "t",
		"--snapshot"); status != 0 {
		t.Errorf("status %d", status)
	}
	if got := errOut.String(); got != "stopped after block 2; resume with --from-height 2\n" {
		t.Error(got)
	}
}

type subscribeWriter func([]byte) (int, error)

func (w subscribeWriter) Write(b []byte) (int, error) { return w(b) }

// randomChanges returns random changes, and applies them to the given rows.
func randomChanges(r *rand.Rand, there map[int64]string) (all []feedtest.Change) {
	for range 1 + r.IntN(12) {
		id, v := r.Int64N(40), fmt.Sprint(r.IntN(1000))
		if old, ok := there[id]; ok {
			all = append(all, subscribeRow(-1, id, old))
		}
		there[id] = v
		all = append(all, subscribeRow(1, id, v))
	}
	return all
}

// TestSubscribeSurvivesKills checks that a command that appends to a file and is killed repeatedly
// writes the same output as an undisturbed one.
func TestSubscribeSurvivesKills(t *testing.T) {
	n := feedtest.New(t, subscribeDdl)
	node, dir := serveFeed(t, n), t.TempDir()
	r := rand.New(rand.NewPCG(5, 6))
	there := map[int64]string{}
	block := func() int64 { return n.Block(t, "", randomChanges(r, there)...) }
	first := block()
	name, state := filepath.Join(dir, "out.csv"), filepath.Join(dir, "state")
	args := []string{"t", "--output", "csv", "--snapshot", "--state", state, "--node", node}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	start := func(more ...string) *exec.Cmd {
		out, err := os.OpenFile(name, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		defer out.Close()
		cmd := exec.CommandContext(t.Context(), self, append(args, more...)...)
		cmd.Env = append(os.Environ(), nodeVariable+"="+node)
		cmd.Stdout, cmd.Stderr = out, os.Stderr
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		return cmd
	}
	last := first
	for range 25 {
		before, _ := os.ReadFile(state)
		cmd := start()
		time.Sleep(20 * time.Millisecond) // let it start
		for range r.IntN(4) {
			time.Sleep(time.Duration(r.IntN(20)) * time.Millisecond)
			last = block()
		}
		time.Sleep(time.Duration(r.IntN(15)) * time.Millisecond)
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if before != nil && r.IntN(3) == 0 { // simulate a crash between writing output and saving state
			if err := os.WriteFile(state, before, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := start("--to-height", fmt.Sprint(last)).Wait(); err != nil {
		t.Fatal(err)
	}
	got, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	_, rows, _ := bytes.Cut(got, []byte("\n"))
	from, _, _ := bytes.Cut(rows, []byte(","))
	var want, errOut bytes.Buffer
	if status := runSubscribeCommand(t.Context(), node, &want, &errOut, "t", "--output", "csv",
		"--snapshot",
		"--from-height", string(from), "--to-height", fmt.Sprint(last)); status != 0 {
		t.Fatal(errOut.String())
	}
	if !bytes.Equal(got, want.Bytes()) {
		t.Errorf("it wrote\n%s\nwant\n%s", got, want.Bytes())
	}
}

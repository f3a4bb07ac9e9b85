package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/spf13/cobra"

	"weir/client/api"
	"weir/client/verdict"
	"weir/node/httpapi"
	"weir/testnet"
)

// answers is a node that knows a few answers.
type answers struct{ httpapi.Backend }

func (answers) Status(context.Context) (*api.Status, error) {
	return &api.Status{
		ChainID: "test", GenesisHash: make([]byte, 32), Height: 7,
		AppHash: []byte{0xab}, Moniker: "node0", Version: "1", ProtocolVersion: 1,
	}, nil
}

func (answers) Query(_ context.Context, sql string, _ ...*string) (*api.Result, error) {
	if strings.Contains(sql, "nothing") {
		return nil, &api.Error{SQLState: "42P01", Message: `relation "nothing" does not exist`}
	}
	atl, n := "ATL", "1021"
	return &api.Result{
		Columns: []api.Column{{Name: "origin", Type: "text"}, {Name: "flights", Type: "bigint"}},
		Rows:    [][]*string{{&atl, &n}, {nil, nil}}, Height: 7,
	}, nil
}

func (answers) Consistency(_ context.Context, stream string, _ int64) ([]byte, error) {
	return []byte(stream), nil
}

// futureProof begins a file of an unknown format, which weir prove keeps without comparing it.
const futureProof = "WEIREVID\xff\xff\xff"

func (answers) Prove(_ context.Context, sql string, _ ...*string) ([]byte, error) {
	return []byte(futureProof + sql), nil
}

func (a answers) ProveAs(ctx context.Context, _ api.ProofForm, sql string, _ ...*string) (
	[]byte, error,
) {
	return a.Prove(ctx, sql)
}

func (answers) Submit(_ context.Context, raw []byte) (*api.Receipt, error) {
	if bytes.Contains(raw, []byte("CREATE TABLE twice")) {
		return &api.Receipt{Code: 30, SQLState: "42P07", Message: "it exists"}, nil
	}
	return &api.Receipt{Hash: []byte{1}, Height: 8}, nil
}

// parts are those of a binary whose verifier accepts what the answering node proves.
func parts() assembly {
	return assembly{
		homes: func(*testnet.Network, []byte) error { return nil },
		run: func(ctx context.Context, _ string, _ runOptions) error {
			<-ctx.Done()
			return nil
		},
		verify: func(evidence []byte, o verdict.Options) (*verdict.Verdict, error) {
			if string(o.Genesis) != "genesis" && !strings.HasPrefix(o.Header, "7:") {
				return nil, errors.New("the evidence is of another network")
			}
			text := "1"
			return &verdict.Verdict{
				SQL:      strings.TrimPrefix(string(evidence), futureProof),
				ReliedOn: []string{"the genesis file"},
				Answer: api.Result{
					Columns: []api.Column{{Name: "n", Type: "bigint"}},
					Rows:    [][]*string{{&text}}, Height: 7,
				},
			}, nil
		},
		findBench: func(string) (string, error) { return "", errNoBench },
	}
}

// hexKey stands for the keys that differ from run to run.
var hexKey = regexp.MustCompile(`[0-9a-f]{64}`)

// hexID and token stand for what the commands about access make.
var (
	hexID = regexp.MustCompile(`(?m)^( ?)[0-9a-f]{8} `)
	token = regexp.MustCompile(`weir_[0-9A-Za-z_-]{43}`)
)

// TestCommands runs the command lines of testdata: "run" gives the arguments, one a line, and
// shows the exit status, standard output and standard error. Its argument "in" is what is typed.
// "file" makes a file that only its owner reads. HOME and NODE stand for a fresh home and a node
// that answers.
func TestCommands(t *testing.T) {
	node := httptest.NewServer(httpapi.New(answers{}, httpapi.Options{}))
	defer node.Close()
	datadriven.Walk(t, "testdata/commands", func(t *testing.T, path string) {
		dir := t.TempDir()
		for name, text := range map[string]string{
			"genesis.json": "genesis", "other.json": "other", "e.weir": "SELECT 1",
		} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		names := strings.NewReplacer("HOME", dir, "NODE", node.URL)
		back := strings.NewReplacer(dir, "HOME", node.URL, "NODE")
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			if d.Cmd == "file" {
				path := names.Replace(d.CmdArgs[0].Key)
				err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700),
					os.WriteFile(path, []byte(d.Input+"\n"), 0o600))
				if err != nil {
					t.Fatal(err)
				}
				return ""
			}
			args, in := strings.Split(names.Replace(d.Input), "\n"), ""
			d.MaybeScanArgs(t, "in", &in)
			var out, errOut bytes.Buffer
			status := run(t.Context(), args, strings.NewReader(in), &out, &errOut, parts())
			text := fmt.Sprintf("%sexit %d\n", out.String(), status)
			for _, l := range strings.SplitAfter(strings.TrimSuffix(errOut.String(), "\n"), "\n") {
				if l != "" {
					text += "! " + l
				}
			}
			text = hexKey.ReplaceAllString(back.Replace(text), "KEY")
			text = hexID.ReplaceAllString(text, "${1}ID       ")
			return token.ReplaceAllString(text, "TOKEN")
		})
	})
}

func root() *cobra.Command { return new(shell).root() }

func walk(c *cobra.Command, visit func(*cobra.Command)) {
	visit(c)
	for _, sub := range c.Commands() {
		if sub.Name() != "help" {
			walk(sub, visit)
		}
	}
}

// Every command has a line about itself and an example.
func TestEveryCommandIsExplained(t *testing.T) {
	walk(root(), func(c *cobra.Command) {
		if c.Short == "" || c.Example == "" {
			t.Errorf("%s has no short text or no example", c.CommandPath())
		}
	})
}

// Every command line in the examples of --help is one that exists. Those of the pages are run by
// internal/pages.
func TestExamplesExist(t *testing.T) {
	var lines []string
	walk(root(), func(c *cobra.Command) { lines = append(lines, strings.Split(c.Example, "\n")...) })
	for _, l := range lines {
		args, ok := words(strings.TrimSpace(l))
		if !ok || args[0] != "weir" {
			t.Errorf("%q is no command line", l)
			continue
		}
		cmd, rest, err := root().Find(args[1:])
		if err != nil || cmd.ParseFlags(rest) != nil {
			t.Errorf("%q: %v %v", l, err, cmd.ParseFlags(rest))
			continue
		}
		if err := cmd.ValidateArgs(cmd.Flags().Args()); err != nil {
			t.Errorf("%q: %v", l, err)
		}
	}
}

// words splits a command line at spaces outside double quotes, up to a redirection or comment.
func words(line string) (args []string, ok bool) {
	for i, part := range strings.Split(line, `"`) {
		if i%2 == 1 {
			args = append(args, part)
			continue
		}
		for _, w := range strings.Fields(part) {
			if w == "<" || w == ">" || w == ">>" || w == "#" || w == "&" {
				return args, len(args) > 0
			}
			args = append(args, w)
		}
	}
	return args, len(args) > 0
}

// A node that its starter holds by a pipe ends with the pipe.
func TestStartStopsAtEOF(t *testing.T) {
	in, hold, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan int)
	go func() {
		var out bytes.Buffer
		done <- run(context.Background(), []string{"start", "--home", t.TempDir(), "--stop-at-eof"},
			in, &out, &out, parts())
	}()
	select {
	case status := <-done:
		t.Fatalf("the node ended with %d while its starter is there", status)
	default:
	}
	hold.Close()
	if status := <-done; status != exitDone {
		t.Errorf("exit status %d", status)
	}
}

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/cmd/internal/cli"
	"weir/edge/sink/sinktest"
	"weir/node/subscribe/feedtest"
	"weir/stream/value"
)

// runExportCommand runs weir export with the given arguments.
func runExportCommand(ctx context.Context, node string, out, errOut io.Writer, args ...string) int {
	sh := newTestShell(os.TempDir(), out, errOut)
	cmd := exportCommand(sh)
	cmd.Flags().StringVar(&sh.Output, "output", cli.Text, "")
	return runSubcommand(ctx, sh, cmd, node, args)
}

func feedChange(weight, id int64, v string) feedtest.Change {
	return feedtest.Change{
		Table: "t", Weight: weight, Row: []value.Datum{value.NewInt8(id), value.NewText(v)},
	}
}

const ddl = "CREATE TABLE t (id bigint PRIMARY KEY, v text)"

// TestExportOutput checks the output formats.
func TestExportOutput(t *testing.T) {
	n := feedtest.New(t, ddl)
	n.Block(t, "", feedChange(1, 1, "=1+1"), feedChange(1, 2, `say "x", y`), feedChange(1, 3, ""))
	n.Block(t, "", feedChange(-1, 3, ""), feedChange(1, 4, "a\nb"))
	node, dir := sinktest.Serve(t, n), t.TempDir()
	for _, c := range []struct{ args, want string }{
		{"t", "id,v\n1,\"=1+1\"\n2,\"say \"\"x\"\", y\"\n4,\"a\nb\"\n"},
		{
			"t --as-of 2 --excel-safe --separator tab",
			"id\tv\n1\t\"'=1+1\"\n2\t\"say \"\"x\"\", y\"\n3\t\"\"\n",
		},
		{"t --output json --as-of 2", `{"id":1,"v":"=1+1"}` + "\n" + `{"id":2,"v":"say \"x\", y"}` +
			"\n" + `{"id":3,"v":""}` + "\n"},
		{"SELECT+id+FROM+t+WHERE+id=2 --bom", "\ufeffid\n2\n"},
		{"t --after 2", "3,1,-1,3,\"\"\n3,2,1,4,\"a\nb\"\n"},
		{
			"t --after 3,1 --format ndjson",
			`{"weir_height":3,"weir_index":2,"weir_diff":1,"id":4,"v":"a\nb"}` + "\n",
		},
		{
			"t --after 2,-1",
			"2,-2,1,2,\"say \"\"x\"\", y\"\n2,-3,1,3,\"\"\n3,1,-1,3,\"\"\n3,2,1,4,\"a\nb\"\n",
		},
		{"t --after 3", ""},
		{"t --to DIR/t.csv", "3 rows written to DIR/t.csv, as of block 3\n"},
		{"t --to DIR/all/ --format csv", "3 rows written to DIR/all/, as of block 3\n"},
		{"t --to DIR/all/ --format csv", "no new rows for DIR/all/\n"},
		{"t --to files:DIR/all?format=csv", "no new rows for files\n"},
	} {
		var out, errOut bytes.Buffer
		words := strings.Fields(strings.ReplaceAll(c.args, "DIR", dir))
		words[0] = strings.ReplaceAll(words[0], "+", " ")
		status := runExportCommand(t.Context(), node, &out, &errOut, words...)
		if got := strings.ReplaceAll(out.String(), dir, "DIR"); status != 0 || got != c.want {
			t.Errorf("%s: status %d, %s\n%q\nwant\n%q", c.args, status, errOut.String(), got, c.want)
		}
	}
	text, err := os.ReadFile(filepath.Join(dir, "t.csv"))
	if err != nil || !strings.HasPrefix(string(text), "id,v\n1,") {
		t.Errorf("%q, %v", text, err)
	}
}

// TestExportUsageErrors checks the message for each invalid command line.
func TestExportUsageErrors(t *testing.T) {
	n := feedtest.New(t, ddl)
	node := sinktest.Serve(t, n)
	for args, want := range map[string]string{
		"t --to x.csv --follow":            "2 weir: --follow cannot write to a single file",
		"t --to x":                         `2 weir: cannot tell the format from the name "x"`,
		"t --to x.csv --format xml":        `2 weir: "xml" is not a supported format`,
		"t --to x.parquet --bom":           "2 weir: a byte-order mark, a separator, a decimal mark",
		"t --decimal ,":                    "2 weir: a decimal comma needs another separator",
		"t --separator ;;":                 "2 weir: --separator and --decimal must be one character",
		"t --follow --format parquet":      "2 weir: changes cannot be written to standard output",
		"t --after x":                      `2 weir: --after: "x" is not a position`,
		"t --after 2 --to x/":              "2 weir: --after applies only to standard output",
		"t --after 2 --as-of 2":            "2 weir: --after and --as-of cannot be used together",
		"t --as-of 0":                      "2 weir: --as-of must be a block height",
		"t --to ftp:x":                     `2 weir: unknown target type "ftp"`,
		"t --to webhook:https://x":         "2 weir: only a gateway posts to webhooks: add a [[sink]]",
		"SELECT+1+FROM+t --to x/":          "2 weir: exporting a query requires --name",
		"t --to files:x?compression=brief": "2 weir: compression=brief: a folder has no such option",
		"nothing":                          `1 weir: relation "nothing" did not exist at height 1`,
		"t --to /no/such/folder/t.csv":     "1 weir: open /no/such/folder/t.csv.",
	} {
		var out, errOut bytes.Buffer
		words := strings.Fields(args)
		words[0] = strings.ReplaceAll(words[0], "+", " ")
		status := runExportCommand(t.Context(), node, &out, &errOut, words...)
		if got := fmt.Sprint(status, " ", errOut.String()); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %s, want %s", args, got, want)
		}
	}
}

type writerFunc func([]byte) (int, error)

func (w writerFunc) Write(b []byte) (int, error) { return w(b) }

// TestExportFollow checks that an export can resume from its last output line, wherever it was
// interrupted.
func TestExportFollow(t *testing.T) {
	n, rows, r := feedtest.New(t, ddl), sinktest.NewRows(), rand.New(rand.NewPCG(1, 2))
	node := sinktest.Serve(t, n)
	var all, errOut bytes.Buffer
	args := []string{"t", "--format", "ndjson", "--follow"}
	for range 12 {
		now := rows.Change(r)
		n.Block(t, "", now...)
		if len(now) == 0 {
			continue
		}
		ctx, stop := context.WithCancel(t.Context())
		lines := 1 + r.IntN(len(now))
		out := writerFunc(func(b []byte) (int, error) {
			if lines -= bytes.Count(b, []byte("\n")); lines <= 0 {
				stop()
			}
			return all.Write(b)
		})
		if status := runExportCommand(ctx, node, out, &errOut, args...); status != 0 {
			t.Fatal(status, errOut.String())
		}
		args = append(args[:4], "--after", lastPosition(t, all.String()))
	}
	if status := runExportCommand(t.Context(), node, &all, &errOut,
		append(args[:3], args[4:]...)...); status != 0 {
		t.Fatal(status, errOut.String())
	}
	count := map[string]int64{}
	for line := range strings.Lines(all.String()) {
		var c struct {
			Diff int64 `json:"weir_diff"`
			ID   int64
			V    string
		}
		if err := json.Unmarshal([]byte(line), &c); err != nil {
			t.Fatal(err)
		}
		if count[fmt.Sprintf("%d=%s", c.ID, c.V)] += c.Diff; c.Diff == 0 {
			t.Error(line)
		}
	}
	maps.DeleteFunc(count, func(_ string, n int64) bool { return n == 0 })
	if !maps.Equal(count, rows.Count()) {
		t.Errorf("%v\nwant\n%v", count, rows.Count())
	}
	if !strings.Contains(errOut.String(), "; resume with --after ") {
		t.Errorf("%q", errOut.String())
	}
}

func lastPosition(t *testing.T, text string) string {
	t.Helper()
	lines := strings.Split(strings.TrimSpace(text), "\n")
	var height, index int64
	_, err := fmt.Sscanf(lines[len(lines)-1], `{"weir_height":%d,"weir_index":%d,`, &height, &index)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%d,%d", height, index)
}

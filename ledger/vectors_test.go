package ledger

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"weir/ledger/eventlog"
	"weir/ledger/pages"
	"weir/ledger/tree"
)

var rewriteVectors = flag.Bool("vectors", false, "write docs/spec/vectors anew")

// vector is one golden value: after step, the named bytes are Hex.
type vector struct{ Step, Name, Hex string }

// golden compares vectors with a file of docs/spec/vectors. To accept a change of protocol:
// go test ./ledger -run Vectors -vectors
func golden(t *testing.T, file string, got []vector) {
	b, err := json.MarshalIndent(got, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	b = append(b, '\n')
	path := filepath.Join("..", "docs", "spec", "vectors", file)
	if *rewriteVectors {
		if err := os.WriteFile(path, b, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil || !bytes.Equal(want, b) {
		t.Fatalf("%s differs from what the code makes (%v)", file, err)
	}
}

func TestVectors(t *testing.T) {
	var trees, pageIDs, ranges, differences []vector
	tr := tree.New()
	tr.Root()
	for _, s := range []struct{ from, to, step, value int }{
		{0, 0, 1, 0},
		{0, 1, 1, 1},
		{0, 40, 1, 1},
		{0, 2000, 3, 2},
		{100, 1500, 1, 0},
		{0, 2000, 100, 3},
	} {
		var batch []tree.Change
		for i := s.from; i < s.to; i += s.step {
			c := tree.Change{Key: fmt.Appendf(nil, "\x10k%04d", i)}
			if s.value > 0 {
				c.Value = fmt.Appendf(nil, "v%d", s.value)
			}
			batch = append(batch, c)
		}
		next, err := tr.Apply(batch)
		if err != nil {
			t.Fatal(err)
		}
		last := tr
		tr = next
		step := fmt.Sprintf("keys %d to %d by %d, value %d (0 deletes)", s.from, s.to, s.step, s.value)
		root := tr.Root()
		id := pages.SetIDs(tr.Ref())
		trees = append(trees, vector{step, "root", hex.EncodeToString(root[:])})
		pageIDs = append(pageIDs, vector{step, "root page id", hex.EncodeToString(id[:])})
		raw, err := tr.ProveRange([]byte("\x10k0001"), []byte("\x10k0003"))
		if err != nil {
			t.Fatal(err)
		}
		ranges = append(ranges, vector{step, "range k0001 to k0003", hex.EncodeToString(raw)})
		differences = append(differences, changesSince(t, last, tr, step)...)
	}
	golden(t, "tree.json", trees)
	golden(t, "pages.json", pageIDs)
	golden(t, "range.json", ranges)
	golden(t, "difference.json", differences)
	var logs []vector
	l := eventlog.New(nil)
	for i := range 9 {
		root := l.Root()
		logs = append(logs, vector{
			fmt.Sprintf("%d leaves of 2 rows", i), "unit root",
			hex.EncodeToString(root[:]),
		})
		l, _ = l.Append(fmt.Appendf(nil, "leaf %d", i), 2, nil)
	}
	golden(t, "log.json", logs)
	golden(t, "leaves.json", runs(t, l))
}

func TestVectorsOfBoundedLeaves(t *testing.T) {
	var out []vector
	tr := tree.New()
	for _, s := range []struct{ from, to, step, bytes int }{
		{0, 2000, 2, 5},
		{500, 600, 2, 1000},
		{0, 2000, 50, 9000},
		{1, 2000, 50, 5},
		{700, 1900, 1, 0},
		{0, 700, 3, 0},
		{0, 2000, 100, 5},
		{0, 2000, 2, 0},
	} {
		var batch []tree.Change
		for i := s.from; i < s.to; i += s.step {
			c := tree.Change{Key: fmt.Appendf(nil, "\x10k%04d", i)}
			if s.bytes > 0 {
				c.Value = bytes.Repeat([]byte("v"), s.bytes)
			}
			batch = append(batch, c)
		}
		var err error
		if tr, err = tr.ApplyAs(tree.BySize, batch); err != nil {
			t.Fatal(err)
		}
		step := fmt.Sprintf("keys %d to %d by %d, %d times v (0 deletes)", s.from, s.to, s.step, s.bytes)
		root := tr.Root()
		id := pages.SetIDs(tr.Ref())
		out = append(out, vector{step, "root", hex.EncodeToString(root[:])},
			vector{step, "root page id", hex.EncodeToString(id[:])})
	}
	golden(t, "bounded-leaves.json", out)
}

// changesSince are difference proofs of a step that changes few rows.
func changesSince(t *testing.T, old, tr *tree.Tree, step string) (out []vector) {
	for _, bounds := range [][2]string{{}, {"k0001", "k0003"}, {"k1000", ""}} {
		var lo, hi []byte
		name := "what changed"
		if bounds[0] != "" {
			lo, name = []byte("\x10"+bounds[0]), name+" from "+bounds[0]
		}
		if bounds[1] != "" {
			hi, name = []byte("\x10"+bounds[1]), name+" to "+bounds[1]
		}
		raw, err := tr.ProveDifference(old, lo, hi)
		if err != nil {
			t.Fatal(err)
		}
		if len(raw) < 2<<10 {
			out = append(out, vector{step, name, hex.EncodeToString(raw)})
		}
	}
	return out
}

// runs are proofs of leaves of a log, and of its end.
func runs(t *testing.T, l *eventlog.Log) (out []vector) {
	for _, run := range [][2]uint64{{0, 9}, {3, 2}, {0, 1}, {8, 1}, {9, 0}} {
		p, err := l.ProveLeaves(run[0], run[1])
		if err != nil {
			t.Fatal(err)
		}
		raw, err := p.AppendBinary(nil)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, vector{
			"9 leaves of 2 rows", fmt.Sprintf("%d leaves from %d on", run[1], run[0]),
			hex.EncodeToString(raw),
		})
	}
	return out
}

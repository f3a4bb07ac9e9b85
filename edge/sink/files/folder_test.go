package files_test

import (
	"bytes"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"weir/client/changes"
	"weir/edge/sink"
	"weir/edge/sink/files"
	"weir/edge/sink/sinktest"
	"weir/node/subscribe/feedtest"
)

func TestMain(m *testing.M) { sinktest.Main(m, files.Open) }

const ddl = "CREATE TABLE t (id bigint PRIMARY KEY, v text)"

// count sums the changes in a directory, and checks that the files cover consecutive blocks.
func count(t *testing.T, dir string) (rows map[string]int64, height int64) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "t-*"))
	if err != nil {
		t.Fatal(err)
	}
	rows = map[string]int64{}
	next := int64(0)
	for _, name := range names {
		var from, to int64
		if _, err := fmt.Sscanf(filepath.Base(name), "t-%d-%d.csv", &from, &to); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if from < next || to < from {
			t.Errorf("%s comes behind %d", name, next-1)
		}
		next, height = to+1, to
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		lines, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
		if err != nil || strings.Join(lines[0], " ") != "weir_height weir_index weir_diff id v" {
			t.Fatalf("%s: %v, %v", name, lines[0], err)
		}
		for _, l := range lines[1:] {
			diff, _ := strconv.ParseInt(l[2], 10, 64)
			key := l[3] + "=" + l[4]
			if rows[key] += diff; rows[key] == 0 {
				delete(rows, key)
			}
			if at, _ := strconv.ParseInt(l[0], 10, 64); at < from || at > to {
				t.Errorf("%s has a change of height %d", name, at)
			}
		}
	}
	return rows, height
}

// TestKills checks that a directory receives each change exactly once, wherever the process is
// killed and even if files are moved away.
func TestKills(t *testing.T) {
	n, rows, dir := feedtest.New(t, ddl), sinktest.NewRows(), t.TempDir()
	last := sinktest.Kills(t, n, rows, "files:"+dir+"?format=csv&every=15ms", "", 15)
	if got, _ := count(t, dir); !maps.Equal(got, rows.Count()) {
		t.Errorf("%v\nwant\n%v", got, rows.Count())
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "*.tmp")); len(left) > 0 {
		t.Errorf("%v are left", left)
	}
	f := &files.Folder{Dir: dir, Name: "t", Format: "csv"}
	defer f.Close()
	if at, err := f.Position(t.Context()); err != nil || at.Height > last {
		t.Errorf("at %v, want %d, %v", at, last, err)
	}
	all, _ := filepath.Glob(filepath.Join(dir, "t-*"))
	if len(all) < 5 {
		t.Errorf("only %d files: nothing was tested", len(all))
	}
	for _, name := range all {
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
	}
	if at, err := f.Position(t.Context()); err != nil || at.Height != last {
		t.Errorf("without files it is at %v, want %d, %v", at, last, err)
	}
	other := &files.Folder{Dir: dir, Name: "t", Format: "csv"}
	if _, err := other.Position(t.Context()); err == nil ||
		!strings.Contains(err.Error(), "is locked") {
		t.Errorf("two programs write into one folder: %v", err)
	}
}

// interrupted is a folder that stops at its first error.
type interrupted struct{ *files.Folder }

func (f interrupted) Commit(ctx context.Context, at sink.Position) error {
	if err := f.Folder.Commit(ctx, at); err != nil {
		return sink.Permanent("%w", err)
	}
	return nil
}

// A file that got its name before the position was saved would be written again, if a reader moved
// it away after a crash.
func TestMovedFileCannotBeRepeatedAfterACrash(t *testing.T) {
	n, rows := feedtest.New(t, ddl), sinktest.NewRows()
	last := n.Block(t, "", rows.Change(rand.New(rand.NewPCG(1, 2)))...)
	f := &files.Folder{Dir: t.TempDir(), Name: "t", Format: "csv"}
	defer f.Close()
	obstacle := filepath.Join(f.Dir, fmt.Sprintf("t-0000000000-%010d.csv", last))
	if err := errors.Join(f.Check(), os.Mkdir(obstacle, 0o700)); err != nil {
		t.Fatal(err)
	}
	from := changes.Feed{Relation: "t", UpTo: last, From: changes.Position{Snapshot: true}}
	if sink.Run(t.Context(), sinktest.Client(t, n), from, interrupted{f}, sink.Options{}) == nil {
		t.Fatal("the rename has not failed")
	}
	if err := errors.Join(f.Close(), os.Remove(obstacle)); err != nil {
		t.Fatal(err)
	}
	if at, err := f.Position(t.Context()); err != nil || at.Height != last {
		t.Errorf("the position before the rename is %v, want %d, %v", at, last, err)
	}
	if got, height := count(t, f.Dir); !maps.Equal(got, rows.Count()) || height != last {
		t.Errorf("recovered %v up to %d", got, height)
	}
}

// TestForeign checks that a directory accepts changes from only one relation.
func TestForeign(t *testing.T) {
	sinktest.Foreign(t, files.Open, "files:"+t.TempDir()+"?format=csv", "")
}

// TestSize checks that a file ends with the block that takes it to the size limit.
func TestSize(t *testing.T) {
	n, rows, dir := feedtest.New(t, ddl), sinktest.NewRows(), t.TempDir()
	c, r := sinktest.Client(t, n), rand.New(rand.NewPCG(1, 2))
	last := int64(0)
	for range 4 {
		last = n.Block(t, "", rows.Change(r)...)
	}
	for size, want := range map[int64]int{1: 1 + 3, 1 << 20: 1 + 1} { // the first file is the snapshot
		sub := filepath.Join(dir, fmt.Sprint(size))
		f := &files.Folder{Dir: sub, Name: "t", Format: "csv", Size: size, Every: time.Hour}
		from := changes.Feed{Relation: "t", UpTo: last, From: changes.Position{Height: 2, Snapshot: true}}
		if err := sink.Run(t.Context(), c, from, f, sink.Options{}); err != nil {
			t.Fatal(err)
		}
		got, height := count(t, sub)
		if !maps.Equal(got, rows.Count()) || height != last {
			t.Errorf("up to %d, want %d:\n%v\nwant\n%v", height, last, got, rows.Count())
		}
		if all, _ := filepath.Glob(filepath.Join(sub, "t-*")); len(all) != want {
			t.Errorf("size %d: %v, want %d", size, all, want)
		}
		if err := f.Close(); err != nil {
			t.Error(err)
		}
	}
}

// TestOptions checks that invalid options are rejected before the sink runs.
func TestOptions(t *testing.T) {
	for address, want := range map[string]string{
		"files:/x":                          "",
		"files:/x?format=ndjson&size=1KiB":  "",
		"files:":                            "name the folder",
		"files:/x?format=xml":               `"xml" is not a supported format`,
		"files:/x?size=0MiB":                "write a size as",
		"files:/x?size=5":                   "write a size as",
		"files:/x?every=0s":                 "it must be more than 0",
		"files:/x?every=soon":               "invalid duration",
		"files:/x?compression=lz4&every=1s": "a folder has no such option",
	} {
		_, err := sinktest.Open(t.Context(), files.Open, address, "")
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", address, err, want)
		}
	}
}

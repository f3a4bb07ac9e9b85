package files_test

import (
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"weir/client/changes"
	"weir/edge/sink"
	"weir/edge/sink/files"
	"weir/edge/sink/sinktest"
	"weir/node/subscribe/feedtest"
)

// TestFile checks that a file is replaced atomically and keeps its mode, that a pipe is not
// replaced, and that a failure leaves no temporary file.
func TestFile(t *testing.T) {
	n, dir := feedtest.New(t, ddl), t.TempDir()
	last, c := n.Block(t, "", sinktest.Many(1)...), sinktest.Client(t, n)
	old, link := filepath.Join(dir, "old.csv"), filepath.Join(dir, "link.csv")
	pipe := filepath.Join(dir, "pipe.csv")
	if err := os.WriteFile(old, []byte("a much longer text than the new one"), 0o640); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("old.csv", link); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}
	write := func(relation, name string) error {
		f := &files.File{Name: name, Format: "csv"}
		from := changes.Feed{Relation: relation, UpTo: last}
		from.From = changes.Position{Height: last, Snapshot: true}
		err := sink.Run(t.Context(), c, from, f, sink.Options{})
		if err := f.Close(); err != nil {
			t.Error(err)
		}
		return err
	}
	const want = "id,v\n0,v\n"
	if err := write("t", link); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(old)
	info, _ := os.Lstat(link)
	mode, _ := os.Stat(old)
	if err != nil || string(text) != want || info.Mode().IsRegular() || mode.Mode() != 0o640 {
		t.Errorf("%q, %v, %v, %v", text, info.Mode(), mode.Mode(), err)
	}
	got := make(chan string)
	go func() {
		f, err := os.Open(pipe)
		if err != nil {
			t.Error(err)
		}
		text, _ := io.ReadAll(f)
		got <- string(text)
	}()
	if err := write("t", pipe); err != nil {
		t.Error(err)
	}
	if text := <-got; text != want {
		t.Errorf("through the pipe came %q", text)
	}
	if write("no", filepath.Join(dir, "no.csv")) == nil {
		t.Error("a relation that is not there is written")
	}
	if all, _ := os.ReadDir(dir); len(all) != 3 {
		t.Errorf("%v", all)
	}
}

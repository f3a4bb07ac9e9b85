package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// appendFeed runs weir subscribe --once with a state file, appends to a file, and returns that file
// and the messages.
func appendFeed(t *testing.T, w *singleNode, file string, args ...string) (int, string, string) {
	t.Helper()
	out, err := os.OpenFile(file, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	var messages bytes.Buffer
	status := runSubscribeCommand(t.Context(), w.url, out, &messages,
		append(args, "--once", "--state", file+".state")...)
	written, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return status, string(written), messages.String()
}

func TestResumedFeedDoesNotShiftColumnsUnderTheOldHeader(t *testing.T) {
	w, dir := newSingleNode(t), t.TempDir()
	w.run(t, "CREATE TABLE t (id int PRIMARY KEY, net int, tax int)",
		"INSERT INTO t VALUES (1, 100, 19)")
	feed := func(format string) (int, string, string) {
		return appendFeed(t, w, filepath.Join(dir, format), "t", "--snapshot", "--output", format)
	}
	for _, change := range []string{"SELECT 1", "ALTER TABLE t RENAME COLUMN net TO gross"} {
		w.run(t, change, "UPDATE t SET tax = tax + 1")
		feed("csv") // a feed has the columns of the height at which it starts
		feed("json")
	}
	last := w.run(t, "INSERT INTO t VALUES (2, 238, 38)")
	status, written, messages := feed("csv")
	if status == 0 || strings.Contains(written, "238") ||
		!strings.Contains(messages, "from (id, net, tax) to (id, gross, tax)") {
		t.Fatalf("status %d: %s%s", status, written, messages)
	}
	_, from, _ := strings.Cut(messages, "--from-height ")
	from, _, _ = strings.Cut(from, ",")
	_, written, _ = appendFeed(t, w, filepath.Join(dir, "new"), "t", "--from-height", from,
		"--output", "csv")
	want := fmt.Sprintf("weir_height,weir_diff,id,gross,tax\n%d,1,2,238,38\n", last)
	if written != want {
		t.Errorf("the advised command writes %q, want %q", written, want)
	}
	if status, written, messages = feed("json"); status != 0 ||
		!strings.Contains(written, `"gross":"238"`) || !strings.Contains(messages, "WARNING") {
		t.Errorf("JSON, status %d: %s%s", status, written, messages)
	}
}

func TestResumedFeedSaysHowToRestartWithASnapshot(t *testing.T) {
	w, file := newSingleNode(t), filepath.Join(t.TempDir(), "out")
	w.run(t, "CREATE TABLE t (id int PRIMARY KEY)", "CREATE MATERIALIZED VIEW v AS SELECT id FROM t",
		"INSERT INTO t VALUES (1)", "REFRESH MATERIALIZED VIEW v")
	if status, _, messages := appendFeed(t, w, file, "v", "--snapshot"); status != 0 {
		t.Fatal(messages)
	}
	w.run(t, "ALTER MATERIALIZED VIEW v SUSPEND", "INSERT INTO t VALUES (2)",
		"ALTER MATERIALIZED VIEW v RESUME", "REFRESH MATERIALIZED VIEW v")
	status, _, messages := appendFeed(t, w, file, "v", "--snapshot")
	if status == 0 || !strings.Contains(messages, "use a new --state and a new output") {
		t.Errorf("status %d: %s", status, messages)
	}
}

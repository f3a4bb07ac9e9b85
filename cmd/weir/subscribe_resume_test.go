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
	for _, change := range []string{
		"SELECT 1", "ALTER TABLE t RENAME COLUMN net TO gross", "ALTER TABLE t ADD more int",
		"ALTER TABLE t RENAME TO u",
	} {
		w.run(t, change)
		feed("csv")
		feed("json")
	}
	last := w.run(t, "INSERT INTO u VALUES (2, 200, 38, 7)")
	for format, want := range map[string]string{
		"csv":  fmt.Sprintf("\n%d,1,2,200,38\n", last),
		"json": `"row":{"id":"2","net":"200","tax":"38"}`,
	} {
		if status, written, messages := feed(format); status != 0 || !strings.Contains(written, want) {
			t.Errorf("%s, status %d: %s%s", format, status, written, messages)
		}
	}
	w.run(t, "ALTER TABLE u DROP gross", "ALTER TABLE u ADD net int",
		"INSERT INTO u (id, tax, net) VALUES (3, 19, 119)")
	for range 2 {
		status, written, messages := feed("csv")
		if status == 0 || strings.Contains(written, "119") ||
			!strings.Contains(messages, `column "gross" of "u" was dropped`) {
			t.Fatalf("status %d: %s%s", status, written, messages)
		}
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

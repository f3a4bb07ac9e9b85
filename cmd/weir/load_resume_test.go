package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"weir/client"
	"weir/protocol"
)

// loadStep is one load of a file with given contents.
type loadStep struct {
	text  string
	flags string
	want  string // expected in the output; prefixed by "refused: " if the load fails
	rows  string // the second column of the stream afterwards
}

const day1 = "at,n\n2026-01-01 00:00,1\n2026-01-01 01:00,2\n"

// loadCases lists sequences of ways in which users change and reload files.
var loadCases = []struct {
	name  string
	steps []loadStep
}{
	{"the same file again adds nothing", []loadStep{
		{day1, "", "2 rows committed", "1 2"},
		{day1, "", "all 2 rows are already loaded", "1 2"},
		{day1, "--again", "2 rows committed", "1 1 2 2"},
		{day1, "", "all 2 rows are already loaded", "1 1 2 2"},
	}},
	{"a second file of the same kind loads whole", []loadStep{
		{day1, "", "2 rows committed", "1 2"},
		{strings.ReplaceAll(day1, "01-01", "01-02"), "", "2 rows committed", "1 1 2 2"},
		{
			"at,n\n2026-01-03 00:00,5\n2026-01-03 01:00,6\n2026-01-03 02:00,7\n", "",
			"3 rows committed", "1 1 2 2 5 6 7",
		},
		{day1, "", "all 2 rows are already loaded", "1 1 2 2 5 6 7"},
	}},
	{"a file that has grown goes on", []loadStep{
		{day1, "", "2 rows committed", "1 2"},
		{day1 + "2026-01-01 02:00,3\n", "", "1 row committed", "1 2 3"},
		{day1 + "2026-01-01 02:00,3\n2026-01-01 03:00,4", "--finished", "; 3 were", "1 2 3 4"},
		{day1 + "2026-01-01 02:00,3\n2026-01-01 03:00,4\n", "", "all 4 rows", "1 2 3 4"},
	}},
	{"a half-written last line waits", []loadStep{
		{day1 + "2026-01-01 02:00,3", "", "line 4 was not loaded: it has no line end", "1 2"},
		{day1 + "2026-01-01 02:00,345\n", "", "1 row committed", "1 2 345"},
	}},
	{"a last line that was half written is shown", []loadStep{
		{day1 + "2026-01-01 02:00,3", "--finished", "3 rows committed", "1 2 3"},
		{
			day1 + "2026-01-01 02:00,345\n2026-01-01 03:00,4\n", "",
			`refused: was loaded as "2026-01-01 02:00,3" and is now "2026-01-01 02:00,345"`, "1 2 3",
		},
		{
			day1 + "2026-01-01 02:00,345\n2026-01-01 03:00,4\n", "--from-line 4",
			"2 rows committed", "1 2 3 4 345",
		},
		{day1 + "2026-01-01 02:00,345\n2026-01-01 03:00,4\n", "", "all 2 rows", "1 2 3 4 345"},
	}},
	{"a value that was corrected is a question", []loadStep{
		{day1, "", "2 rows committed", "1 2"},
		{strings.Replace(day1, ",2", ",9", 1), "", "refused: use --new to load all of it", "1 2"},
		{strings.Replace(day1, ",2", ",9", 1), "--new", "2 rows committed", "1 1 2 9"},
		{strings.Replace(day1, ",2", ",9", 1), "--new", "all 2 rows", "1 1 2 9"},
		{strings.Replace(day1, ",2", ",9", 1), "", "all 2 rows", "1 1 2 9"},
	}},
	{"a file that was cut is a question", []loadStep{
		{day1, "", "2 rows committed", "1 2"},
		{"at,n\n2026-01-01 00:00,1\n", "", "refused: but then differs", "1 2"},
	}},
	{"a total at the end stays out", []loadStep{
		{day1 + "total,3\n\n", "--skip-last 1", "2 rows committed", "1 2"},
		{day1 + "2026-01-01 02:00,3\ntotal,6\n", "--skip-last 1", "1 row committed", "1 2 3"},
		{day1 + "2026-01-01 02:00,3\ntotal,6\n", "--skip-last 1", "all 3 rows", "1 2 3"},
	}},
	{"bad rows go aside once", []loadStep{
		{day1 + "x,3\n2026-01-01 03:00,4\ny,5\n", "--bad aside", "2 bad rows put into", "1 2 4"},
		{
			day1 + "x,3\n2026-01-01 03:00,4\ny,5\n", "--bad aside", "all 3 rows are already loaded\n",
			"1 2 4",
		},
		{day1 + "x,3\n2026-01-01 03:00,4\ny,5\n2026-01-01 04:00,6\n", "", "1 row committed", "1 2 4 6"},
	}},
	{"line ends of Windows and of old Macs", []loadStep{
		{strings.ReplaceAll(day1, "\n", "\r\n"), "", "2 rows committed", "1 2"},
		{strings.ReplaceAll(day1+"2026-01-01 02:00,3\n", "\n", "\r\n"), "", "1 row committed", "1 2 3"},
		{strings.ReplaceAll("at,n\n2026-01-05,7\n", "\n", "\r"), "", "1 row committed", "1 2 3 7"},
		{
			strings.ReplaceAll("at,n\n2026-01-05,7\n2026-01-06,8\n", "\n", "\r"), "",
			"1 row committed", "1 2 3 7 8",
		},
	}},
	{"a compressed file is what it unpacks to", []loadStep{
		{day1, "", "2 rows committed", "1 2"},
		{gzipped(day1 + "2026-01-01 02:00,3\n"), "", "1 row committed", "1 2 3"},
	}},
	{"text of Windows, UTF-16", []loadStep{
		{utf16le(day1), "", "2 rows committed", "1 2"},
		{utf16le(day1 + "2026-01-01 02:00,3\n"), "", "1 row committed", "1 2 3"},
		{day1 + "2026-01-01 02:00,3\n", "", "all 3 rows", "1 2 3"},
	}},
	{"UTF-16 without a byte-order mark resumes with the flag", []loadStep{
		{day1, "", "2 rows committed", "1 2"},
		{utf16le(day1 + "2026-01-01 02:00,3\n")[2:], "", "refused: --encoding utf-16le", "1 2"},
		{utf16le(day1 + "2026-01-01 02:00,3\n")[2:], "--encoding utf-16le", "1 row committed", "1 2 3"},
	}},
	{"lines of JSON", []loadStep{
		{"{\"n\":1}\r\n\r\n{\"n\":2}", "--format ndjson --close", "2 rows committed", "1 2"},
		{"{\"n\":1}\r\n\r\n{\"n\":2}\r\n{\"n\":3}\r\n", "--format ndjson", "1 row com", "1 2 3"},
	}},
	{"a file without rows", []loadStep{{"at,n\n", "", "no rows to load", ""}}},
}

// utf16le encodes text as Windows does for "Unicode".
func utf16le(text string) string {
	b := []byte("\xff\xfe")
	for _, c := range []byte(text) {
		b = append(b, c, 0)
	}
	return string(b)
}

func gzipped(text string) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	if _, err := z.Write([]byte(text)); err != nil {
		panic(err) // writing to a buffer cannot fail
	}
	if err := z.Close(); err != nil {
		panic(err)
	}
	return b.String()
}

// TestLoadKnowsFilesByTheirText runs loadCases on a real network.
func TestLoadKnowsFilesByTheirText(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	o := newOperated(t)
	o.found("protocol_version", int(protocol.Newest))
	o.during(func() {
		for i, c := range loadCases {
			t.Run(c.name, func(t *testing.T) {
				stream, file := fmt.Sprint("s", i), filepath.Join(t.TempDir(), "export.csv")
				o.sql(t, "CREATE STREAM "+stream+" (at timestamp, n int)")
				for _, s := range c.steps {
					if err := os.WriteFile(file, []byte(s.text), 0o600); err != nil {
						t.Fatal(err)
					}
					args := append([]string{"load", stream, file}, strings.Fields(s.flags)...)
					status, out := o.weir(append(args, "--node", o.node, "--home", o.home)...)
					want, refused := strings.CutPrefix(s.want, "refused: ")
					if (status != exitDone) != refused || !strings.Contains(out, want) {
						t.Errorf("%q %s: exit status %d: %s", s.text, s.flags, status, out)
					}
					_, got, _ := strings.Cut(o.sql(t, "SELECT n FROM "+stream+" ORDER BY n"), "-\n")
					got, _, _ = strings.Cut(got, "(")
					if rows := strings.Join(strings.Fields(got), " "); rows != s.rows {
						t.Errorf("%q %s: the stream has %s, not %s", s.text, s.flags, rows, s.rows)
					}
				}
			})
		}
	})
}

// sql runs a statement and returns its output.
func (o *operated) sql(t *testing.T, text string) string {
	t.Helper()
	status, out := o.weir("sql", "--node", o.node, "--home", o.home, "-c", text)
	if status != exitDone {
		t.Fatal(text, ": ", out)
	}
	return out
}

// TestALoadThatIsCutShortGoesOnExactly interrupts a load at random times and restarts it
// immediately, while batches of the previous run are still in flight.
func TestALoadThatIsCutShortGoesOnExactly(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	const seed, rows = 20261220, 100_000
	rng := rand.New(rand.NewPCG(seed, 7))
	var text strings.Builder
	text.WriteString("n,note\n")
	for i := range rows {
		fmt.Fprintf(&text, "%d,%s\n", i, strings.Repeat("x", i%97))
	}
	file := filepath.Join(t.TempDir(), "numbers.csv")
	if err := os.WriteFile(file, []byte(text.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	o := newOperated(t)
	o.found("protocol_version", int(protocol.Newest))
	o.during(func() {
		o.sql(t, "CREATE STREAM numbers (n int, note text)")
		cuts, status := 0, exitFailed
		for ; status != exitDone; cuts++ {
			ctx, cut := context.WithTimeout(t.Context(), time.Duration(100+rng.IntN(500))*time.Millisecond)
			var out bytes.Buffer
			status = run(ctx, []string{
				"load", "numbers", file, "--node", o.node, "--home", o.home, "--batch",
				[]string{"8192", "1000", "3000"}[rng.IntN(3)],
			}, nil, &out, &out, assemble())
			if status != exitDone && ctx.Err() == nil {
				t.Fatalf("load %d of seed %d: %s", cuts, seed, out.String())
			}
			cut()
		}
		got := o.sql(t, "SELECT count(*), count(DISTINCT n), sum(length(note)) FROM numbers")
		if !strings.Contains(got, fmt.Sprintf("%d | %d", rows, rows)) {
			t.Errorf("after %d loads of seed %d: %s", cuts, seed, got)
		}
		t.Logf("%d loads: %s", cuts, got)
	})
}

// TestAFileThatWasLoadedByCountGoesOn resumes a file whose first rows an older release loaded
// without a position. The lane's last batch identifies them; rows from another client do not match.
func TestAFileThatWasLoadedByCountGoesOn(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	var text strings.Builder
	text.WriteString("n\n")
	for i := range 1234 {
		fmt.Fprintln(&text, i)
	}
	file := filepath.Join(t.TempDir(), "numbers.csv")
	if err := os.WriteFile(file, []byte(text.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	o := newOperated(t)
	o.found("protocol_version", int(protocol.Newest))
	o.during(func() {
		for _, c := range []struct {
			name        string
			first, last int // the numbers loaded without a position
			batch       int
			want        []string
		}{
			{"part", 0, 1050, 100, []string{"184 rows committed", "; 1050 were already loaded"}},
			{"whole", 0, 1234, 100, []string{"all 1234 rows are already loaded"}},
			{"long", 0, 1000, 1000, []string{"234 rows committed", "; 1000 were already loaded"}},
			{"longer", 0, 1001, 1001, []string{"233 rows committed", "; 1001 were already loaded"}},
			{"other", 5000, 5100, 100, []string{"1234 rows committed", "came from no file"}},
		} {
			o.sql(t, "CREATE STREAM "+c.name+" (n int)")
			o.loadByCount(t, c.name, c.first, c.last, c.batch)
			for i, want := range [][]string{c.want, {"all 1234 rows are already loaded"}} {
				status, out := o.weir("load", c.name, file, "--node", o.node, "--home", o.home)
				for _, w := range want {
					if status != exitDone || !strings.Contains(out, w) {
						t.Errorf("load %d of %s: exit status %d: %s", i+1, c.name, status, out)
					}
				}
			}
		}
	})
}

// loadByCount writes numbers without a position.
func (o *operated) loadByCount(t *testing.T, stream string, first, last, batch int) {
	t.Helper()
	c, err := client.New(o.node)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	key, err := client.HomeKeys(o.home).Load("weir")
	if err != nil {
		t.Fatal(err)
	}
	w, err := c.NewWriter(t.Context(), client.WriterConfig{
		Key: key, Role: "weir", Writer: "weir", Relation: stream,
	})
	if err != nil {
		t.Fatal(err)
	}
	text := "n\n"
	for i := first; i < last; i++ {
		text += fmt.Sprintln(i)
	}
	src, err := client.NewCSV(strings.NewReader(text), w.Schema())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := client.Load(t.Context(), w, src, client.LoadConfig{BatchRows: batch}); err != nil {
		t.Fatal(err)
	}
}

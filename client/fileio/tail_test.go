package fileio

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	_ "weir/internal/fixedseed"
)

// log simulates a program that writes numbered lines.
type log struct {
	t    *rapid.T
	path string
	out  *os.File
	next int // number of the next line
	half string
	turn int
}

func (l *log) must(err error) {
	if err != nil {
		l.t.Fatal(err)
	}
}

func (l *log) open() {
	var err error
	l.out, err = os.OpenFile(l.path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	l.must(err)
}

// write writes lines. If half is set, it leaves the last one unterminated.
func (l *log) write(lines int, half bool) {
	text := l.half
	l.half = ""
	for range lines {
		text += "line " + strconv.Itoa(l.next) + "\n"
		l.next++
	}
	if half && lines > 0 {
		text, l.half = text[:len(text)-3], text[len(text)-3:]
		l.next--
	}
	_, err := l.out.WriteString(text)
	l.must(err)
	if l.half != "" {
		l.next++
	}
}

// ended returns the number of terminated lines.
func (l *log) ended() int {
	if l.half != "" {
		return l.next - 1
	}
	return l.next
}

func (l *log) old() string {
	l.turn++
	for n := l.turn - 1; n > 0; n-- {
		l.must(os.Rename(fmt.Sprintf("%s.%d", l.path, n), fmt.Sprintf("%s.%d", l.path, n+1)))
	}
	return l.path + ".1"
}

// TestLinesComeOnce checks that each line is read exactly once and in order, however the log is
// rotated and however often the reader restarts.
func TestLinesComeOnce(t *testing.T) {
	root := t.TempDir()
	run := 0
	scenario := func(rt *rapid.T) {
		run++
		dir := filepath.Join(root, strconv.Itoa(run))
		l := &log{t: rt, path: filepath.Join(dir, "app.log")}
		l.must(os.Mkdir(dir, 0o700))
		l.open()
		defer func() { l.out.Close() }()
		l.write(1, false)
		in := Open(l.path)
		defer func() { in.Close() }()
		l.must(in.Seek(t.Context(), 0, nil))
		read, next := 0, int64(0)
		catchUp := func() {
			for read < l.ended() {
				lines := readLines(rt, in, rapid.IntRange(1, 5).Draw(rt, "most"))
				for _, line := range lines {
					if want := "line " + strconv.Itoa(read); string(line.Text) != want {
						rt.Fatalf("%q, not %q", line.Text, want)
					}
					read, next = read+1, line.Next
				}
			}
		}
		catchUp()
		for range rapid.IntRange(1, 12).Draw(rt, "steps") {
			switch rapid.IntRange(0, 4).Draw(rt, "step") {
			case 0:
				catchUp()
			case 1: // the reader is killed
				catchUp()
				mark := in.Mark(next)
				l.must(in.Close())
				in = Open(l.path)
				l.must(in.Seek(t.Context(), next, mark))
			case 2: // rotation by rename
				l.write(1, false)
				l.must(l.out.Close())
				l.must(os.Rename(l.path, l.old()))
				l.open()
			case 3: // copytruncate; a partly read line is in both files
				l.write(1, false)
				text, err := os.ReadFile(l.path)
				l.must(err)
				l.must(os.WriteFile(l.old(), text, 0o600))
				l.must(l.out.Truncate(0))
				catchUp()
			}
			l.write(rapid.IntRange(0, 9).Draw(rt, "lines"), rapid.Bool().Draw(rt, "half"))
		}
		l.write(1, false)
		catchUp()
	}
	rapid.Check(t, func(rt *rapid.T) { rapid.SyncTest(rt, scenario) }) // polls take no time
}

func readLines(t interface{ Fatal(...any) }, in *Lines, most int) []Line {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	lines, err := in.Read(ctx, most)
	if err != nil {
		t.Fatal(err)
	}
	return lines
}

// TestLongLines checks that a line of MaxLine bytes is intact, that a longer one is truncated, and
// that the following line is unaffected.
func TestLongLines(t *testing.T) {
	path := filepath.Join(t.TempDir(), "app.log")
	text := strings.Repeat("a", MaxLine) + "\n" + strings.Repeat("b", MaxLine+1) + "\n" +
		strings.Repeat("c", 3*MaxLine) + "\r\nd\r\n"
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	in := Open(path)
	defer in.Close()
	var cut []bool
	for len(cut) < 4 {
		for _, line := range readLines(t, in, 1) {
			cut = append(cut, line.Cut)
			if len(cut) < 4 && len(line.Text) != MaxLine || len(cut) == 4 && string(line.Text) != "d" ||
				len(cut) == 4 && line.Next != int64(len(text)) {
				t.Errorf("line %d has %d bytes, next is %d", len(cut), len(line.Text), line.Next)
			}
		}
	}
	if !slices.Equal(cut, []bool{false, true, true, false}) {
		t.Error(cut)
	}
}

// TestGone checks that a reader reports a missing file and can resume with the remaining ones.
func TestGone(t *testing.T) {
	path := filepath.Join(t.TempDir(), "app.log")
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("one\n")
	in := Open(path)
	line := readLines(t, in, 1)[0]
	mark := in.Mark(line.Next)
	if err := in.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	write("two and more\n")
	in = Open(path)
	defer in.Close()
	if err := in.Seek(t.Context(), line.Next, mark); !errors.Is(err, ErrGone) {
		t.Error(err)
	}
	if err := in.Seek(t.Context(), line.Next, nil); err != nil {
		t.Fatal(err)
	}
	if got := readLines(t, in, 9); len(got) != 1 || !bytes.Equal(got[0].Text, []byte("two and more")) {
		t.Errorf("%d lines: %v", len(got), got)
	}
}

func TestRotations(t *testing.T) {
	dir := t.TempDir()
	now := time.Now()
	for i, name := range []string{
		"app.log", "app.log.1", "app.log.2.gz", "app.log.10", "app-20260101.log", "app.log.old",
		"app-errors.log", "app.log.txt", "application.log",
	} {
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(file, now, now.Add(-time.Duration(i)*time.Hour)); err != nil {
			t.Fatal(err)
		}
	}
	var got []string
	for _, f := range Rotations(filepath.Join(dir, "app.log")) {
		got = append(got, filepath.Base(f.Name))
	}
	want := "app.log.old app-20260101.log app.log.10 app.log.2.gz app.log.1 app.log"
	if strings.Join(got, " ") != want {
		t.Errorf("%s, not %s", got, want)
	}
}

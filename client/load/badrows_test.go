package load

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/client/rows"
)

// setAside runs a load that finds the given lines bad, and leaves it unfinished.
func setAside(t *testing.T, dir string, lines ...int) *badFile {
	t.Helper()
	b, err := openBadFile(filepath.Join(dir, "in.csv"))
	for _, line := range lines {
		text := fmt.Sprint("r", line)
		err = errors.Join(err,
			b.add(BadRow{Header: "v", Text: text, raw: text, Cause: &rows.InputError{Line: line}}))
	}
	if err := errors.Join(err, b.close()); err != nil {
		t.Fatal(err)
	}
	return b
}

func TestEachBadRowIsSetAsideOnce(t *testing.T) {
	write := func(text string) func(string) error {
		return func(path string) error { return os.WriteFile(path, []byte(text), 0o600) }
	}
	for _, c := range []struct {
		name     string
		finished bool               // the first load, which finds the lines 2, 4 and 6 bad
		between  func(string) error // what then happens to its file
		second   []int              // the bad lines of a load that resumes at line 3
		want     string
	}{
		{"interrupted", false, nil, []int{4, 6, 8}, "in.bad.csv v r2 r4 r6 r8"},
		{"finished", true, nil, []int{4}, "in.bad.csv v r2 r4 r6 in.bad2.csv v r4"},
		{"other flags", false, nil, []int{6, 8}, "in.bad.csv v r2 r6 r8"},
		{"killed before a row", false, write("v\nr2\nr4\n"), []int{4, 6}, "in.bad.csv v r2 r4 r6"},
		{"edited", false, write("v\nx\n"), []int{4, 6, 8}, "in.bad.csv v x in.bad2.csv v r8"},
		{"moved", false, os.Remove, []int{4, 6, 8}, "in.bad.csv v r8"},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			var err error
			if first := setAside(t, dir, 2, 4, 4, 6); c.finished {
				err = first.finish(1)
			} else if c.between != nil {
				err = c.between(first.path)
			}
			if err := errors.Join(err, setAside(t, dir, c.second...).finish(3)); err != nil {
				t.Fatal(err)
			}
			var got []string
			files, _ := os.ReadDir(dir)
			for _, f := range files {
				text, _ := os.ReadFile(filepath.Join(dir, f.Name()))
				got = append(append(got, f.Name()), strings.Fields(string(text))...)
			}
			if strings.Join(got, " ") != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

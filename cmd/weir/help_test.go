package main

import (
	"bytes"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"weir/cmd/internal/cli"
)

// printed returns the output of a command line that must succeed.
func printed(t *testing.T, args ...string) string {
	t.Helper()
	var out bytes.Buffer
	if status := run(t.Context(), args, nil, &out, &out, parts()); status != exitDone {
		t.Fatalf("%v: exit status %d\n%s", args, status, &out)
	}
	return out.String()
}

func TestHelpFitsOnOneScreen(t *testing.T) {
	short, all := printed(t, "--help"), printed(t, "help", "--all")
	lines := strings.Split(short, "\n") // the last one is for the shell's prompt
	if len(lines) > 24 || slices.ContainsFunc(lines, func(l string) bool { return len(l) > 80 }) {
		t.Errorf("the help exceeds 24 lines of 80 columns:\n%s", short)
	}
	for _, c := range root().Commands() {
		listed := strings.Contains(short, " "+c.Name()) && strings.Contains(all, c.Short)
		if !c.Hidden && !listed {
			t.Errorf("the help omits %s", c.Name())
		}
	}
}

func TestLongListsOfFlagsHaveHeadings(t *testing.T) {
	walk(root(), func(c *cobra.Command) {
		for _, l := range cli.FlagLists(c) {
			n := 0
			if l.Flags.VisitAll(func(*pflag.Flag) { n++ }); n > cli.MaxListedFlags {
				t.Errorf("%s lists %d flags together: use cli.Heading", c.CommandPath(), n)
			}
		}
	})
	if help := printed(t, "load", "--help"); !strings.Contains(help, "\n\nBad rows:\n      --bad ") {
		t.Errorf("the help has no headings:\n%s", help)
	}
}

// TestFlagsHaveOneMeaning compares the flags that commands describe in different words with
// testdata/flags.txt, so that each new description is held against the flag's meaning.
func TestFlagsHaveOneMeaning(t *testing.T) {
	text, err := os.ReadFile("testdata/flags.txt")
	if err != nil {
		t.Fatal(err)
	}
	meanings, listed := map[string]string{}, map[string]string{}
	for line := range strings.Lines(string(text)) {
		if row := strings.Split(strings.TrimSpace(line), " | "); len(row) == 3 {
			meanings[row[0]], listed[row[0]] = row[1], row[2]
		}
	}
	seen, commands := map[[3]string]bool{}, map[string][]string{}
	walk(root(), func(c *cobra.Command) {
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if description := [3]string{f.Name, f.Value.Type(), f.Usage}; !seen[description] {
				seen[description] = true
				commands[f.Name] = append(commands[f.Name], strings.TrimPrefix(c.CommandPath(), "weir "))
			}
		})
	})
	for _, name := range slices.Sorted(maps.Keys(commands)) {
		got := strings.Join(commands[name], ", ")
		if got != listed[name] && (len(commands[name]) > 1 || listed[name] != "") {
			t.Errorf("--%s is described differently by: %s\nIf all mean %q, list them in "+
				"testdata/flags.txt. Otherwise choose another name.", name, got, meanings[name])
		}
	}
}

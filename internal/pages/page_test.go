package pages

import (
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

// step is an instruction on a page: a command to run, or a file to save.
type step struct {
	page string
	line int
	text string   // the command, or the file's text
	file string   // name of the file; empty for a command
	in   string   // standard input of the command
	out  []string // the output that the page shows
}

var (
	fence = regexp.MustCompile("^```([a-z]*)$")
	// indented matches a command in an indented code block.
	indented = regexp.MustCompile("^    (weir|go) [a-z]")
	// saved matches the end of a paragraph that introduces a file.
	saved = regexp.MustCompile("\\b(?:as|in) `([^` ]+)`:$")
	// prompt matches the prompt of psql.
	prompt = regexp.MustCompile(`^weir[-=(]> ?`)
)

// psql runs the statements of a page about SQL.
const psql = "psql -v ON_ERROR_STOP=1 -h 127.0.0.1 -p 9347 -U weir weir"

// read returns the steps of a page, whose path is relative to the repository root.
func read(t *testing.T, page string) []step {
	text, err := os.ReadFile(path.Join("../..", page))
	if err != nil {
		t.Fatal(err)
	}
	return steps(page, strings.Split(string(text), "\n"))
}

func steps(page string, lines []string) (all []step) {
	before := ""
	for i := 0; i < len(lines); i++ {
		m := fence.FindStringSubmatch(lines[i])
		if m == nil {
			if indented.MatchString(lines[i]) {
				all = append(all, commands(page, i+1, lines[i:i+1])...)
			} else if lines[i] != "" {
				before = lines[i]
			}
			continue
		}
		from := i + 1
		for i++; i < len(lines) && lines[i] != "```"; i++ {
		}
		block := lines[from:min(i, len(lines))]
		name := saved.FindStringSubmatch(before)
		before = ""
		switch {
		case m[1] == "sh":
			all = append(all, commands(page, from+1, block)...)
		case m[1] == "console":
			all = append(all, session(page, from+1, block)...)
		case m[1] == "sql" && (strings.HasPrefix(page, "docs/sql/") || page == "docs/guides/flink.md"):
			text := strings.Join(block, "\n") + "\n"
			all = append(all, step{page: page, line: from + 1, text: psql, in: text})
		case name != nil:
			text := strings.Join(block, "\n") + "\n"
			all = append(all, step{page: page, line: from + 1, text: text, file: name[1]})
		}
	}
	return all
}

// commands parses a block of commands. A command continues while a quote is open or a line ends
// with a backslash.
func commands(page string, at int, block []string) (all []step) {
	more := false
	for i, l := range block {
		if more {
			all[len(all)-1].text += "\n" + l
		} else if l = strings.TrimSpace(l); l != "" && l[0] != '#' {
			all = append(all, step{page: page, line: at + i, text: l})
		} else {
			continue
		}
		more = strings.HasSuffix(l, `\`) || quoted(all[len(all)-1].text)
	}
	return all
}

// quoted reports whether a quote is still open at the end of a command, ignoring quotes in
// comments.
func quoted(command string) bool {
	var open, before rune
	comment := false
	for _, c := range command {
		switch {
		case comment:
			comment = c != '\n'
		case open != 0:
			if c == open {
				open = 0
			}
		case c == '"' || c == '\'':
			open = c
		default:
			comment = c == '#' && before == ' '
		}
		before = c
	}
	return open != 0
}

// session parses a terminal transcript: commands after "$ ", psql input after its prompt, and
// output.
func session(page string, at int, block []string) (all []step) {
	for i, l := range block {
		if text, ok := strings.CutPrefix(l, "$ "); ok {
			all = append(all, step{page: page, line: at + i, text: text})
			continue
		}
		if len(all) == 0 {
			continue
		}
		last := &all[len(all)-1]
		if p := prompt.FindString(l); p != "" {
			last.in += l[len(p):] + "\n"
		} else {
			last.out = append(last.out, l)
		}
	}
	return all
}

// TestSteps checks the parsing of a page.
func TestSteps(t *testing.T) {
	page := "    weir bench\n\nSave it as `a/b.csv`:\n\n```\nx\n1\n```\n\n```sql\nSELECT 1\n```\n" +
		"```sh\n# so\nls -l \\\n  a\nweir sql -c \"SELECT\n  '1\"   # it's one\ntrue\n```\n" +
		"```console\n$ psql\nweir=> SELECT\nweir->   1;\n ?column?\n$ true\n```\n"
	var got strings.Builder
	for _, s := range steps("p", strings.Split(page, "\n")) {
		got.WriteString(strings.Join([]string{s.file, s.text, s.in, strings.Join(s.out, "/")}, "|"))
		got.WriteString("\n")
	}
	want := "|weir bench||\na/b.csv|x\n1\n||\n" +
		"|ls -l \\\n  a||\n|weir sql -c \"SELECT\n  '1\"   # it's one||\n|true||\n" +
		"|psql|SELECT\n  1;\n| ?column?\n|true||\n"
	if got.String() != want {
		t.Errorf("got\n%s\nwant\n%s", got.String(), want)
	}
}

package main

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

func main() {
	date := flag.String("date", "", "date of the page")
	source := flag.String("source", "", "name and version of what the program belongs to")
	flag.Parse()
	if flag.NArg() != 1 {
		flag.Usage()
		os.Exit(2)
	}
	name := strings.TrimSuffix(filepath.Base(flag.Arg(0)), ".exe")
	text, err := page(name, *date, *source, func(args ...string) (string, error) {
		var errOut bytes.Buffer
		cmd := exec.Command(flag.Arg(0), args...)
		cmd.Stderr = &errOut
		out, err := cmd.Output()
		if err != nil {
			err = fmt.Errorf("%v: %w\n%s", cmd.Args, err, errOut.String())
		}
		return string(out), err
	})
	if err == nil {
		_, err = os.Stdout.WriteString(text)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "manpages:", err)
		os.Exit(1)
	}
}

// help is the parsed --help output of a command.
type help struct {
	about    string            // the description at the top
	sections map[string]string // by title
	flags    []string          // titles of the sections that list the command's own flags
	commands []string          // titles of the sections that list subcommands
}

// title matches the first line of a section.
var title = regexp.MustCompile(`^([A-Z][A-Za-z ]+):$`)

func parseHelp(text string) help {
	h := help{sections: map[string]string{}}
	in := "" // the current section
	for l := range strings.Lines(text) {
		l = strings.TrimRight(l, " \n")
		if m := title.FindStringSubmatch(l); m != nil {
			in = m[1]
			continue
		}
		switch {
		case in == "":
			h.about += l + "\n"
		case l != "" && !strings.HasPrefix(l, " "):
			in = "more" // the closing line about how to get more help
		case l != "":
			if h.sections[in] == "" {
				h.classify(in, l)
			}
			h.sections[in] += strings.TrimPrefix(l, "  ") + "\n"
		}
	}
	h.about = strings.TrimSpace(h.about)
	return h
}

// classify records what a section lists, given its first line.
func (h *help) classify(title, line string) {
	switch {
	case h.sections["Usage"] == "": // Usage itself, or part of the description
	case title == "Aliases", title == "Examples", title == "Global Flags":
	case strings.HasPrefix(strings.TrimSpace(line), "-"):
		h.flags = append(h.flags, title)
	default:
		h.commands = append(h.commands, title)
	}
}

// page returns the manual page of a program. run executes the program with the given arguments.
func page(name, date, source string, run func(args ...string) (string, error)) (string, error) {
	text, err := run("--help")
	if strings.Contains(text, name+" help --all") { // --help is only an overview
		text, err = run("help", "--all")
	}
	if err != nil {
		return "", err
	}
	top := parseHelp(text)
	// The summary is the first sentence without the program's name.
	does, _, _ := strings.Cut(strings.ReplaceAll(top.about, "\n", " "), ". ")
	if first, rest, _ := strings.Cut(does, " "); strings.EqualFold(first, name) {
		does = rest
	}
	var b strings.Builder
	fmt.Fprintf(&b, ".TH %s 1 %q %q\n.SH NAME\n%s \\- %s\n", strings.ToUpper(name), date, source,
		escape(name), escape(strings.TrimSuffix(does, ".")))
	fmt.Fprintf(&b, ".SH SYNOPSIS\n%s", verbatim(top.sections["Usage"]))
	fmt.Fprintf(&b, ".SH DESCRIPTION\n%s\n", escape(top.about))
	fmt.Fprintf(&b, ".SH OPTIONS\n%s", top.options())
	for _, title := range top.commands {
		heading := "COMMANDS"
		if len(top.commands) > 1 {
			heading += ": " + strings.ToUpper(title)
		}
		fmt.Fprintf(&b, ".SH %s\n", heading)
		if err := commands(&b, nil, top.sections[title], run); err != nil {
			return "", err
		}
	}
	if examples := top.sections["Examples"]; examples != "" {
		fmt.Fprintf(&b, ".SH EXAMPLES\n%s", verbatim(examples))
	}
	return b.String(), nil
}

// commands writes a subsection for each command of a list, and for its subcommands.
func commands(
	b *strings.Builder, parent []string, list string, run func(args ...string) (string, error),
) error {
	for l := range strings.Lines(list) {
		path := slices.Concat(parent, strings.Fields(l)[:1])
		if path[len(parent)] == "help" {
			continue
		}
		text, err := run(append(slices.Clip(path), "--help")...)
		if err != nil {
			return err
		}
		h := parseHelp(text)
		usage, _, _ := strings.Cut(h.sections["Usage"], "\n")
		fmt.Fprintf(b, ".SS %s\n%s\n%s", escape(usage), escape(h.about), h.options())
		if examples := h.sections["Examples"]; examples != "" {
			fmt.Fprintf(b, ".PP\nExamples:\n%s", verbatim(examples))
		}
		if err := commands(b, path, h.sections["Available Commands"], run); err != nil {
			return err
		}
	}
	return nil
}

// option matches a flag with its argument, and its description.
var option = regexp.MustCompile(`^ *(-\S.*?)  +(\S.*)$`)

func (h *help) options() string {
	var b strings.Builder
	for _, title := range h.flags {
		if title != "Flags" {
			fmt.Fprintf(&b, ".PP\n%s:\n", title)
		}
		for l := range strings.Lines(h.sections[title]) {
			l = strings.TrimSuffix(l, "\n")
			if m := option.FindStringSubmatch(l); m == nil {
				b.WriteString(escape(strings.TrimSpace(l)) + "\n") // continuation line
			} else if !strings.HasPrefix(m[1], "-h, ") {
				fmt.Fprintf(&b, ".TP\n.B %s\n%s\n", escape(m[1]), escape(m[2]))
			}
		}
	}
	return b.String()
}

func verbatim(text string) string {
	return ".PP\n.nf\n" + escape(strings.TrimSuffix(text, "\n")) + "\n.fi\n"
}

// escape escapes text for roff.
func escape(text string) string {
	text = strings.NewReplacer(`\`, `\e`, "-", `\-`, "~", `\(ti`, "^", `\(ha`).Replace(text)
	lines := strings.Split(text, "\n")
	for i, l := range lines {
		if strings.HasPrefix(l, ".") || strings.HasPrefix(l, "'") {
			lines[i] = `\&` + l
		}
	}
	return strings.Join(lines, "\n")
}

package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Reference renders a command tree as Markdown: an index, then one section for each command with
// the same content as its --help. Tests compare the pages under docs/reference with it.
func Reference(root *cobra.Command) string {
	var index, sections strings.Builder
	index.WriteString("| task | command | purpose |\n|---|---|---|\n")
	for _, group := range root.Groups() {
		task := group.ID
		for _, c := range root.Commands() {
			if path := c.CommandPath(); c.GroupID == group.ID && c.IsAvailableCommand() {
				fmt.Fprintf(&index, "| %s | [`%s`](#%s) | %s |\n", task, path,
					strings.ReplaceAll(path, " ", "-"), EscapeMarkdown(c.Short))
				task = ""
			}
		}
	}
	var visit func(c *cobra.Command)
	visit = func(c *cobra.Command) {
		writeCommand(&sections, c)
		for _, sub := range c.Commands() {
			if sub.Name() != "help" && !sub.Hidden {
				visit(sub)
			}
		}
	}
	visit(root)
	return index.String() + sections.String()
}

func writeCommand(b *strings.Builder, c *cobra.Command) {
	level := "##"
	if c.HasParent() && c.Parent().HasParent() {
		level = "###"
	}
	fmt.Fprintf(b, "\n%s %s\n\n", level, c.CommandPath())
	usage := c.UseLine()
	if c.HasAvailableSubCommands() {
		usage += "\n" + c.CommandPath() + " [command]"
	}
	b.WriteString(fenced(usage))
	about := cmp.Or(c.Long, strings.TrimSuffix(c.Short, ".")+".")
	for paragraph := range strings.SplitSeq(strings.Trim(about, "\n"), "\n\n") {
		if strings.Contains(paragraph, "  ") { // an indented or aligned list
			b.WriteString("\n" + fenced(paragraph))
		} else {
			b.WriteString("\n" + EscapeMarkdown(paragraph) + "\n")
		}
	}
	if len(c.Aliases) > 0 {
		fmt.Fprintf(b, "\nAliases: `%s`.\n", strings.Join(c.Aliases, "`, `"))
	}
	for _, list := range FlagLists(c) {
		writeFlags(b, c, list)
	}
	if c.Example != "" {
		examples := strings.ReplaceAll("\n"+strings.Trim(c.Example, "\n"), "\n  ", "\n")
		b.WriteString("\nExamples:\n\n" + fenced(examples[1:]))
	}
}

// zeroDefaults are the default values that --help omits.
var zeroDefaults = []string{"", "false", "0", "0s", "[]"}

func writeFlags(b *strings.Builder, c *cobra.Command, list FlagList) {
	header := "\n| flag | default | meaning |\n|---|---|---|\n"
	if list.Title != "" {
		header = "\n" + list.Title + ":\n" + header
	}
	list.Flags.VisitAll(func(f *pflag.Flag) {
		if f.Name == "help" {
			return
		}
		argument, usage := pflag.UnquoteUsage(f)
		name, value := strings.TrimSpace("--"+f.Name+" "+argument), ""
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", " + name
		}
		if !slices.Contains(zeroDefaults, f.DefValue) {
			value = "`" + f.DefValue + "`"
		}
		usage = EscapeMarkdown(strings.ReplaceAll(usage, "\n", " "))
		if c.PersistentFlags().Lookup(f.Name) != nil {
			usage += " (also for all subcommands)"
		}
		fmt.Fprintf(b, "%s| `%s` | %s | %s |\n", header, name, value, usage)
		header = ""
	})
}

func fenced(text string) string { return "```text\n" + text + "\n```\n" }

// EscapeMarkdown escapes plain text for a paragraph or a table cell.
func EscapeMarkdown(text string) string {
	return strings.NewReplacer(`\`, `\\`, "*", `\*`, "<", `\<`, "|", `\|`, "$", `\$`).Replace(text)
}

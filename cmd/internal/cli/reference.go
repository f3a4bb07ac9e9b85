package cli

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Reference renders a command tree as Markdown: an index, the flags that many commands share, and
// one section for each command. A test compares docs/reference/cli.md with it.
func Reference(root *cobra.Command) string {
	var b strings.Builder
	b.WriteString("| task | commands |\n|---|---|\n")
	for _, group := range root.Groups() {
		var links []string
		for _, c := range root.Commands() {
			if c.GroupID == group.ID && c.IsAvailableCommand() {
				links = append(links, fmt.Sprintf("[`%s`](#%s-%[1]s)", c.Name(), root.Name()))
			}
		}
		fmt.Fprintf(&b, "| %s | %s |\n", group.ID, strings.Join(links, ", "))
	}
	commands := descendants(root)
	common := commonFlags(commands)
	b.WriteString("\n## Common flags\n\nThe section of each command names those that it takes.\n")
	b.WriteString(flagTableHeader)
	for _, name := range slices.Sorted(maps.Keys(common)) {
		b.WriteString(common[name])
	}
	for _, c := range commands {
		writeCommand(&b, c, common)
	}
	return b.String()
}

// descendants lists a command and the visible ones below it, in preorder.
func descendants(c *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{c}
	for _, sub := range c.Commands() {
		if sub.Name() != "help" && !sub.Hidden {
			all = append(all, descendants(sub)...)
		}
	}
	return all
}

// minCommonUses is the number of commands that must define a flag alike for it to be common.
const minCommonUses = 3

// commonFlags maps the name of each common flag to the table row of its most frequent definition.
func commonFlags(commands []*cobra.Command) map[string]string {
	uses, common := map[string]int{}, map[string]string{}
	for _, c := range commands {
		for _, list := range FlagLists(c) {
			list.Flags.VisitAll(func(f *pflag.Flag) {
				if f.Name == "help" {
					return
				}
				row := flagRow(c, f)
				if uses[row]++; uses[row] >= minCommonUses && uses[row] > uses[common[f.Name]] {
					common[f.Name] = row
				}
			})
		}
	}
	return common
}

func writeCommand(b *strings.Builder, c *cobra.Command, common map[string]string) {
	level := "##"
	if c.HasParent() && c.Parent().HasParent() {
		level = "###"
	}
	fmt.Fprintf(b, "\n%s %s\n", level, c.CommandPath())
	if usage := strings.TrimSuffix(c.UseLine(), " [flags]"); usage != c.CommandPath() {
		fmt.Fprintf(b, "\n`%s`\n", usage)
	}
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
	if examples := ownExamples(c); examples != nil {
		b.WriteString("\n" + fenced(strings.Join(examples, "\n")))
	}
	writeFlags(b, c, common)
}

// maxExamples is the number of a command's examples that the page shows. Its --help has all.
const maxExamples = 2

// ownExamples selects the examples that run a command itself, and with more than its name.
func ownExamples(c *cobra.Command) (examples []string) {
	for line := range strings.Lines(c.Example) {
		line = strings.TrimSpace(line)
		rest, ok := strings.CutPrefix(line, c.CommandPath()+" ")
		if ok && rest != "--output json" && (rest[0] == '-' || !c.HasAvailableSubCommands()) {
			examples = append(examples, line)
		}
	}
	return examples[:min(len(examples), maxExamples)]
}

const flagTableHeader = "\n| flag | meaning |\n|---|---|\n"

// writeFlags writes a table for each heading of a command's own flags, and names its common ones.
func writeFlags(b *strings.Builder, c *cobra.Command, common map[string]string) {
	var shared []string
	for _, list := range FlagLists(c) {
		header := flagTableHeader
		if list.Title != "" {
			header = "\n" + list.Title + ":\n" + header
		}
		list.Flags.VisitAll(func(f *pflag.Flag) {
			if row := flagRow(c, f); row == common[f.Name] {
				shared = append(shared, "--"+f.Name)
			} else if f.Name != "help" {
				b.WriteString(header + row)
				header = ""
			}
		})
	}
	if slices.Sort(shared); shared != nil {
		fmt.Fprintf(b, "\n[Common flags](#common-flags): `%s`.\n", strings.Join(shared, "`, `"))
	}
}

// zeroDefaults are the default values that --help omits.
var zeroDefaults = []string{"", "false", "0", "0s", "[]"}

func flagRow(c *cobra.Command, f *pflag.Flag) string {
	argument, usage := pflag.UnquoteUsage(f)
	name := strings.TrimSpace("--" + f.Name + " " + argument)
	if f.Shorthand != "" {
		name = "-" + f.Shorthand + ", " + name
	}
	usage = EscapeMarkdown(strings.ReplaceAll(usage, "\n", " "))
	if !slices.Contains(zeroDefaults, f.DefValue) && !strings.Contains(usage, "(default") {
		usage += " (default: `" + strings.Trim(f.DefValue, "[]") + "`)"
	}
	if c.PersistentFlags().Lookup(f.Name) != nil {
		usage += "; also for all subcommands"
	}
	return fmt.Sprintf("| `%s` | %s |\n", name, usage)
}

func fenced(text string) string { return "```text\n" + text + "\n```\n" }

// EscapeMarkdown escapes plain text for a paragraph or a table cell.
func EscapeMarkdown(text string) string {
	return strings.NewReplacer(`\`, `\\`, "*", `\*`, "<", `\<`, "|", `\|`, "$", `\$`).Replace(text)
}

package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// MaxListedFlags is the number of flags above which a command's help lists them under headings.
const MaxListedFlags = 10

// headingKey is the annotation that holds the heading of a flag, and the command's headings in
// order, one for each line.
const headingKey = "heading"

// Heading puts flags of a command under a heading. Headings appear in the order of the calls.
func Heading(cmd *cobra.Command, title string, names ...string) {
	for _, name := range names {
		if err := cmd.Flags().SetAnnotation(name, headingKey, []string{title}); err != nil {
			panic(err) // the command has no such flag
		}
	}
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[headingKey] += "\n" + title
}

// FlagList holds the flags under one heading. The title is empty for flags without a heading.
type FlagList struct {
	Title string
	Flags *pflag.FlagSet
}

// FlagLists divides the visible flags of a command, without those that it inherits, by heading.
func FlagLists(cmd *cobra.Command) (lists []FlagList) {
	for title := range strings.SplitSeq(cmd.Annotations[headingKey], "\n") {
		lists = append(lists, FlagList{title, new(pflag.FlagSet)})
	}
	var visible []*pflag.Flag
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && f.Name != "help" {
			visible = append(visible, f)
		}
	})
	for _, f := range visible {
		at := 0
		if title := f.Annotations[headingKey]; title != nil && len(visible) > MaxListedFlags {
			at = slices.IndexFunc(lists, func(l FlagList) bool { return l.Title == title[0] })
		}
		lists[at].Flags.AddFlag(f)
	}
	if help := cmd.LocalFlags().Lookup("help"); help != nil {
		lists[0].Flags.AddFlag(help)
	}
	return slices.DeleteFunc(lists, func(l FlagList) bool { return !l.Flags.HasFlags() })
}

func init() { cobra.AddTemplateFunc("flagLists", FlagLists) }

// useHeadings replaces the single list of flags in cobra's help with FlagLists.
func useHeadings(root *cobra.Command) {
	root.SetUsageTemplate(strings.Replace(root.UsageTemplate(),
		"\n\nFlags:\n{{.LocalFlags.FlagUsages | trimTrailingWhitespaces}}",
		"{{range flagLists .}}\n\n{{or .Title \"Flags\"}}:\n"+
			"{{.Flags.FlagUsages | trimTrailingWhitespaces}}{{end}}", 1))
}

package manpages

import (
	"cmp"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"
	"github.com/spf13/pflag"
)

var (
	directory = flag.String("man-dir", "", "write the manual pages into this directory")
	source    = flag.String("man-source", "Weir", "name and version in the footer of each page")
)

// Write writes the pages of a program and returns the main one. SOURCE_DATE_EPOCH sets their date.
func Write(t *testing.T, root *cobra.Command) string {
	t.Helper()
	dir := cmp.Or(*directory, t.TempDir())
	root.InitDefaultCompletionCmd()
	toMarkdown(root)
	if err := doc.GenManTree(root, &doc.GenManHeader{Source: *source}, dir); err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(filepath.Join(dir, root.Name()+".1"))
	if err != nil {
		t.Fatal(err)
	}
	return string(page)
}

var escape = strings.NewReplacer(
	`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "<", `\<`, "&", `\&`, "#", `\#`).Replace

// toMarkdown converts the help of a command tree, which is plain text. cobra/doc would drop or
// reformat whatever looks like markup.
func toMarkdown(c *cobra.Command) {
	paragraphs := strings.Split(c.Long, "\n\n")
	for i, p := range paragraphs {
		paragraphs[i] = escape(p)
		if strings.Contains(p, "  ") { // an indented or aligned list
			paragraphs[i] = "```\n" + p + "\n```"
		}
	}
	c.Use, c.Short, c.Long = escape(c.Use), escape(c.Short), strings.Join(paragraphs, "\n\n")
	c.DisableAutoGenTag = true
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		_, usage := pflag.UnquoteUsage(f)
		f.Usage = escape(strings.ReplaceAll(usage, "\n", " "))
	})
	for _, sub := range c.Commands() {
		toMarkdown(sub)
	}
}

package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// task is a group of commands in weir --help.
type task struct {
	title    string
	commands []*cobra.Command
}

const overviewEnd = `
Every command takes --home DIRECTORY (default ~/.weir) and --output text|json.
  weir demo            is the place to start
  weir COMMAND --help  explains a command and its flags
  weir help --all      says what each command does
  weir --version       prints the version
`

// addTasks adds the commands to root, and makes its help an overview that fits on one screen.
func addTasks(root *cobra.Command, tasks []task) {
	overview := root.Long + "\n\nUsage: weir COMMAND [flags]\n\n"
	for _, t := range tasks {
		root.AddGroup(&cobra.Group{ID: t.title, Title: t.title + ":"})
		var names []string
		for _, c := range t.commands {
			c.GroupID, names = t.title, append(names, c.Name())
		}
		root.AddCommand(t.commands...)
		overview += fmt.Sprintf("  %-21s%s\n", t.title, strings.Join(names, ", "))
	}
	root.SetHelpCommandGroupID(tasks[len(tasks)-1].title)
	root.InitDefaultHelpCmd()
	help, _, _ := root.Find([]string{"help"}) // it has just been added
	all := help.Flags().Bool("all", false, "describe every command")
	full := root.HelpFunc()
	root.SetHelpFunc(func(c *cobra.Command, args []string) {
		if c != root || *all {
			full(c, args)
			return
		}
		fmt.Fprint(c.OutOrStdout(), overview+overviewEnd)
	})
}

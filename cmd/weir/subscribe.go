package main

import (
	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/cmd/internal/subscriber"
)

// subscribeCommand returns weir subscribe.
func subscribeCommand(sh *shell) *cobra.Command {
	f := subscriber.Subscription{
		Shell: &sh.Shell, Connect: sh.connect, OpenTrustRoot: sh.openTrustRoot,
	}
	cmd := &cobra.Command{
		Use:   "subscribe RELATION|QUERY",
		Short: "Print the changes of a relation as they are committed",
		Long: "Prints every inserted (+) and retracted (-) row with its block, until Ctrl-C. An\n" +
			"update appears as both. A query may filter and project the rows of one relation. With\n" +
			"--state, a restarted command resumes where it stopped; if you append its output to a\n" +
			"file, each change is written exactly once, even after a kill.\n" +
			"With --prove no node is trusted: the changes are verified locally to be correct and\n" +
			"complete.",
		Example: "  weir subscribe usage\n" +
			"  weir subscribe \"SELECT meter, total FROM usage WHERE total > 100\" --snapshot\n" +
			"  weir subscribe usage --snapshot --output csv --state usage.state >> usage.csv\n" +
			"  weir subscribe usage --prove --trust genesis.json",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			f.Source = args[0]
			return f.Run(cmd.Context(), cmd.Flags().Changed)
		},
	}
	sh.nodeFlag(cmd, &f.Nodes)
	sh.staleFlag(cmd)
	cmd.Flags().Int64Var(&f.From, "from-height", 0,
		"print the changes after this block (default: the newest)")
	cmd.Flags().Int64Var(&f.To, "to-height", 0, "stop after this block (default: never)")
	cmd.Flags().BoolVar(&f.Once, "once", false,
		"stop after the newest block instead of waiting for more")
	cmd.Flags().BoolVar(&f.Snapshot, "snapshot", false, "print the existing rows first")
	cmd.Flags().StringVar(&f.Output, "output", cli.Text, "output format: text, csv or json")
	cmd.Flags().StringVar(&f.State, "state", "", "file that stores the position from which to resume")
	cmd.Flags().BoolVar(&f.Prove, "prove", false,
		"verify locally that the changes are correct and complete")
	cmd.Flags().StringVar(&f.Trust, "trust", "",
		"with --prove: genesis.json that you trust, or HEIGHT:HASH of a header")
	cmd.Flags().Int64Var(&f.Every, "blocks-per-proof", 1,
		"with --prove: prove the net change of this many blocks at a time")
	cli.Heading(cmd, "Verification", "prove", "trust", "blocks-per-proof")
	return cmd
}

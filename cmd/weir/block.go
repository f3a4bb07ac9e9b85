package main

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/node/maintenance"
)

func blockCommand(sh *shell) *cobra.Command {
	var height int64
	cmd := &cobra.Command{
		Use:   "block",
		Short: "Print the transactions of a stored block, with their SQL",
		Long: "Prints a block stored in --home: index, hash, role, SQL and outcome of each\n" +
			"transaction. It executes nothing, so it also shows a block that halts the network.\n" +
			runningNodeHelp,
		Example: "  weir block --home /srv/weir\n" +
			"  weir block --home /srv/weir --height 1200 --output json",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if height < 0 {
				return usagef("--height must not be negative")
			}
			dir, err := sh.homeDir()
			if err != nil {
				return err
			}
			return beside(cmd.Context(), sh.err, dir, func(dir string) error {
				r, err := maintenance.Block(dir, height)
				if err != nil {
					return err
				}
				return sh.print(r, func() { printBlock(sh.out, r) })
			})
		},
	}
	cmd.Flags().Int64Var(&height, "height", 0, "height of the block (0: the last one)")
	return cmd
}

func printBlock(out io.Writer, r *maintenance.BlockReport) {
	state := "executed"
	if !r.Executed {
		state = "not executed by this node"
	}
	fmt.Fprintf(out, "block %d of %s, protocol version %d: %s, %s\n", r.Height,
		r.Time.Format(time.RFC3339), r.Protocol, cli.Count(len(r.Transactions), "transaction"), state)
	for _, t := range r.Transactions {
		fmt.Fprintf(out, "\ntransaction %d, hash %s, %d bytes\n", t.Index, t.Hash, t.Bytes)
		if t.Malformed != "" {
			fmt.Fprintf(out, "  malformed: %s\n", term.Printable(t.Malformed))
		} else {
			fmt.Fprintf(out, "  role %s, signer %s\n", term.Printable(t.Role), t.Signer)
		}
		for _, op := range t.Operations {
			printOperation(out, op)
		}
		switch {
		case t.Result == nil:
		case t.Result.Code == 0:
			fmt.Fprintln(out, "  applied")
		default:
			fmt.Fprintf(out, "  rejected: %s\n", term.Printable(t.Result.Message))
		}
	}
}

func printOperation(out io.Writer, op maintenance.BlockOperation) {
	fmt.Fprintf(out, "  %s", op.Kind)
	if op.Rejected {
		fmt.Fprint(out, ", rejected")
	}
	if op.Relation != 0 {
		fmt.Fprintf(out, ": %s for relation %d", cli.Count(int(op.Rows), "row"), op.Relation)
	}
	fmt.Fprintln(out)
	for line := range strings.Lines(op.SQL) {
		line = strings.ReplaceAll(strings.TrimRight(line, "\r\n"), "\t", "  ")
		fmt.Fprintf(out, "    %s\n", term.Printable(line))
	}
}

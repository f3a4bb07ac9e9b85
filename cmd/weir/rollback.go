package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"weir/node/maintenance"
)

func rollbackCommand(sh *shell) *cobra.Command {
	var to uint64
	var hard bool
	cmd := &cobra.Command{
		Use:   "rollback",
		Short: "Roll a stopped node back to an earlier checkpoint",
		Long: "Rolls the ledger in --home back to the newest checkpoint at or below --height, or by\n" +
			"default to the second newest. The next start re-executes the stored blocks above it. Use\n" +
			"it if only this node has a wrong app hash, after replacing the faulty binary or disk.\n" +
			"With --hard, the blocks above --height are also removed and fetched from peers again; use\n" +
			"that if a stored block is damaged. Never use --hard on more than a third of the\n" +
			"validators at once, or on a single-validator network.",
		Example: "  weir rollback --home /srv/weir\n  weir rollback --home /srv/weir --height 1200\n" +
			"  weir rollback --home /srv/weir --height 1200 --hard",
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if hard && to == 0 {
				return usagef("--hard requires --height")
			}
			dir, err := sh.homeDir()
			if err != nil {
				return err
			}
			r, err := maintenance.Rollback(dir, to, hard)
			if err != nil {
				return err
			}
			return sh.print(r, func() {
				fmt.Fprintf(sh.out, "moved the ledger to checkpoint %d; it was at %d\n", r.Checkpoint, r.From)
				if r.Removed > 0 {
					fmt.Fprintf(sh.out, "removed %d blocks\n", r.Removed)
				}
				fmt.Fprintf(sh.out, "the next start will execute %d stored blocks again, up to block %d\n",
					r.Execute, r.Blocks)
			})
		},
	}
	cmd.Flags().Uint64Var(&to, "height", 0,
		"height to go back to (0: the checkpoint before the newest)")
	cmd.Flags().BoolVar(&hard, "hard", false, "remove the blocks above --height as well")
	return cmd
}

package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"weir/node/config"
	"weir/node/maintenance"
)

func pruneCommand(sh *shell) *cobra.Command {
	var keep uint64
	cmd := &cobra.Command{
		Use:   "prune",
		Short: "Remove old heights from a stopped node's home",
		Long: "Removes all heights from --home that are more than --keep below the newest checkpoint,\n" +
			"and compacts its stores. A running node does this automatically, according to\n" +
			"history_blocks in weir.toml. The last two checkpoints are always kept, as are the blocks\n" +
			"that evidence of misbehaviour may still refer to.",
		Example: "  weir prune --home /srv/weir\n  weir prune --home /srv/weir --keep 1000",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			dir, err := sh.homeDir()
			if err != nil {
				return err
			}
			if !cmd.Flags().Changed("keep") {
				c, err := config.Load(dir)
				if err != nil {
					return err
				}
				keep = c.Ledger.HistoryBlocks
			}
			r, err := maintenance.Prune(dir, keep)
			if err != nil {
				return err
			}
			return sh.print(r, func() {
				fmt.Fprintf(sh.out, "kept checkpoints from height %d on and blocks from height %d on\n",
					r.Checkpoint, r.Block)
				fmt.Fprintf(sh.out, "removed %d blocks; the home had %d bytes and has %d now\n",
					r.Blocks, r.Before, r.After)
			})
		},
	}
	cmd.Flags().Uint64Var(&keep, "keep", 0, "heights to keep (default: history_blocks of weir.toml)")
	return cmd
}

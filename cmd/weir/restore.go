package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"weir/node/backup"
)

func restoreCommand(sh *shell) *cobra.Command {
	var o backup.RestoreOptions
	var s backup.Source
	cmd := &cobra.Command{
		Use:   "restore LOCATION",
		Short: "Restore a node's data from a backup",
		Long: "Restores the data of --home from a backup, and checks every part. The home must have\n" +
			"its configuration and keys. When the node starts, it continues from the height of the\n" +
			"backup and fetches the later blocks from its peers.\n" + s3Help,
		Example: "  weir restore /backups/weir --home /srv/weir\n" +
			"  weir restore /backups/weir --home /srv/weir --height 4096 --replace\n" +
			"  weir restore s3://backups/alpha --identity backup.key --home /srv/weir",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			home, err := sh.homeDir()
			if err != nil {
				return err
			}
			if err := locateBackups(sh, &s, args); err != nil {
				return err
			}
			o.Home, o.AllowErased = home, s.AllowErased
			res, err := runRestore(cmd.Context(), sh, s, o)
			if err != nil {
				return err
			}
			return sh.print(res, func() {
				if res.Resumed {
					fmt.Fprintf(sh.out, "%s: finished the restore that was interrupted\n", home)
					return
				}
				if res.Height == 0 {
					fmt.Fprintf(sh.out, "%s has all blocks; weir start will execute them again\n", home)
				} else {
					fmt.Fprintf(sh.out, "%s restored to height %d: %d parts, %d bytes\n", home,
						res.Height, res.Parts, res.Bytes)
				}
				if o.Replace {
					fmt.Fprintf(sh.out, "the earlier data are in data.before-restore\n")
				}
			})
		},
	}
	flags := cmd.Flags()
	backupSourceFlags(cmd, &s)
	flags.BoolVar(&o.Replace, "replace", false, "move existing data to data.before-restore first")
	return cmd
}

func runRestore(
	ctx context.Context, sh *shell, s backup.Source, o backup.RestoreOptions,
) (res *backup.Result, err error) {
	if err := o.CheckHome(); err != nil {
		return nil, err
	}
	err = withBackup(ctx, sh, s, o.Home, func(f *backup.Fetched) (err error) {
		bar := &bar{out: sh.err, unit: "bytes"}
		o.Progress = bar.setOf
		res, err = f.Restore(ctx, o)
		if bar.finish(); err == nil && res.Warning != "" && res.Warning != f.Warning {
			fmt.Fprintln(sh.err, "warning:", res.Warning)
		}
		return err
	})
	return res, err
}

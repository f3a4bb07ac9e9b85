package main

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	"github.com/spf13/cobra"

	"weir/node/backup"
	"weir/node/config"
)

func backupCommand(sh *shell) *cobra.Command {
	var o backup.Options
	cmd := &cobra.Command{
		Use:   "backup",
		Short: "Back up the last checkpoint of a node to a directory or to S3",
		Long: "Writes the last checkpoint of the node in --home, and the blocks after it, to a\n" +
			"directory. Backups are incremental: earlier ones are kept, and only changed data is\n" +
			"written. With --blocks, the directory also keeps all blocks between its backups, for\n" +
			"weir audit --archive. With --identity, backups are encrypted; S3 requires that.\n" +
			"The identity under [backup] in weir.toml is the default for every location.\n" +
			s3Help + "\n" + runningNodeHelp,
		Example: "  weir backup --home /srv/weir --to /backups/weir\n" +
			"  weir backup --home /srv/weir --to /archive/weir --blocks\n" +
			"  weir backup --home /srv/weir --to s3://backups/alpha --identity backup.key --keep 30",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := backupTarget(sh, &o, cmd.Flags().Changed("identity")); err != nil {
				return err
			}
			if o.Keep < 0 {
				return usagef("--keep must not be negative")
			}
			if o.To == "" {
				return usagef("--to is required: the backup directory")
			}
			if o.Erased != "" && o.Erased != backup.KeepErased && o.Erased != backup.DropErased {
				return usagef("--erased must be keep or drop, not %q", o.Erased)
			}
			if o.Erased != "" && !o.Blocks && o.Identity == "" && !backup.IsArchive(o.To) {
				return usagef(
					"--erased applies to an archive or to encrypted backups: add --blocks or --identity")
			}
			home, err := sh.homeDir()
			if err != nil {
				return err
			}
			return beside(cmd.Context(), sh.err, home, func(home string) error {
				return runBackup(cmd.Context(), sh, home, o)
			})
		},
	}
	cmd.Flags().StringVar(&o.To, "to", "",
		"directory or s3://BUCKET/PREFIX (default: that of [backup] in weir.toml)")
	backupIdentityFlag(cmd, &o.Identity)
	cmd.Flags().IntVar(&o.Keep, "keep", 0,
		"delete all but this many encrypted backups (default: keep all)")
	cmd.Flags().BoolVar(&o.Repair, "repair", false,
		"read back the stored chunks of this backup, and replace damaged ones")
	cmd.AddCommand(backupListCommand(sh), backupVerifyCommand(sh))
	cmd.Flags().BoolVar(&o.Blocks, "blocks", false,
		"archive all blocks between backups, now and in later backups to this directory")
	cmd.Flags().StringVar(&o.Erased, "erased", "",
		"after an ERASE: keep the rows, or drop all earlier backups and blocks")
	return cmd
}

// backupTarget fills in the location of a new backup and, unless the user has chosen one, its
// identity.
func backupTarget(sh *shell, o *backup.Options, chosen bool) error {
	configured, err := configuredBackups(sh, o.To)
	if o.To = cmp.Or(o.To, configured.To); err != nil || chosen || configured.Identity == "" {
		return err
	}
	if heights, _ := backup.Heights(o.To); o.Blocks || len(heights) > 0 {
		return usagef("weir.toml has an identity for backups, but archives and directories of plain " +
			"backups cannot be encrypted: use a new directory, or add --identity '' to write plain text")
	}
	o.Identity = configured.Identity
	return nil
}

func runBackup(ctx context.Context, sh *shell, home string, o backup.Options) error {
	c, err := config.Load(home)
	if err != nil {
		return err
	}
	parts, blocks := &bar{out: sh.err, unit: "bytes"}, &bar{out: sh.err, unit: "blocks"}
	finishParts := sync.OnceFunc(parts.finish)
	o.Home, o.Window, o.Progress = home, c.Ledger.HistoryBlocks, parts.setOf
	o.BlockProgress = func(done, total uint64) {
		finishParts()
		blocks.set(done, total)
	}
	res, err := backup.Take(ctx, o)
	finishParts()
	blocks.finish()
	if err != nil {
		return err
	}
	if res.Archive != nil {
		warnOfErasures(sh.err, res.Archive.Erasures)
	}
	return sh.print(res, func() {
		if a := res.Archive; a != nil {
			if a.Dropped {
				fmt.Fprintf(sh.out, "deleted the history before height %d, which had erased rows\n", a.From)
			}
			fmt.Fprintf(sh.out, "archive of heights %d to %d: %d blocks added\n", a.From, a.To, a.Added)
		}
		if res.Deleted > 0 {
			fmt.Fprintf(sh.out, "older backups deleted: %d\n", res.Deleted)
		}
		if o.Repair {
			fmt.Fprintf(sh.out, "damaged chunks replaced: %d\n", res.Repaired)
		}
		if res.Height == 0 {
			fmt.Fprintf(sh.out, "no checkpoint yet: all blocks written, %d bytes\n", res.Blocks)
			return
		}
		fmt.Fprintf(sh.out, "height %d: %d of %d parts written, %d of %d bytes; blocks since: %d bytes\n",
			res.Height, res.PartsWritten, res.Parts, res.BytesWritten, res.Bytes, res.Blocks)
	})
}

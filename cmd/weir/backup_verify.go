package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"github.com/spf13/cobra"

	"weir/node/backup"
)

func backupVerifyCommand(sh *shell) *cobra.Command {
	var s backup.Source
	cmd := &cobra.Command{
		Use:   "verify [LOCATION]",
		Short: "Verify a backup by restoring it",
		Long: "Restores a backup into the temporary directory (TMPDIR), executes its blocks, compares\n" +
			"the app hashes, and removes the copy. It needs no node, and changes no backup. The default\n" +
			"is the location under [backup] in weir.toml.\n" + s3Help,
		Example: "  weir backup verify s3://backups/alpha --identity backup.key",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := locateBackups(sh, &s, args); err != nil {
				return err
			}
			scratch, err := os.MkdirTemp("", "weir-verify")
			if err != nil {
				return err
			}
			err = withBackup(cmd.Context(), sh, s, scratch, func(f *backup.Fetched) error {
				return verifyBackup(cmd.Context(), sh, f, filepath.Join(scratch, "home"))
			})
			return errors.Join(err, os.RemoveAll(scratch))
		},
	}
	backupSourceFlags(cmd, &s)
	return cmd
}

func verifyBackup(ctx context.Context, sh *shell, f *backup.Fetched, scratch string) error {
	parts, blocks := &bar{out: sh.err, unit: "bytes"}, &bar{out: sh.err, unit: "blocks"}
	finishParts := sync.OnceFunc(parts.finish)
	res, err := backup.Verify(ctx, backup.VerifyOptions{
		Backup: f, Scratch: scratch, Progress: parts.setOf,
		BlockProgress: func(done, total uint64) {
			finishParts()
			blocks.set(done, total)
		},
	})
	finishParts()
	if blocks.finish(); err != nil {
		return err
	}
	return sh.print(res, func() {
		fmt.Fprintf(sh.out, "verified: restored height %d (%d bytes) and executed up to block %d\n",
			res.Height, res.Bytes, res.LastBlock)
	})
}

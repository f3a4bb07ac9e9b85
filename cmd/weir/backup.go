package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"weir/internal/term"
	"weir/node/backup"
	"weir/node/config"
)

func (sh *shell) backupCommand() *cobra.Command {
	var to string
	cmd := &cobra.Command{
		Use:   "backup",
		Short: "Back up the last checkpoint of a node to a directory",
		Long: "Writes the last checkpoint of the node in --home, and the blocks after it, to a\n" +
			"directory. Backups are incremental: earlier ones are kept, and only changed data is\n" +
			"written.\n" + runningNodeHelp,
		Example: "  weir backup --home /srv/weir --to /backups/weir",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if to == "" {
				return usagef("--to is required: the backup directory")
			}
			home, err := sh.homeDir()
			if err != nil {
				return err
			}
			return sh.beside(cmd.Context(), home, func(home string) error {
				return sh.backup(cmd.Context(), home, to)
			})
		},
	}
	cmd.Flags().StringVar(&to, "to", "", "backup directory, created if it does not exist")
	return cmd
}

func (sh *shell) backup(ctx context.Context, home, to string) error {
	c, err := config.Load(home)
	if err != nil {
		return err
	}
	bar := sh.byteBar()
	res, err := backup.Take(ctx, backup.Options{
		Home: home, To: to, Window: c.Ledger.HistoryBlocks, Progress: bar.done,
	})
	bar.finish()
	if err != nil {
		return err
	}
	return sh.print(res, func() {
		if res.Height == 0 {
			fmt.Fprintf(sh.out, "no checkpoint yet: all blocks written, %d bytes\n", res.Blocks)
			return
		}
		fmt.Fprintf(sh.out, "height %d: %d of %d parts written, %d of %d bytes; blocks since: %d bytes\n",
			res.Height, res.PartsWritten, res.Parts, res.BytesWritten, res.Bytes, res.Blocks)
	})
}

// byteBar is a bar whose length is known when the first bytes are done.
type byteBar struct {
	sh   *shell
	bar  *term.Progress
	have uint64
}

func (sh *shell) byteBar() *byteBar { return &byteBar{sh: sh} }

func (b *byteBar) done(total, done uint64) {
	if b.bar == nil {
		b.bar = term.NewProgress(b.sh.err, "bytes", total)
	}
	b.bar.Add(done - b.have)
	b.have = done
}

func (b *byteBar) finish() {
	if b.bar != nil {
		b.bar.Finish()
	}
}

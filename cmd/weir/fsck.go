package main

import (
	"context"
	"errors"
	"io"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/node/maintenance"
)

func fsckCommand(sh *shell) *cobra.Command {
	problems := 20
	cmd := &cobra.Command{
		Use:   "fsck",
		Short: "Check the integrity of all of a node's data",
		Long: "Reads every byte of the ledger in --home and compares it with its hashes, compares\n" +
			"indexes with their relations, and reads all stored blocks. It writes nothing. Exit\n" +
			"status 0 means that nothing is damaged.\n" + runningNodeHelp,
		Example: "  weir fsck --home /srv/weir\n  weir fsck --home /srv/weir --output json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			dir, err := sh.homeDir()
			if err != nil {
				return err
			}
			if problems < 1 {
				return usagef("--problems must be at least 1")
			}
			return beside(cmd.Context(), sh.err, dir, func(copied string) error {
				return runFsck(cmd.Context(), sh, copied, dir, problems)
			})
		},
	}
	cmd.Flags().IntVar(&problems, "problems", problems, "maximum number of problems to print")
	return cmd
}

func runFsck(ctx context.Context, sh *shell, dir, named string, problems int) error {
	bar := &bar{out: sh.err, unit: "entries"}
	r, err := maintenance.Fsck(ctx, dir, named, problems, bar.set)
	bar.finish()
	if err != nil {
		return err
	}
	if err := sh.print(r, func() { r.Print(sh.out) }); err != nil {
		return err
	}
	if r.Problems > 0 || len(r.Damage) > 0 {
		return cli.Silent(errors.New("the home is damaged"))
	}
	return nil
}

// bar is a progress bar whose length is known once the work has begun.
type bar struct {
	out  io.Writer
	unit string
	p    *term.Progress
	done uint64
}

func (b *bar) set(done, total uint64) {
	if b.p == nil {
		b.p = term.NewProgress(b.out, b.unit, total)
	}
	if done > b.done {
		b.p.Add(done - b.done)
		b.done = done
	}
}

// setOf is set for the callbacks that pass the total first.
func (b *bar) setOf(total, done uint64) { b.set(done, total) }

func (b *bar) finish() {
	if b.p != nil {
		b.p.Finish()
	}
}

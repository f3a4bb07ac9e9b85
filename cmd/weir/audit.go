package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/node/maintenance"
)

func auditCommand(sh *shell) *cobra.Command {
	var o maintenance.AuditOptions
	var archive archiveFlags
	var database databaseAuditFlags
	cmd := &cobra.Command{
		Use:   "audit",
		Short: "Re-execute a node's blocks and compare every app hash",
		Long: "Re-executes the blocks stored in --home, starting at the newest checkpoint at or below\n" +
			"--from-height, without changing anything. It compares the hashes of each block with the\n" +
			"next header, and each checkpoint with the recomputed state. Exit status 0 means that all of\n" +
			"them match. It also works on a home that was restored from a backup. Blocks that read\n" +
			"rows which were later erased cannot be re-executed: it lists them and continues from the\n" +
			"next checkpoint.\n" + runningNodeHelp + "\n\n" +
			"With --archive, it re-executes the ranges between the backups of weir backup --blocks,\n" +
			"and verifies the signatures of every block. --part divides the ranges between machines.\n\n" +
			"With --database, it replays a private database from the home of any node of the network,\n" +
			"and the database keys of one of its members. It says which members have signed the result.",
		Example: "  weir audit --home /srv/weir\n" +
			"  weir audit --home /srv/weir --from-height 1200 --to-height 5000\n" +
			"  weir audit --archive /backups/weir --trust genesis.json --part 3/100\n" +
			"  weir audit --database roaming_ab --keys-of /mnt/alpha -c \"TABLE clearing.bills\"",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			switch {
			case database.name == "" && (database.keys != "" || database.query != ""):
				return usagef("--keys-of and --command require --database")
			case database.name != "" && (archive.dir != "" || o.From != 0):
				return usagef("--database applies to a home, and replays it from its start")
			case archive.dir != "" && (o.From != 0 || o.To != 0):
				return usagef("--from-height and --to-height apply to a home: use --part with --archive")
			case archive.dir != "":
				return auditArchive(cmd.Context(), sh, archive)
			case archive.part != "" || archive.trust != "":
				return usagef("--part and --trust require --archive")
			}
			if o.From < 0 || o.To < 0 || o.To > 0 && o.To < o.From {
				return usagef("--from-height and --to-height must not be negative, and " +
					"--to-height must not be lower than --from-height")
			}
			dir, err := sh.homeDir()
			if err != nil {
				return err
			}
			return beside(cmd.Context(), sh.err, dir, func(frozen string) error {
				if database.name != "" {
					return auditDatabase(cmd.Context(), sh, frozen, cmp.Or(database.keys, dir), o, database)
				}
				return runAudit(cmd.Context(), sh, frozen, o)
			})
		},
	}
	cmd.Flags().Int64Var(&o.From, "from-height", 0, "first height (0: the oldest retained checkpoint)")
	cmd.Flags().Int64Var(&o.To, "to-height", 0, "last height (0: the last block)")
	archive.add(cmd)
	database.add(cmd)
	return cmd
}

func runAudit(ctx context.Context, sh *shell, dir string, o maintenance.AuditOptions) error {
	bar := &bar{out: sh.err, unit: "blocks"}
	o.Progress = bar.set
	r, err := maintenance.Audit(ctx, dir, o)
	bar.finish()
	if err != nil {
		return err
	}
	if err := sh.print(r, func() { printAudit(sh.out, r) }); err != nil {
		return err
	}
	if r.Fault != nil {
		return cli.Silent(errors.New("the blocks do not agree with the headers"))
	}
	return nil
}

func printAudit(out io.Writer, r *maintenance.AuditReport) {
	fmt.Fprintf(out, "executed %d blocks after height %d: %d transactions, %d bytes, %.1f s\n",
		r.Blocks, r.From, r.Txs, r.Bytes, r.Seconds)
	for _, gap := range r.Skipped {
		fmt.Fprintf(out, "could not recompute blocks %d to %d: %s\n", gap.From, gap.To,
			term.Printable(gap.Reason))
	}
	switch {
	case r.Fault == nil && len(r.Skipped) > 0:
		fmt.Fprintln(out, "all other hashes agree")
		return
	case r.Fault == nil:
		fmt.Fprintln(out, "all hashes agree")
		return
	}
	f := r.Fault
	fmt.Fprintf(out, "height %d: %s is %s, should be %s\n", f.Height, f.What, f.Got, f.Want)
	for _, d := range f.Differences {
		fmt.Fprintf(out, "%s, key %s: %s\n", term.Printable(d.Unit), d.Key, d.Note)
		for _, side := range []struct {
			name string
			text *string
		}{{"executed", d.A}, {"stored", d.B}} {
			text := "nothing"
			if side.text != nil {
				text = term.Printable(*side.text)
			}
			fmt.Fprintf(out, "  %s: %s\n", side.name, text)
		}
	}
}

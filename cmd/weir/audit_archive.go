package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/node/backup"
)

// archiveFlags are the flags of weir audit for an archive.
type archiveFlags struct{ dir, part, trust string }

func (f *archiveFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.dir, "archive", "",
		"audit this directory of weir backup --blocks instead of a home")
	cmd.Flags().StringVar(&f.part, "part", "", "audit only part I/N of the archive, such as 3/100")
	cmd.Flags().StringVar(&f.trust, "trust", "",
		"genesis.json that you trust (default: the one in the archive)")
}

func auditArchive(ctx context.Context, sh *shell, f archiveFlags) (err error) {
	bar := &bar{out: sh.err, unit: "blocks"}
	o := backup.AuditOptions{Archive: f.dir, Progress: bar.set}
	if f.part != "" {
		part, parts, _ := strings.Cut(f.part, "/")
		o.Part, _ = strconv.Atoi(part)
		if o.Parts, err = strconv.Atoi(parts); err != nil || o.Part < 1 || o.Part > o.Parts {
			return usagef("--part must be I/N with I from 1 to N, such as 3/100")
		}
	}
	if f.trust != "" {
		if o.Genesis, err = os.ReadFile(f.trust); err != nil {
			return fmt.Errorf("--trust takes the network's genesis.json: %w", err)
		}
	}
	r, err := backup.Audit(ctx, o)
	bar.finish()
	if err != nil {
		return err
	}
	if f.trust == "" {
		fmt.Fprintln(sh.err, "warning: this trusts the archive's own genesis file; use --trust")
	}
	warnOfErasures(sh.err, r.Erasures)
	if err := sh.print(r, func() { printArchiveAudit(sh.out, r) }); err != nil {
		return err
	}
	if slices.ContainsFunc(r.Ranges, func(r backup.AuditRange) bool { return r.Fault != nil }) {
		return cli.Silent(errors.New("the archive does not agree with the headers"))
	}
	return nil
}

func printArchiveAudit(out io.Writer, r *backup.AuditReport) {
	fmt.Fprintf(out, "the archive covers heights %d to %d; ranges in this part: %d of %d\n",
		r.From, r.To, len(r.Ranges), r.AllRanges)
	for _, one := range r.Ranges {
		if one.Fault != nil {
			fmt.Fprintf(out, "%d to %d: FAILED: %s\n", one.From, one.To,
				term.Printable(one.Fault.Error()))
			continue
		}
		fmt.Fprintf(out, "%d to %d: %d transactions, all hashes agree up to header %s\n",
			one.From, one.To, one.Txs, one.Header)
	}
}

func warnOfErasures(errOut io.Writer, list []backup.Erasure) {
	for _, e := range list {
		fmt.Fprintf(errOut, "warning: the archive has %v; weir backup --erased drop deletes them\n", e)
	}
}

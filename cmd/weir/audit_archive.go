package main

import (
	"context"
	"errors"
	"fmt"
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

func (sh *shell) auditArchive(ctx context.Context, f archiveFlags) (err error) {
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
	sh.warnOfErasures(r.Erasures)
	if err := sh.print(r, func() { sh.printArchiveAudit(r) }); err != nil {
		return err
	}
	if slices.ContainsFunc(r.Ranges, func(r backup.AuditRange) bool { return r.Fault != nil }) {
		return cli.Silent(errors.New("the archive does not agree with the headers"))
	}
	return nil
}

func (sh *shell) printArchiveAudit(r *backup.AuditReport) {
	fmt.Fprintf(sh.out, "the archive covers heights %d to %d; ranges in this part: %d of %d\n",
		r.From, r.To, len(r.Ranges), r.AllRanges)
	for _, one := range r.Ranges {
		if one.Fault != nil {
			fmt.Fprintf(sh.out, "%d to %d: FAILED: %s\n", one.From, one.To,
				term.Printable(one.Fault.Error()))
			continue
		}
		fmt.Fprintf(sh.out, "%d to %d: %d transactions, all hashes agree up to header %s\n",
			one.From, one.To, one.Txs, one.Header)
	}
}

func (sh *shell) warnOfErasures(list []backup.Erasure) {
	for _, e := range list {
		fmt.Fprintf(sh.err, "warning: the archive has %v; weir backup --erased drop deletes them\n", e)
	}
}

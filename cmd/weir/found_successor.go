package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"weir/internal/term"
	"weir/node/backup"
	"weir/node/recovery"
	"weir/node/setup"
)

// successorFlags are the flags of weir found --from.
type successorFlags struct {
	from    backup.Source
	trust   string
	replace bool
}

func (f *successorFlags) register(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.from.Location, "from", "",
		"found the successor of a network that has lost its quorum, from this backup")
	backupSourceFlags(cmd, &f.from)
	cmd.Flags().StringVar(&f.trust, "trust", "",
		"with --from: HEIGHT:HASH of the header at which the backup must end")
	cmd.Flags().BoolVar(&f.replace, "replace", false,
		"with --from: give up blocks of the home that the backup lacks, or another successor")
}

// foundSuccessor runs weir found --from. It installs nothing if home is empty.
func foundSuccessor(
	ctx context.Context, sh *shell, f *successorFlags, files []string, home string,
) error {
	if len(files) == 0 || filepath.Ext(files[0]) == ".toml" {
		return usagef("--from takes the files of the surviving organisations, and no network.toml: " +
			"a successor inherits its name, policy and parameters")
	}
	all, err := readOrganisations(files)
	if err != nil {
		return err
	}
	r, err := recoverFrom(ctx, sh, f, all, home)
	if err != nil {
		return err
	}
	res := newFoundResult(r.Network)
	res.Predecessor, res.Policy = r, "inherited"
	res.Warnings = append(res.Warnings, r.Network.Unresolved(ctx)...)
	if r.Unsigned {
		res.Warnings = append(res.Warnings, "the backup ends at a checkpoint, which no header signs: "+
			"rely on it only if it is your own, or if your own gives the same fingerprint")
	}
	if r.Own != nil {
		res.Home, res.Organisation = home, r.Own.Name
	}
	return sh.print(res, func() {
		fmt.Fprintf(sh.out, "predecessor  %s, fingerprint %s\nlast header  %s\n",
			term.Printable(r.ChainID), r.Fingerprint, r.LastHeader)
		for _, change := range r.Changes {
			fmt.Fprintf(sh.out, "change       %s\n", term.Printable(change))
		}
		if r.OldData != "" {
			fmt.Fprintf(sh.out, "old data     %s\n", term.Printable(r.OldData))
		}
		printFoundResult(sh.out, res)
	})
}

func recoverFrom(
	ctx context.Context, sh *shell, f *successorFlags, all []*setup.Organisation, home string,
) (r *recovery.Result, err error) {
	if err := locateBackups(sh, &f.from, nil); err != nil {
		return nil, err
	}
	scratch := home
	if home == "" {
		if scratch, err = os.MkdirTemp("", "weir-found"); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	}
	err = withBackup(ctx, sh, f.from, scratch, func(b *backup.Fetched) (err error) {
		bar := &bar{out: sh.err, unit: "bytes"}
		defer bar.finish()
		r, err = recovery.Found(ctx, recovery.Options{
			Backup: b, Organisations: all, Trust: f.trust, Home: home, Replace: f.replace,
			AllowErased: f.from.AllowErased, Progress: bar.setOf,
		})
		return err
	})
	return r, err
}

package main

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"weir/internal/term"
	"weir/node/recovery"
)

// successorFlags are the flags of weir found --from.
type successorFlags struct {
	from, trust string
	replace     bool
}

func (f *successorFlags) register(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.from, "from", "",
		"found the successor of a network that has lost its quorum, from this backup")
	cmd.Flags().StringVar(&f.trust, "trust", "",
		"with --from: HEIGHT:HASH of the header at which the backup must end")
	cmd.Flags().BoolVar(&f.replace, "replace", false,
		"with --from: give up blocks of the home that the backup lacks, or another successor")
}

// foundSuccessor runs weir found --from. It installs nothing if home is empty.
func (sh *shell) foundSuccessor(
	ctx context.Context, f *successorFlags, files []string, home string,
) error {
	if len(files) == 0 || filepath.Ext(files[0]) == ".toml" {
		return usagef("--from takes the files of the surviving organisations, and no network.toml: " +
			"a successor inherits its name, policy and parameters")
	}
	all, err := readOrganisations(files)
	if err != nil {
		return err
	}
	bar := sh.byteBar()
	r, err := recovery.Found(ctx, recovery.Options{
		Backup: f.from, Organisations: all, Trust: f.trust, Home: home, Replace: f.replace,
		Progress: bar.done,
	})
	bar.finish()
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
		sh.printFoundResult(res)
	})
}

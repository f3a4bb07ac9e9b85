package edge

import (
	"fmt"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/edge/spool"
	"weir/internal/term"
)

func (sh Shell) spoolCommand() *cobra.Command {
	var repair bool
	check := &cobra.Command{
		Use:   "check DIR",
		Short: "Check the spool of a source for damage",
		Long: "Reads all records in a source's spool, which must not be in use by a gateway. With\n" +
			"--mend, unreadable records are replaced by a gap, after which the gateway continues. The\n" +
			"damaged file is kept.",
		Example: "  weir edge spool check ~/.weir/spool/scale1\n" +
			"  weir edge spool check ~/.weir/spool/scale1 --mend",
		Args: cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			r, err := spool.Check(args[0], repair)
			if err != nil {
				return err
			}
			err = sh.Print(r, func() { sh.printReport(r, repair) })
			if err == nil && len(r.Damaged) > 0 && !repair {
				err = cli.Silent(spool.ErrDamaged)
			}
			return err
		},
	}
	check.Flags().BoolVar(&repair, "mend", false, "replace damaged records with a gap")
	return cli.Group(&cobra.Command{
		Use:     "spool",
		Short:   "Maintain the on-disk queue of uncommitted input",
		Example: "  weir edge spool check ~/.weir/spool/scale1",
	}, check)
}

func (sh Shell) printReport(r *spool.Report, repaired bool) {
	fmt.Fprintf(sh.Out, "%d records in %d files can be read\n", r.Records, r.Files)
	for _, d := range r.Damaged {
		fmt.Fprintf(sh.Out, "records %d to %d cannot be read: %s is damaged\n", d.First, d.Last,
			term.Printable(d.File))
	}
	switch {
	case len(r.Damaged) > 0 && repaired:
		fmt.Fprintln(sh.Out, "they were replaced by a gap: the gateway can run again")
	case len(r.Damaged) > 0:
		fmt.Fprintln(sh.Out, "if there is no backup of the files, --mend replaces the records with a gap")
	}
}

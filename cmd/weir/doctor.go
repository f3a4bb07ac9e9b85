package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/node/checklist"
	"weir/node/maintenance"
)

func doctorCommand(sh *shell) *cobra.Command {
	var mend, production bool
	cmd := &cobra.Command{
		Use:   "doctor",
		Short: "Check the configuration, keys and data of a node",
		Long: "Checks the configuration, keys, genesis file, disk and stores of --home. It changes\n" +
			"nothing, and the node may be running. In a network of several organisations it also\n" +
			"queries the other nodes. Exit status 0 means that all checks passed.\n" +
			"With --mend it first checks all data of a stopped node, and repairs the damage that can\n" +
			"be repaired without other nodes. Damaged files are moved to data/damaged.\n" +
			"With --production it also checks keys, logins, backups, monitoring and witnesses against\n" +
			"the production checklist of the manual.",
		Example: "  weir doctor --home /srv/weir\n  weir doctor --home /srv/weir --mend",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			dir, err := sh.homeDir()
			if err == nil && mend {
				err = maintenance.Repair(cmd.Context(), dir, sh.err)
			}
			if err != nil {
				return err
			}
			found := append(maintenance.Examine(dir), maintenance.ExamineNetwork(cmd.Context(), dir)...)
			if production {
				found = append(found, checklist.Examine(cmd.Context(), dir)...)
			}
			wrong := 0
			for _, f := range found {
				if !f.OK {
					wrong++
				}
			}
			err = sh.print(found, func() {
				for _, f := range found {
					state := "ok"
					if !f.OK {
						state = "WRONG"
					}
					fmt.Fprintf(sh.out, "%-5s  %-20s  %s\n", state, f.Name, term.Printable(f.Detail))
				}
			})
			if err == nil && wrong > 0 {
				err = cli.Silent(errors.New("at least one check failed"))
			}
			return err
		},
	}
	cmd.Flags().BoolVar(&mend, "mend", false, "repair the data of a stopped node first")
	cmd.Flags().BoolVar(&production, "production", false, "also check the production checklist")
	return cmd
}

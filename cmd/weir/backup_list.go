package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"weir/node/backup"
)

func backupListCommand(sh *shell) *cobra.Command {
	var s backup.Source
	cmd := &cobra.Command{
		Use:   "list [LOCATION]",
		Short: "List backups",
		Long: "Lists the backups at a location, oldest first. The default is the location under\n" +
			"[backup] in weir.toml.\n" + s3Help,
		Example: "  weir backup list s3://backups/alpha --identity backup.key",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := locateBackups(sh, &s, args); err != nil {
				return err
			}
			all, err := backup.List(cmd.Context(), s)
			if err != nil {
				return err
			}
			return sh.print(all, func() {
				const row = "%-20s  %12v  %12v%s\n"
				fmt.Fprintf(sh.out, row, "time", "checkpoint", "last block", "")
				for _, b := range all {
					note := ""
					if b.PredatesErasure {
						note = "  older than an ERASE"
					}
					fmt.Fprintf(sh.out, row, b.Time.Format(time.RFC3339), b.Height, b.LastBlock, note)
				}
			})
		},
	}
	backupIdentityFlag(cmd, &s.Identity)
	return cmd
}

package main

import (
	"github.com/spf13/cobra"

	"weir/light/sidecar"
)

// sidecarCommand returns weir sidecar, which only the Python package runs.
func sidecarCommand(sh *shell) *cobra.Command {
	return &cobra.Command{
		Use:     "sidecar",
		Short:   "Sign and verify for the Python package",
		Long:    "Answers the requests of the parent process on standard input, until that ends.",
		Example: "  weir sidecar",
		Hidden:  true,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return sidecar.Serve(cmd.Context(), sh.in, sh.out)
		},
	}
}

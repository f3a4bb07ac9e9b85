package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"weir/node/authn"
	"weir/node/setup"
)

func orgTrustCommand(sh *shell) *cobra.Command {
	return &cobra.Command{
		Use:   "trust FILE",
		Short: "Trust the node of an organisation that has joined",
		Long: "Adds the certificate in an organisation's file to those that --home trusts, so that\n" +
			"commands and the home's node can use that organisation's HTTP API. Founding\n" +
			"organisations already trust each other.",
		Example: "  weir org trust epsilon.org.json --home /srv/weir",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			o, err := setup.ReadOrganisation(args[0])
			if err != nil {
				return err
			}
			home, err := sh.homeDir()
			if err != nil {
				return err
			}
			if err := authn.Trust(home, []byte(o.Certificate)); err != nil {
				return err
			}
			return sh.print(map[string]string{"organisation": o.Name, "node": o.Node}, func() {
				fmt.Fprintf(sh.out, "%s trusts node %s of %s\n", home, o.Node, o.Name)
			})
		},
	}
}

package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"weir/internal/sqlquote"
	"weir/node/setup"
)

func voteAdmitCommand(sh *shell) *cobra.Command {
	return sh.adminCommand(&cobra.Command{
		Use:   "admit FILE",
		Short: "Propose to admit an organisation, given its public file",
		Long: "Proposes to admit the organisation that created FILE with weir org new. The proposal\n" +
			"contains its admin key, so confirm that key with the organisation first. Once admitted,\n" +
			"it registers its node and its validator with weir org register.",
		Example: "  weir vote admit epsilon.org.json",
		Args:    cobra.ExactArgs(1),
	}, func(ctx context.Context, v *orgAdmin, args []string) error {
		o, err := setup.ReadOrganisation(args[0])
		if err != nil {
			return err
		}
		return v.propose(ctx, fmt.Sprintf("CREATE ROLE %s ADMIN %s", sqlquote.Ident(o.Name),
			sqlquote.Literal(fmt.Sprintf("%x", o.Admin))))
	})
}

package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"weir/internal/sqlquote"
	"weir/node/setup"
)

// orgRegisterCommand returns weir org register.
func orgRegisterCommand(sh *shell) *cobra.Command {
	return sh.adminCommand(&cobra.Command{
		Use:   "register FILE",
		Short: "Register the node and keys of an admitted organisation",
		Long: "Registers the keys and the node listed in the file that weir org new created, signed\n" +
			"with the admin key. Run it after the network has admitted the organisation, with --node\n" +
			"set to another member's node. Members then accept connections from the new node.",
		Example: "  weir org register epsilon.org.json --home /srv/weir " +
			"--node https://alpha.example:9348",
		Args: cobra.ExactArgs(1),
	}, func(ctx context.Context, v *orgAdmin, args []string) error {
		o, err := setup.ReadOrganisation(args[0])
		if err != nil {
			return err
		}
		v.org = o.Name
		return v.register(ctx, o)
	})
}

// register adds the signing key and the node of a newly admitted organisation. Founding
// organisations have these from genesis.
func (v *orgAdmin) register(ctx context.Context, o *setup.Organisation) error {
	for _, s := range []string{
		fmt.Sprintf("CALL add_key(%s, '%x', '*')", sqlquote.Literal(o.Name), o.Role),
		fmt.Sprintf("CALL add_node(%s, '%x', %s)", sqlquote.Literal(o.Node), o.Gateway,
			sqlquote.Literal(o.Peer())),
	} {
		if _, err := v.run(ctx, s); err != nil {
			return err
		}
	}
	return v.sh.print(map[string]string{"organisation": o.Name, "node": o.Node}, func() {
		fmt.Fprintf(v.sh.out, "registered node %s of %s\n"+
			"next: weir join --home HOME --genesis genesis.json, then weir start\n", o.Node, o.Name)
	})
}

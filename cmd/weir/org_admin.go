package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/cmd/internal/sqlshell"
	"weir/internal/sqlquote"
	"weir/node/config"
	"weir/node/setup"
)

// orgAdmin runs statements on behalf of an organisation, signed with its admin key. The commands
// for members, votes and validators use it.
type orgAdmin struct {
	sh       *shell
	nodes    []string
	key, org string
	role     string // to sign for; "" means org
	client   *client.Client
}

// adminKey is the name of the admin key that weir org new generates. Local networks use the owner's
// key instead.
const adminKey = "admin"

// adminCommand completes a command that acts for an organisation.
func (sh *shell) adminCommand(
	cmd *cobra.Command, run func(context.Context, *orgAdmin, []string) error,
) *cobra.Command {
	v := &orgAdmin{sh: sh}
	sh.nodeFlag(cmd, &v.nodes)
	cmd.Flags().StringVar(&v.key, "key", "",
		"admin key: its name in the home, or its file (default: admin, else weir)")
	cmd.Flags().StringVar(&v.org, "org", "",
		"organisation to act for (default: the owner of the home's node)")
	if slices.Contains([]string{"yes", "no", "propose"}, cmd.Name()) {
		cmd.Flags().StringVar(&v.role, "role", "",
			"sub-role with may_approve to which --key belongs, instead of an admin key")
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		err := run(cmd.Context(), v, args)
		if v.client != nil {
			v.client.Close()
		}
		return err
	}
	return cmd
}

// connect creates the client on first use, so that a command reports its own mistakes first.
func (v *orgAdmin) connect() (err error) {
	if v.client == nil {
		v.client, err = v.sh.connect(v.nodes...)
	}
	return cli.Usage(err)
}

// organisation returns the organisation given by --org, or else the one that owns the home's node.
func (v *orgAdmin) organisation(ctx context.Context) (string, error) {
	if v.org != "" {
		return v.org, nil
	}
	home, err := v.sh.homeDir()
	if err != nil {
		return "", err
	}
	name := setup.NodeName(0) // the node of weir dev, if the home has no weir.toml
	if c, err := config.Load(home); err == nil {
		name = c.Name
	}
	res, err := v.client.Query(ctx, "SELECT org FROM weir_nodes WHERE node = "+sqlquote.Literal(name))
	if needsCredentials(err) {
		return "", cli.Usagef("the node does not tell who owns this home: name your organisation with " +
			"--org, or give --token")
	}
	if err != nil {
		return "", err
	}
	if len(res.Rows) == 0 {
		return "", cli.Usagef("no node of the network has the name of this home, %q: "+
			"name your organisation with --org", name)
	}
	v.org = *res.Rows[0][0]
	return v.org, nil
}

// loadKey loads the admin key.
func (v *orgAdmin) loadKey() (*client.Key, error) {
	if v.key == "" && !v.sh.hasKey(adminKey) {
		return v.sh.loadKey(setup.OwnerKey)
	}
	return v.sh.loadKey(cmp.Or(v.key, adminKey))
}

// run signs a statement on behalf of the organisation and executes it.
func (v *orgAdmin) run(ctx context.Context, statement string) (*api.Receipt, error) {
	if err := v.connect(); err != nil {
		return nil, err
	}
	org, err := v.organisation(ctx)
	if err != nil {
		return nil, err
	}
	key, err := v.loadKey()
	if err != nil {
		return nil, err
	}
	signer, err := v.client.NewSigner(ctx, key, cmp.Or(v.role, org))
	if err != nil {
		return nil, err
	}
	return signer.Exec(ctx, statement)
}

// queryStrings runs a query and returns its rows as strings, with "" for NULL.
func (v *orgAdmin) queryStrings(ctx context.Context, query string) ([][]string, error) {
	if err := v.connect(); err != nil {
		return nil, err
	}
	res, err := v.client.Query(ctx, query)
	if err != nil {
		return nil, err
	}
	return sqlshell.Texts(res.Rows), nil
}

// plural formats a count with the singular or plural noun.
func plural(n int64, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

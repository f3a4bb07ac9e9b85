package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/spf13/cobra"

	"weir/app/members"
	"weir/consensus"
	"weir/internal/sqlquote"
	"weir/node/config"
	"weir/node/home"
	"weir/node/setup"

	"weir/cmd/internal/cli"
)

func validatorCommand(sh *shell) *cobra.Command {
	return cli.Group(&cobra.Command{
		Use:   "validator",
		Short: "Add your node to the validator set, or remove it",
		Long: "The network's policy elects the validators at the end of each epoch. These commands\n" +
			"submit your organisation's request; weir members shows the result.",
		Example: "  weir validator ready --home /srv/weir\n  weir validator leave --home /srv/weir",
	}, validatorReadyCommand(sh), validatorLeaveCommand(sh), validatorSignerCommand(sh),
		validatorProveCommand(sh))
}

func validatorReadyCommand(sh *shell) *cobra.Command {
	return sh.adminCommand(&cobra.Command{
		Use:   "ready",
		Short: "Declare that the node of a home is ready to validate",
		Long: "Signs a readiness statement with the validator key of --home, and submits it with the\n" +
			"organisation's admin key. Run it when weir status shows that the node is synced. The\n" +
			"validator gets little voting power at first, and the rest once it has signed the blocks\n" +
			"of an epoch. This command also reinstates a validator that was silent for an epoch.",
		Example: "  weir validator ready --home /srv/weir",
		Args:    cobra.NoArgs,
	}, func(ctx context.Context, v *orgAdmin, _ []string) error {
		if err := v.connect(); err != nil {
			return err
		}
		return v.ready(ctx)
	})
}

// nodeHome returns the home of the node, which is either --home itself or the directory that weir
// dev creates in it.
func nodeHome(sh *shell) (dir string, g *home.Genesis, err error) {
	top, err := sh.homeDir()
	if err != nil {
		return "", nil, err
	}
	for _, dir = range []string{top, filepath.Join(top, "dev")} {
		if g, err = home.ReadGenesis(dir); !errors.Is(err, fs.ErrNotExist) {
			return dir, g, err
		}
	}
	return "", nil, fmt.Errorf("%s is not the home of a node: name it with --home", top)
}

func (v *orgAdmin) ready(ctx context.Context) error {
	dir, gen, err := nodeHome(v.sh)
	if err != nil {
		return err
	}
	org, err := v.organisation(ctx)
	if err != nil {
		return err
	}
	key, vote, err := setup.Proof(ctx, dir, gen.Domain, org)
	if err != nil {
		return err
	}
	c, err := config.Load(dir)
	if err != nil {
		return err
	}
	_, err = v.run(ctx, fmt.Sprintf("CALL ready('%x', %s, 0, '%x')", key,
		sqlquote.Literal(cmp.Or(c.Name, setup.NodeName(0))), vote))
	if err != nil {
		return err
	}
	address := members.AddressOf([32]byte(key))
	return v.sh.print(map[string]string{"validator": address, "state": members.Ready}, func() {
		fmt.Fprintf(v.sh.out, "validator %s of %s is ready: its voting power is decided at the end of "+
			"the epoch\n"+
			"next: weir members\n", address, org)
	})
}

func validatorLeaveCommand(sh *shell) *cobra.Command {
	return sh.adminCommand(&cobra.Command{
		Use:   "leave [VALIDATOR]",
		Short: "Remove a validator at the next election",
		Long: "Removes the validator of --home, or another of your organisation's validators given by\n" +
			"its address. Keep its node running until weir members no longer lists it. The key cannot\n" +
			"be used as a validator again.",
		Example: "  weir validator leave --home /srv/weir",
		Args:    cobra.MaximumNArgs(1),
	}, func(ctx context.Context, v *orgAdmin, args []string) error {
		if err := v.connect(); err != nil {
			return err
		}
		var address string
		if len(args) == 1 {
			address = args[0]
		} else {
			dir, _, err := nodeHome(sh)
			if err != nil {
				return err
			}
			key, err := consensus.ReadValidatorKey(dir)
			if err != nil {
				return err
			}
			address = members.AddressOf([32]byte(key.Public))
		}
		if _, err := v.run(ctx, "CALL leave("+sqlquote.Literal(address)+")"); err != nil {
			return err
		}
		return sh.print(map[string]string{"validator": address, "state": members.Leaving}, func() {
			fmt.Fprintf(sh.out, "validator %s leaves: keep its node running until weir members does not "+
				"list it\n", address)
		})
	})
}

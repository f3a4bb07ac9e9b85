package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/api"
	"weir/internal/cli"
)

// keyInfo is what may be told of a key.
type keyInfo struct {
	Name   string  `json:"name"`
	Public api.Hex `json:"public"`
}

func (sh *shell) keysCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "keys",
		Short:   "Manage signing keys and identities for sealed values",
		Example: "  weir keys add alice\n  weir keys list",
		Args:    cobra.NoArgs,
		RunE:    cli.NeedSubcommand,
	}
	cmd.AddCommand(
		sh.keysAddCommand(), sh.keysListCommand(), identityCommand(sh.out, sh.print),
	)
	return cmd
}

func (sh *shell) keysAddCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "add NAME",
		Short: "Generate an Ed25519 key and print its public key",
		Long: "Generates an Ed25519 key, stores it in keys/NAME.json in the home, readable only by\n" +
			"you, and prints the public key, which must then be added to a role in the network. The\n" +
			"file is the only copy, so keep it safe.",
		Example: "  weir keys add alice",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			home, err := sh.homeDir()
			if err != nil {
				return err
			}
			k, err := client.HomeKeys(home).Create(args[0])
			if err != nil {
				return err
			}
			return sh.print(keyInfo{k.Name, k.Public()}, func() {
				fmt.Fprintf(sh.out, "%s %s\n", k.Name, k.Public())
			})
		},
	}
}

func (sh *shell) keysListCommand() *cobra.Command {
	return &cobra.Command{
		Use:     "list",
		Short:   "List the keys in the home, with their public keys",
		Example: "  weir keys list --output json",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			home, err := sh.homeDir()
			if err != nil {
				return err
			}
			ks := client.HomeKeys(home)
			names, err := ks.List()
			if err != nil {
				return err
			}
			list := []keyInfo{}
			for _, name := range names {
				k, err := ks.Load(name)
				if err != nil {
					return err
				}
				list = append(list, keyInfo{k.Name, k.Public()})
			}
			return sh.print(list, func() {
				for _, k := range list {
					fmt.Fprintf(sh.out, "%s %s\n", k.Name, k.Public)
				}
			})
		},
	}
}

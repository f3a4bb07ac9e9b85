package main

import (
	"encoding/hex"
	"fmt"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/internal/term"
	"weir/node/authn"
)

func clientsCommand(sh *shell) *cobra.Command {
	return cli.Group(&cobra.Command{
		Use:   "clients",
		Short: "Manage client certificates for authentication",
		Long: "A client that presents a certificate with a registered public key needs no password or\n" +
			"token. Only the key is checked, not the certificate's name or issuer.",
		Example: "  weir clients add alice alice.pem\n  weir clients list",
	}, clientsAddCommand(sh), clientsListCommand(sh), clientsDropCommand(sh))
}

type clientInfo struct {
	Key  string `json:"key"`
	Role string `json:"role"`
}

func clientsAddCommand(sh *shell) *cobra.Command {
	return &cobra.Command{
		Use:   "add ROLE CERTIFICATE",
		Short: "Register a client certificate for a role",
		Long: "Stores the SHA-256 of the public key of a PEM certificate. A renewed certificate with\n" +
			"the same key remains valid.",
		Example: "  weir clients add alice alice.pem",
		Args:    cobra.ExactArgs(2),
		RunE: inHome(sh.accessHome, func(home string, args []string) error {
			c, err := authn.AddClient(home, args[0], args[1])
			if err != nil {
				return err
			}
			made := clientInfo{hex.EncodeToString(c.Key[:]), c.Role}
			return sh.print(made, func() {
				fmt.Fprintf(sh.out, "%s authenticates as %s\n", made.Key, term.Printable(made.Role))
			})
		}),
	}
}

func clientsListCommand(sh *shell) *cobra.Command {
	return &cobra.Command{
		Use:     "list",
		Short:   "List the registered client keys",
		Long:    "Lists the SHA-256 of each registered public key, with its role.",
		Example: "  weir clients list\n  weir clients list --output json",
		Args:    cobra.NoArgs,
		RunE: inHome(sh.accessHome, func(home string, _ []string) error {
			all, err := authn.Clients(home)
			if err != nil {
				return err
			}
			list, cells := []clientInfo{}, [][]string{}
			for _, c := range all {
				key := hex.EncodeToString(c.Key[:])
				list = append(list, clientInfo{key, c.Role})
				cells = append(cells, []string{key, term.Printable(c.Role)})
			}
			return sh.print(list, func() { term.Table(sh.out, []string{"key", "role"}, cells, nil) })
		}),
	}
}

func clientsDropCommand(sh *shell) *cobra.Command {
	return &cobra.Command{
		Use:   "drop KEY",
		Short: "Remove a registered client key",
		Long: "Removes a key, identified by at least the first 8 digits of its SHA-256 as shown by\n" +
			"weir clients list.",
		Example: "  weir clients drop 9c3e11f0",
		Args:    cobra.ExactArgs(1),
		RunE: inHome(sh.accessHome, func(home string, args []string) error {
			if err := authn.DropClient(home, args[0]); err != nil {
				return err
			}
			return sh.print(map[string]string{"dropped": args[0]}, func() {
				fmt.Fprintf(sh.out, "key %s dropped\n", args[0])
			})
		}),
	}
}

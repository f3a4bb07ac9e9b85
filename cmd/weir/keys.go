package main

import (
	"context"
	"encoding/hex"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"weir/client/keys"
	"weir/cmd/internal/cli"
)

func keysCommand(sh *shell) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "keys",
		Short:   "Manage signing keys and identities for sealed values",
		Example: "  weir keys add alice\n  weir keys list",
		Args:    cobra.NoArgs,
		RunE:    cli.NeedSubcommand,
	}
	cmd.AddCommand(
		keysAddCommand(sh), keysListCommand(sh), identityCommand(sh.out, sh.print),
		keysEncryptCommand(sh), keysDecryptCommand(sh), keysCheckCommand(sh), keysPublicCommand(sh),
	)
	return cmd
}

func keysAddCommand(sh *shell) *cobra.Command {
	var f addKeyFlags
	cmd := &cobra.Command{
		Use:   "add NAME",
		Short: "Generate an Ed25519 key and print its public key",
		Long: "Generates an Ed25519 key, stores it in keys/NAME.json in the home, readable only by\n" +
			"you, and prints the public key, which must then be added to a role in the network. The\n" +
			"file is the only copy, so keep it safe. With --pkcs11 or --signing-command, the file\n" +
			"refers to an existing key in a token or behind a signing command instead.",
		Example: "  weir keys add alice\n  weir keys add alice --encrypt\n" +
			"  weir keys add admin --pkcs11 /usr/lib/softhsm/libsofthsm2.so --token-label weir --id 01\n" +
			"  weir keys add meter --signing-command kms --id alias/meter",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			home, err := sh.homeDir()
			if err != nil {
				return err
			}
			ks := keys.HomeKeys(home)
			if err := f.add(cmd.Context(), ks, args[0]); err != nil {
				return err
			}
			info, err := ks.Describe(args[0])
			if err != nil {
				return err
			}
			return sh.print(info, func() { printKey(sh.out, info) })
		},
	}
	flags := cmd.Flags()
	flags.BoolVar(&f.encrypt, "encrypt", false, "encrypt the file with a passphrase")
	flags.StringVar(&f.module, "pkcs11", "", "path of the PKCS#11 module of a token that has the key")
	flags.StringVar(&f.token, "token-label", "", "label of that token")
	flags.StringVar(&f.command, "signing-command", "",
		"NAME of a program weir-signer-NAME that has the key")
	flags.StringVar(&f.id, "id", "", "id of the key for the command, or in the token (hexadecimal)")
	return cmd
}

// addKeyFlags say what kind of key weir keys add makes.
type addKeyFlags struct {
	encrypt                    bool
	module, token, command, id string
}

func (f *addKeyFlags) add(ctx context.Context, ks keys.Keys, name string) (err error) {
	token, command := f.module != "", f.command != ""
	switch {
	case token && command || f.encrypt && (token || command):
		return usagef("give only one of --encrypt, --pkcs11 and --signing-command")
	case token != (f.token != "") || (token || command) != (f.id != ""):
		return usagef("--pkcs11 goes with --token-label and --id, and --signing-command with --id")
	case ks.Has(name):
		return fmt.Errorf("key %s already exists", name)
	case command:
		_, err = ks.AddCommand(ctx, name, keys.Command{Name: f.command, ID: f.id})
	case token:
		t := keys.Token{Module: f.module, Label: f.token}
		if t.ID, err = hex.DecodeString(f.id); err != nil {
			return usagef("--id must be hexadecimal, such as 01, as pkcs11-tool --list-objects shows it")
		}
		_, err = ks.AddToken(ctx, name, t)
	case f.encrypt:
		passphrase, err := keys.ChoosePassphrase(keys.PassphraseVariable)
		if err != nil {
			return err
		}
		key, err := keys.GenerateKey(name)
		if err != nil {
			return err
		}
		return ks.SaveEncrypted(key, passphrase)
	default:
		_, err = ks.Create(name)
	}
	return err
}

// printKey prints a key's name and public key, and its protection if it has any.
func printKey(out io.Writer, k keys.Info) {
	if k.Protection == keys.Plain {
		fmt.Fprintln(out, k.Name, k.Public)
	} else {
		fmt.Fprintln(out, k.Name, k.Public, k.Protection)
	}
}

func keysListCommand(sh *shell) *cobra.Command {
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
			list, err := keys.HomeKeys(home).DescribeAll()
			if err != nil {
				return err
			}
			return sh.print(list, func() {
				for _, k := range list {
					printKey(sh.out, k)
				}
			})
		},
	}
}

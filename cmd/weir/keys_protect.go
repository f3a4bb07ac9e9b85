package main

import (
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"weir/client/keys"
	"weir/node/setup"
)

func keysEncryptCommand(sh *shell) *cobra.Command {
	return rewriteCommand(sh, keys.Encrypted, &cobra.Command{
		Use:   "encrypt [NAME]",
		Short: "Encrypt a key file with a passphrase, or change the passphrase",
		Long: "Encrypts a key of the home, or a key file. The passphrase is typed at the terminal,\n" +
			"or read from the file in WEIR_KEY_PASSPHRASE_FILE. If the key is encrypted already, that\n" +
			"is the old one, and WEIR_KEY_NEW_PASSPHRASE_FILE has the new one.",
		Example: "  weir keys encrypt admin\n  weir keys encrypt --validator --home /srv/weir",
	})
}

func keysDecryptCommand(sh *shell) *cobra.Command {
	return rewriteCommand(sh, keys.Plain, &cobra.Command{
		Use:     "decrypt [NAME]",
		Short:   "Remove the passphrase from a key file",
		Example: "  weir keys decrypt alice",
	})
}

// rewriteCommand completes a command that stores a key with another protection.
func rewriteCommand(sh *shell, to keys.Protection, cmd *cobra.Command) *cobra.Command {
	validator := cmd.Flags().Bool("validator", false, "the home's validator key, instead of NAME")
	cmd.Args = cobra.MaximumNArgs(1)
	cmd.RunE = func(_ *cobra.Command, args []string) (err error) {
		var info keys.Info
		switch {
		case *validator == (len(args) == 1):
			return usagef("give either the name of a key or --validator")
		case *validator:
			info, err = rewriteValidatorKey(sh, to)
		default:
			info, err = rewriteKey(sh, args[0], to)
		}
		if info.Protection = to; err != nil {
			return err
		}
		return sh.print(info, func() { printKey(sh.out, info) })
	}
	return cmd
}

func rewriteKey(sh *shell, name string, to keys.Protection) (info keys.Info, err error) {
	ks, name, err := sh.findKey(name)
	if err != nil {
		return info, err
	}
	if info, err = ks.Describe(name); err != nil {
		return info, err
	}
	if info.Protection != keys.Plain && info.Protection != keys.Encrypted {
		return info, fmt.Errorf("the file of key %s holds no private key, only a reference", name)
	}
	key, err := ks.Load(name)
	if err != nil {
		return info, err
	}
	if to == keys.Plain {
		return info, ks.Decrypt(key)
	}
	passphrase, err := newPassphrase(info.Protection)
	if err != nil {
		return info, err
	}
	return info, ks.Encrypt(key, passphrase)
}

func rewriteValidatorKey(sh *shell, to keys.Protection) (keys.Info, error) {
	dir, err := validatorHome(sh)
	if err != nil {
		return keys.Info{}, err
	}
	v, err := setup.DescribeValidatorKey(dir)
	if err != nil {
		return v.Info, err
	}
	key, err := setup.LoadValidatorKey(dir)
	switch {
	case err != nil:
		return v.Info, err
	case key.Private == nil:
		return v.Info, errors.New("the validator key is in a remote signer, not in this home")
	case to == keys.Plain:
		return v.Info, setup.StoreValidatorKey(dir, key)
	}
	passphrase, err := newPassphrase(v.Protection)
	if err != nil {
		return v.Info, err
	}
	return v.Info, setup.EncryptValidatorKey(dir, key, passphrase)
}

// newPassphrase returns the next passphrase of a key that has the given protection now.
func newPassphrase(now keys.Protection) (string, error) {
	if now == keys.Encrypted {
		return keys.ChoosePassphrase(keys.NewPassphraseVariable)
	}
	return keys.ChoosePassphrase(keys.PassphraseVariable)
}

func keysCheckCommand(sh *shell) *cobra.Command {
	return &cobra.Command{
		Use:   "check NAME",
		Short: "Make a test signature with a key",
		Long: "Signs a random message with a key of the home, or a key file, and verifies the\n" +
			"signature. After a token has refused a PIN, this command tries once more, and if that\n" +
			"succeeds, other commands use the key again.",
		Example: "  weir keys check gateway --home /srv/weir",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			ks, name, err := sh.findKey(args[0])
			if err != nil {
				return err
			}
			info, err := ks.Describe(name)
			if err == nil {
				err = ks.Check(cmd.Context(), name)
			}
			if err != nil {
				return err
			}
			return sh.print(info, func() { fmt.Fprintf(sh.out, "key %s signs\n", name) })
		},
	}
}

func keysPublicCommand(sh *shell) *cobra.Command {
	return &cobra.Command{
		Use:   "public KEY",
		Short: "Print the public key of a key or key file",
		Long: "KEY is a key of the home, a file of weir keys add, a priv_validator_key.json, or a\n" +
			"softsign key of tmkms.",
		Example: "  weir keys public alice\n  weir keys public identity.key",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			ks, name, err := sh.findKey(args[0])
			if err != nil {
				return err
			}
			info, err := ks.Describe(name)
			if _, missing := os.Stat(args[0]); err != nil && missing == nil {
				var key *keys.Key
				if key, err = setup.LoadSignerKey(args[0]); err == nil {
					info.Public = key.Public()
				}
			}
			if err != nil {
				return err
			}
			return sh.print(map[string]any{"public": info.Public}, func() {
				fmt.Fprintln(sh.out, info.Public)
			})
		},
	}
}

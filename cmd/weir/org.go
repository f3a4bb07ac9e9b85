package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"weir/client/keys"
	"weir/cmd/internal/cli"
	"weir/internal/tlspin"
	"weir/node/authn"
	"weir/node/setup"
)

// orgResult is the output of weir org new.
type orgResult struct {
	Home        string `json:"home"`
	File        string `json:"file"`
	AdminKey    string `json:"admin_key"` // path of the key file
	Peer        string `json:"peer"`
	Certificate string `json:"certificate_sha256"`
}

func orgCommand(sh *shell) *cobra.Command {
	return cli.Group(&cobra.Command{
		Use:     "org",
		Short:   "Set up an organisation to found or join a network",
		Example: "  weir org new --org alpha --address alpha.example:26656 --home /srv/weir",
	}, orgNewCommand(sh), orgRegisterCommand(sh), orgTrustCommand(sh), orgDatabaseKeyCommand(sh))
}

func orgNewCommand(sh *shell) *cobra.Command {
	var name, node, address, file string
	var keyFlags orgKeyFlags
	cmd := &cobra.Command{
		Use:   "new",
		Short: "Create an organisation's home, keys and public file",
		Long: "Creates --home with a node configuration and all keys of the organisation, and writes\n" +
			"the public information to NAME.org.json. That file contains no secrets: send it to the\n" +
			"organisations with which you are founding the network. weir found combines the files.",
		Example: "  weir org new --org alpha --address alpha.example:26656 --home /srv/weir",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if name == "" || address == "" {
				return cli.Usagef("--org and --address are required: the organisation's name, and the " +
					"HOST:PORT at which other nodes reach its node")
			}
			node = cmp.Or(node, name)
			file = cmp.Or(file, name+".org.json")
			home, err := sh.homeDir()
			if err != nil {
				return err
			}
			if err := keyFlags.resolve(); err != nil {
				return err
			}
			res, err := newOrganisation(cmd.Context(), &keyFlags.KeyOptions, home, name, node, address, file)
			if err != nil {
				return err
			}
			return sh.print(res, func() {
				fmt.Fprintf(sh.out, "made %s with all keys of %s\n"+
					"wrote %s: send it to the other organisations\n"+
					"certificate %s\n"+
					"The admin key votes and changes keys. The node runs without it: move\n"+
					"%s to offline storage.\n"+
					"next: weir found network.toml *.org.json --home %[1]s\n",
					home, name, file, res.Certificate, res.AdminKey)
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&name, "org", "", "name of the organisation")
	flags.StringVar(&address, "address", "", "HOST:PORT at which other nodes reach this one")
	flags.StringVar(&node, "node-name", "", "name of the node (default: the organisation's name)")
	flags.StringVarP(&file, "file", "o", "", "file to write (default: NAME.org.json)")
	keyFlags.add(cmd)
	cli.Heading(cmd, "Keys", "admin-key", "gateway-key", "role-key", "encrypt", "signer",
		"validator-key")
	return cmd
}

// orgKeyFlags are the flags of weir org new that protect its keys.
type orgKeyFlags struct {
	setup.KeyOptions
	validator string
	encrypt   bool
}

func (f *orgKeyFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.Admin, "admin-key", "", "key file to use as the admin key")
	flags.StringVar(&f.Role, "role-key", "", "key file to use for the organisation's role")
	flags.StringVar(&f.Gateway, "gateway-key", "", "key file to use as the gateway key")
	flags.StringVar(&f.validator, "validator-key", "", "public key in a remote signer")
	flags.StringVar(&f.Signer, "signer", "", signerUsage)
	flags.StringSliceVar(&f.TLSNames, "tls-name", nil, tlsNameUsage)
	flags.BoolVar(&f.encrypt, "encrypt", false, "encrypt the generated signing keys with a passphrase")
}

// resolve completes the options.
func (f *orgKeyFlags) resolve() (err error) {
	if (f.validator == "") != (f.Signer == "") {
		return usagef("--validator-key and --signer need each other")
	}
	if f.Validator, err = parseValidatorKey(f.validator); err == nil && f.encrypt {
		f.Passphrase, err = keys.ChoosePassphrase(keys.PassphraseVariable)
	}
	return err
}

// newOrganisation creates the home and writes the organisation's public file. It leaves nothing
// behind if it fails.
func newOrganisation(
	ctx context.Context, k *setup.KeyOptions, home, name, node, address, file string,
) (*orgResult, error) {
	if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s already exists: move it, or name another file with -o", file)
	}
	o, err := k.NewOrganisation(ctx, home, name, node, address)
	if err != nil {
		return nil, err
	}
	text, err := o.Text()
	if err == nil {
		err = os.WriteFile(file, text, 0o644)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("write %s: %w", file, err), os.RemoveAll(home))
	}
	certs, err := tlspin.Parse([]byte(o.Certificate))
	if err != nil {
		return nil, err
	}
	return &orgResult{
		Home: home, File: file, Peer: o.Peer(), Certificate: authn.Fingerprint(certs[0]),
		AdminKey: filepath.Join(home, "keys", setup.AdminKey+".json"),
	}, nil
}

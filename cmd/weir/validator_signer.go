package main

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"weir/app/tx"
	"weir/client/api"
	"weir/client/keys"
	"weir/consensus"
	"weir/node/setup"
)

// signerResult is the output of weir validator signer: what the signer's configuration needs.
type signerResult struct {
	setup.ValidatorKeyInfo
	ChainID string `json:"chain_id,omitempty"`
	NodeID  string `json:"node_id"`
}

func validatorSignerCommand(sh *shell) *cobra.Command {
	var o setup.SignerOptions
	var public string
	cmd := &cobra.Command{
		Use:   "signer",
		Short: "Sign blocks through a remote signer, such as tmkms",
		Long: "With --listen, configures --home to wait for a remote signer from its next start, and\n" +
			"moves its private validator key to the file --export-key. With or without it, prints what\n" +
			"the signer's configuration needs.",
		Example: "  weir validator signer --home /srv/weir --listen tcp://3f..a1@10.0.0.7:26659 " +
			"--export-key key.json\n  weir validator signer --home /srv/weir",
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if o.Listen == "" && public+o.Export+o.Org != "" {
				return usagef("--export-key, --validator-key and --org need --listen")
			}
			dir, err := validatorHome(sh)
			if err != nil {
				return err
			}
			if o.Public, err = parseValidatorKey(public); err == nil && o.Listen != "" {
				err = setup.UseSigner(cmd.Context(), dir, o)
			}
			if err != nil {
				return err
			}
			return printSigner(sh, dir, o.Export)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&o.Listen, "listen", "", signerUsage)
	flags.StringVar(&o.Export, "export-key", "", "new file to which the home's private key is moved")
	flags.StringVar(&public, "validator-key", "", "public key in the signer (default: the home's)")
	flags.StringVar(&o.Org, "org", "", "the node's organisation, unless it is a founder")
	return cmd
}

const signerUsage = "where to wait for the signer: tcp://SIGNER@HOST:PORT or unix://PATH"

// validatorHome is nodeHome, but also accepts a home whose network does not exist yet.
func validatorHome(sh *shell) (string, error) {
	dir, err := sh.homeDir()
	if err == nil && !consensus.Prepared(dir) {
		dir, _, err = nodeHome(sh)
	}
	return dir, err
}

// parseValidatorKey parses --validator-key, which may be empty.
func parseValidatorKey(text string) ([]byte, error) {
	if text == "" {
		return nil, nil
	}
	key, err := keys.ParsePublic([]byte(text))
	if err != nil {
		return nil, usagef("--validator-key: %v", err)
	}
	return key, nil
}

func printSigner(sh *shell, dir, exported string) (err error) {
	var res signerResult
	if res.ValidatorKeyInfo, err = setup.DescribeValidatorKey(dir); err != nil {
		return err
	}
	if res.NodeID, err = consensus.CheckNodeKey(dir); err != nil {
		return err
	}
	if _, g, err := nodeHome(sh); err == nil {
		res.ChainID = g.Domain.ChainID
	}
	return sh.print(res, func() {
		for _, l := range [][2]string{
			{"key", res.Public.String()},
			{"protection", string(res.Protection)},
			{"listens at", res.Signer},
			{"chain", res.ChainID},
			{"node id", res.NodeID},
		} {
			if l[1] != "" {
				fmt.Fprintf(sh.out, "%-11s %s\n", l[0], l[1])
			}
		}
		if exported != "" {
			fmt.Fprintf(sh.out, "%s is now the only copy of the key that the home had: move it off this "+
				"machine.\n", exported)
		}
		if !res.CanProve {
			fmt.Fprintf(sh.out, "weir validator ready will need %s: see weir validator prove --help\n",
				setup.ProofFile)
		}
	})
}

func validatorProveCommand(sh *shell) *cobra.Command {
	var genesis, org string
	cmd := &cobra.Command{
		Use:   "prove KEYFILE",
		Short: "Sign the proof of possession for a key in a remote signer",
		Long: "Prints the proof that weir validator ready needs if the home has no validator key. Run\n" +
			"it where the key is, and save the output as config/validator_proof in the node's home. It\n" +
			"is no secret and does not expire. KEYFILE is a softsign key of tmkms, a\n" +
			"priv_validator_key.json, or a file of weir keys add, which can refer to an HSM.",
		Example: "  weir validator prove validator.key --genesis genesis.json --org alpha",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if genesis == "" || org == "" {
				return usagef("--genesis and --org are required")
			}
			text, err := os.ReadFile(genesis)
			if err != nil {
				return err
			}
			var doc struct {
				ChainID string `json:"chain_id"`
			}
			if json.Unmarshal(text, &doc) != nil || doc.ChainID == "" {
				return fmt.Errorf("%s is not a genesis file", genesis)
			}
			key, err := setup.LoadSignerKey(args[0])
			if err != nil {
				return err
			}
			domain := tx.Domain{ChainID: doc.ChainID, GenesisHash: sha256.Sum256(text)}
			proof, err := setup.SignProof(cmd.Context(), key, domain, org)
			if err != nil {
				return err
			}
			return sh.print(map[string]api.Hex{"public": key.Public(), "proof": proof}, func() {
				fmt.Fprintf(sh.out, "%x\n", proof)
			})
		},
	}
	cmd.Flags().StringVar(&genesis, "genesis", "", "the network's genesis.json")
	cmd.Flags().StringVar(&org, "org", "", "organisation that has the key")
	return cmd
}

package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"weir/node/authn"
	"weir/node/config"
	"weir/protocol"
	"weir/testnet"
)

// initResult is what weir init prints.
type initResult struct {
	Home    string `json:"home"`
	ChainID string `json:"chain_id"`
	Genesis string `json:"genesis"`
}

func initCommand(sh *shell) *cobra.Command {
	var chainID, host string
	var unlessThere bool
	var protocolVersion uint32
	var basePort int
	var storage config.Storage
	cmd := &cobra.Command{
		Use:   "init",
		Short: "Create the home of a new network's first validator",
		Long: "Creates --home with a configuration, a validator key, a genesis file that lists only\n" +
			"this validator, and the key \"weir\" for the role weir, which has all privileges.\n" +
			"With --if-not-exists, an existing home of this network is left unchanged. With --tls the\n" +
			"node uses a self-generated certificate. An existing home also gets a certificate if it\n" +
			"has none, but its weir.toml is not changed.",
		Example: "  weir init --home /srv/weir --chain-id readings-1",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			home, err := sh.homeDir()
			if err != nil {
				return err
			}
			if err := checkProtocol(protocolVersion); err != nil {
				return err
			}
			if storage.Check() != nil {
				return usagef("--storage is %q, but must be pebble or goleveldb", storage.Backend)
			}
			if unlessThere {
				there, err := keepHome(sh, home, chainID)
				if there && err == nil && host != "" {
					err = certify(home, host)
				}
				if there || err != nil {
					return err
				}
			}
			net, err := testnet.SingleOf(testnet.Options{
				Dir: home, ChainID: chainID, Ports: portsFrom(basePort), Homes: sh.parts.homes,
				Protocol: cmp.Or(protocolVersion, protocol.Stable), Real: true,
			})
			if err != nil {
				return err
			}
			if err := configure(home, host, storage); err != nil {
				return err
			}
			warnOfDraft(sh.err, protocolVersion)
			res := initResult{home, chainID, net.Genesis()}
			return sh.print(res, func() {
				fmt.Fprintf(sh.out, "made %s for chain %s\nrun it with: weir start --home %[1]s\n"+
					"query it with: weir sql --home %[1]s\n", home, chainID)
			})
		},
	}
	cmd.Flags().StringVar(&chainID, "chain-id", "weir-local", "name of the new network")
	cmd.Flags().Uint32Var(&protocolVersion, "protocol", 0,
		"initial protocol version (0: the newest frozen version)")
	cmd.Flags().IntVar(&basePort, "base-port", 0,
		"first of the node's five ports (default: the standard ports)")
	cmd.Flags().BoolVar(&unlessThere, "if-not-exists", false, "leave an existing home unchanged")
	cmd.Flags().StringVar(&host, "tls", "",
		"generate a certificate for this host name and for localhost")
	cmd.Flags().StringVar(&storage.Backend, "storage", config.BackendPebble,
		"storage backend: pebble or goleveldb")
	return cmd
}

// portsFrom returns the ports that --base-port specifies.
func portsFrom(base int) testnet.Ports {
	if base == 0 {
		return testnet.DefaultPorts()
	}
	return testnet.PortsAt(base)
}

// certify gives a home a certificate of its own, if it has none.
func certify(home, host string, aliases ...string) error {
	c, err := config.Load(home)
	if err != nil || c.Encrypted() {
		return err
	}
	_, err = os.Stat(filepath.Join(home, authn.CertFile))
	if errors.Is(err, fs.ErrNotExist) {
		_, err = authn.MakeCertificate(home, host, aliases...)
	}
	return err
}

// configure sets the storage backend of a new home and, if host is not empty, enables TLS with a
// new certificate for it.
func configure(home, host string, storage config.Storage) error {
	if host == "" && storage == config.Default().Storage {
		return nil
	}
	c, err := config.Load(home)
	if err != nil {
		return err
	}
	c.Storage = storage
	if host != "" {
		if err := certify(home, host); err != nil {
			return err
		}
		c.TLS = &config.TLS{Cert: authn.CertFile, Key: authn.KeyFile}
	}
	return c.Write(home)
}

// keepHome reports whether home is that of the network's first validator already, and says so.
func keepHome(sh *shell, home, chainID string) (bool, error) {
	net, err := testnet.Open(home)
	if err != nil {
		return false, nil // what else may lie there, making the home finds out
	}
	if net.ChainID != chainID {
		return false, fmt.Errorf("%s is a home of chain %s, not %s", home, net.ChainID, chainID)
	}
	return true, sh.print(initResult{home, chainID, net.Genesis()}, func() {
		fmt.Fprintf(sh.out, "%s is a home of chain %s already\n", home, chainID)
	})
}

package main

import (
	"cmp"
	"errors"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/verify/comet"
	"weir/cmd/internal/cli"
	"weir/node/authn"
	"weir/node/config"
	"weir/node/setup"
	"weir/testnet"
)

// trustVariable is the environment variable that supplies the default for --tls-ca.
const trustVariable = "WEIR_TLS_CA"

// nodeFlag adds --node, --database, --tls-ca and --token to a command.
func (sh *shell) nodeFlag(cmd *cobra.Command, to *[]string) {
	cmd.Flags().StringSliceVar(to, "node", []string{defaultNode},
		"URL of a node; if repeated, the nodes are tried in turn")
	cmd.Flags().StringVar(&sh.trust, "tls-ca", "",
		"PEM file of the certificates to trust at https:// URLs (default: $"+trustVariable+
			", else those of the home)")
	cli.DatabaseFlag(cmd, "`name` of a private database")
	sh.tokens.add(cmd)
	cli.Heading(cmd, "Connection", "node", "database", "tls-ca", "token")
}

// networkCommands concern the network itself, and so does every command below them.
var networkCommands = []string{
	"weir members", "weir org", "weir report", "weir stake", "weir upgrade", "weir validator",
	"weir vote admit", "weir vote check", "weir vote remove", "weir vote upgrade", "weir witness",
}

func concernsNetwork(cmd *cobra.Command) bool {
	return cmd != nil &&
		(slices.Contains(networkCommands, cmd.CommandPath()) || concernsNetwork(cmd.Parent()))
}

// hideDatabaseFlags removes --database from the help of the commands that refuse it.
func hideDatabaseFlags(cmd *cobra.Command) {
	if flag := cmd.Flags().Lookup("database"); flag != nil {
		flag.Hidden = concernsNetwork(cmd)
	}
	for _, sub := range cmd.Commands() {
		hideDatabaseFlags(sub)
	}
}

// findDatabase applies --database to --node.
func (sh *shell) findDatabase(cmd *cobra.Command) (err error) {
	if err := sh.takePattern(cmd); err != nil {
		return err
	}
	if sh.chosenDatabase, err = cli.ChosenDatabase(cmd); err != nil {
		return err
	}
	if sh.database, err = cli.AddressDatabase(cmd); err != nil {
		return err
	}
	if trust := cmd.Flags().Lookup("trust"); trust != nil {
		if _, err := comet.ParseRoot(trust.Value.String()); err != nil { // so it is a file, if given
			sh.genesis = trust.Value.String()
		}
	}
	if sh.database == "" && sh.chosenDatabase != "" { // the command has no --node
		sh.database, err = client.PrivateName(sh.chosenDatabase)
	}
	if sh.database != "" && concernsNetwork(cmd) {
		return usagef("this command concerns the network, not %s: run it without --database, $%s "+
			"and /db/NAME", client.DescribeDatabase(sh.database), cli.DatabaseVariable)
	}
	return err
}

// staleFlag adds --allow-stale to a command that reads.
func (sh *shell) staleFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&sh.allowStale, "allow-stale", false,
		"accept stale rows: of a node that lags or has halted, and of links that are behind")
}

// connect returns a client for the given nodes. For https:// URLs it trusts the certificates that
// the user specifies, or else the members' certificates in the home, or else the system roots.
func (sh *shell) connect(nodes ...string) (*client.Client, error) {
	c, err := client.New(nodes...)
	if err != nil {
		return nil, err
	}
	home, err := sh.homeDir()
	if err == nil {
		err = errors.Join(sh.tokens.authorize(c, home), sh.requireMembers(c, nodes))
	}
	if err == nil && !sh.tokens.used {
		err = errors.Join(sh.authorizeOwner(c, filepath.Join(home, "dev")), sh.authorizeOwner(c, home))
	}
	if err != nil || !strings.HasPrefix(strings.Join(nodes, " "), "https://") &&
		!strings.Contains(strings.Join(nodes, " "), " https://") {
		return c, err
	}
	file := cmp.Or(sh.trust, os.Getenv(trustVariable))
	return c, authn.ConfigureClient(c, home, file)
}

// requireMembers gives the client of a private database its trust root: the genesis file that the
// user has named, or else the home's. The home's does not apply to a single node on this machine,
// which may be a light node or belong to another network.
func (sh *shell) requireMembers(c *client.Client, nodes []string) error {
	if c.Database() == "" {
		return nil
	}
	file := cmp.Or(sh.genesis, os.Getenv(cli.GenesisVariable))
	if u, _ := url.Parse(c.Node()); file == "" && (len(nodes) > 1 || !config.IsLocal(u.Host)) {
		dir, _ := sh.homeDir() // the caller has checked it
		file = filepath.Join(dir, "config", "genesis.json")
		if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) {
			return nil
		}
	}
	return cli.RequireMembers(c, file)
}

// authorizeOwner lets a client in at a home's own node. It reads as the organisation that owns the
// home if the command does so, and otherwise without a role.
func (sh *shell) authorizeOwner(c *client.Client, home string) error {
	conf, err := config.Load(home)
	if err != nil {
		return nil //nolint:nilerr // it is not the home of a node
	}
	owner := ""
	if sh.readsAsOwner {
		owner = setup.DefaultRole(home)
	}
	if owner == "" && conf.TrustsLocal() {
		return nil
	}
	token, err := authn.OperatorToken(home, owner)
	if err != nil {
		return nil //nolint:nilerr // without the node's keys, the client is anonymous
	}
	return c.Authorize(token, conf.URL())
}

// findRole sets the defaults of --role and --key to the organisation that owns the home. Commands
// that only read have no such flags, and read as that organisation.
func (sh *shell) findRole(cmd *cobra.Command) error {
	sh.readsAsOwner = slices.Contains([]string{"prove", "why", "subscribe", "export"}, cmd.Name())
	if cmd.Flags().Lookup("role") == nil || cmd.Flags().Lookup("key") == nil {
		return nil
	}
	home, err := sh.homeDir()
	if err != nil {
		return err
	}
	owner := setup.Owner(home)
	for _, name := range []string{"role", "key"} {
		f := cmd.Flags().Lookup(name)
		if owner != "" && !f.Changed && f.DefValue == setup.OwnerRole {
			if err := f.Value.Set(owner); err != nil {
				return err
			}
		}
	}
	return nil
}

// findNode sets the default of --node to the home's own node, if that uses TLS or is running.
func (sh *shell) findNode(cmd *cobra.Command) error {
	flag := cmd.Flags().Lookup("node")
	if flag == nil || flag.Changed || flag.DefValue != "["+defaultNode+"]" {
		return nil
	}
	home, err := sh.homeDir()
	if err != nil {
		return err
	}
	for _, dir := range []string{filepath.Join(home, "dev"), home} {
		if c, err := config.Load(dir); err == nil && c.Encrypted() {
			return flag.Value.Set(c.URL())
		}
		net, err := testnet.Open(dir)
		if err == nil && testnet.Taken(net.Nodes[0].Ports.HTTP) {
			return flag.Value.Set(net.Nodes[0].HTTP())
		}
	}
	return nil
}

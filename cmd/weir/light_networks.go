package main

import (
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"weir/client/lightclient"
	"weir/light"
	"weir/node"
)

// networksFlag is the repeated flag --network of weir light.
type networksFlag struct {
	cmd  *cobra.Command
	list []namedNetwork
	urls int
}

type namedNetwork struct {
	name, trust string
	nodes       []string
}

var networkSyntax = regexp.MustCompile(`^([A-Za-z_]\w{0,62})=(.+?),(https?://.+)$`)

func (f *networksFlag) register(cmd *cobra.Command) {
	f.cmd = cmd
	cmd.Flags().Var(f, "network",
		"NAME=TRUST,URL[,URL...]: a network to query as the schema NAME; can be repeated")
}

func (f *networksFlag) String() string { return "" }
func (f *networksFlag) Type() string   { return "stringArray" }

// Set also adds the URLs to --node, against which --token is checked.
func (f *networksFlag) Set(text string) error {
	m := networkSyntax.FindStringSubmatch(text)
	if m == nil {
		return errors.New("write it as north=genesis.json,http://HOST:9348, with a name of letters, " +
			"digits and underscores")
	}
	n := namedNetwork{strings.ToLower(m[1]), m[2], strings.Split(m[3], ",")}
	f.list, f.urls = append(f.list, n), f.urls+len(n.nodes)
	return f.cmd.Flags().Set("node", m[3])
}

// runLightNetworks runs a light node for the networks of --network.
func runLightNetworks(sh *shell, cmd *cobra.Command, f *lightFlags) error {
	if f.trust != "" || len(f.nodes) != f.networks.urls {
		return usagef("--network replaces --trust and --node: give every network with --network")
	}
	if sh.chosenDatabase != "" {
		return usagef("with --network, name a database in its URLs, as in http://HOST:9348/db/NAME")
	}
	if f.policy.Policy != nil {
		return usagef("--witness applies to one network, and cannot be combined with --network")
	}
	sealed, _, err := sealedColumns(f.open)
	if err != nil || len(sealed) > 0 || len(f.keep) > 0 || cmd.Flags().Changed("key") ||
		!f.rules.Empty() {
		return usagef("with --network, a light node cannot write, decrypt, keep replicas or demand rules")
	}
	o := light.Options{
		Origins: f.origins, MaxLag: f.lag, Version: node.Version,
		Log: slog.New(slog.NewTextHandler(sh.err, nil)),
	}
	roots := map[string]string{}
	for _, n := range f.networks.list {
		root, _, dir, err := sh.openTrustRoot(n.trust)
		if err != nil {
			return fmt.Errorf("network %s: %w", n.name, err)
		}
		log := o.Log.With("network", n.name)
		nodes, err := lightclient.Dial(n.nodes, sh.connect, dir, log)
		if err != nil {
			return fmt.Errorf("network %s: %w", n.name, err)
		}
		own := nodes.DatabaseDir(dir)
		if other := roots[own]; other != "" {
			return usagef("networks %s and %s have the same trust root", other, n.name)
		}
		roots[own] = n.name
		if f.witnesses >= len(nodes.All) {
			return usagef("--witnesses %d needs %d nodes, and network %s has %d", f.witnesses,
				f.witnesses+1, n.name, len(nodes.All))
		}
		o.Networks = append(o.Networks, light.Network{Name: n.name, Follow: lightclient.Options{
			Root: root, Nodes: nodes, Witnesses: f.witnesses, Dir: dir, Log: log,
			Again: func(root string) string {
				return "weir light --network " + n.name + "=" + root + "," + strings.Join(n.nodes, ",")
			},
		}})
	}
	return serveLight(sh, cmd, f, o)
}

package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/node/recovery"
	"weir/node/setup"
)

// This file and org.go and join.go implement the commands that found a network and join one. weir
// org new generates an organisation's keys, weir found computes the common genesis file, and weir
// join creates the home of an additional node. Package node/setup does the work.

// foundResult is the output of weir found.
type foundResult struct {
	ChainID       string       `json:"chain_id"`
	GenesisTime   time.Time    `json:"genesis_time"`
	Policy        string       `json:"policy"`
	Organisations []foundedOrg `json:"organisations"`
	Stoppers      int          `json:"stoppers"` // fewest organisations that can halt the network
	Warnings      []string     `json:"warnings"`
	Fingerprint   string       `json:"fingerprint"`
	Home          string       `json:"home,omitempty"` // where it was installed
	Organisation  string       `json:"organisation,omitempty"`

	Predecessor *recovery.Result `json:"predecessor,omitempty"`
}

type foundedOrg struct {
	Name string `json:"name"`
	Node string `json:"node"`
	Peer string `json:"peer"`
}

func foundCommand(sh *shell) *cobra.Command {
	var check, example bool
	var successor successorFlags
	cmd := &cobra.Command{
		Use:   "found network.toml FILE.org.json...",
		Short: "Found a network of several organisations from their files",
		Long: "Computes the genesis file of a network from network.toml and the files that its\n" +
			"organisations created with weir org new. The result is identical everywhere, regardless\n" +
			"of the order of the files. With --home it installs the genesis file and the peers in\n" +
			"your organisation's home; without it, or with --check, it only validates and prints.\n" +
			"Compare the fingerprint with all organisations by voice before anyone starts a node.\n" +
			"With --from, and without network.toml, the survivors of a network that has lost its\n" +
			"quorum for good found a successor, which continues the last state in a backup.",
		Example: "  weir found --example > network.toml\n" +
			"  weir found network.toml *.org.json --home /srv/weir\n" +
			"  weir found --from /mnt/backups/weir alpha.org.json beta.org.json --home /srv/weir",
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if example {
				_, err := fmt.Fprint(sh.out, setup.Example)
				return err
			}
			home := ""
			if cmd.Flags().Changed("home") && !check {
				var err error
				if home, err = sh.homeDir(); err != nil {
					return err
				}
			}
			if successor.from.Location != "" {
				return foundSuccessor(cmd.Context(), sh, &successor, args, home)
			}
			for _, name := range []string{"trust", "replace", "identity", "height", "allow-erased"} {
				if cmd.Flags().Changed(name) {
					return cli.Usagef("--%s needs --from", name)
				}
			}
			return runFound(cmd.Context(), sh, args, home)
		},
	}
	successor.register(cmd)
	cmd.Flags().BoolVar(&check, "check", false, "only validate and print; do not change the home")
	cmd.Flags().BoolVar(&example, "example", false, "print a network.toml with comments")
	return cmd
}

// runFound founds a network without a predecessor. It installs nothing if home is empty.
func runFound(ctx context.Context, sh *shell, files []string, home string) error {
	if len(files) < 2 {
		return cli.Usagef("network.toml and the files of all organisations are required; " +
			"--example prints a network.toml")
	}
	n, err := readNetwork(files[0], files[1:])
	if err != nil {
		return err
	}
	res := newFoundResult(n)
	res.Warnings = append(res.Warnings, n.Unresolved(ctx)...)
	if home != "" {
		own, err := n.Install(home)
		if err != nil {
			return err
		}
		res.Home, res.Organisation = home, own.Name
	}
	return sh.print(res, func() { printFoundResult(sh.out, res) })
}

// readNetwork reads network.toml and the files of all organisations, and computes the network.
func readNetwork(plan string, files []string) (*setup.Network, error) {
	p, err := setup.ReadPlan(plan)
	if err != nil {
		return nil, err
	}
	all, err := readOrganisations(files)
	if err != nil {
		return nil, err
	}
	return setup.NewNetwork(p, all)
}

func readOrganisations(files []string) (all []*setup.Organisation, err error) {
	for _, f := range files {
		o, err := setup.ReadOrganisation(f)
		if err != nil {
			return nil, err
		}
		all = append(all, o)
	}
	return all, nil
}

func newFoundResult(n *setup.Network) *foundResult {
	res := &foundResult{
		ChainID: n.ChainID, GenesisTime: n.Plan.GenesisTime, Policy: n.Plan.Policy,
		Stoppers: n.MinToHalt(), Warnings: slices.Concat([]string{}, n.Warnings()),
		Fingerprint: n.Fingerprint(),
	}
	for _, o := range n.Organisations {
		res.Organisations = append(res.Organisations, foundedOrg{o.Name, o.Node, o.Peer()})
	}
	return res
}

// printFoundResult prints the result as text.
func printFoundResult(out io.Writer, res *foundResult) {
	fmt.Fprintf(out, "chain        %s\nbegins       %s\npolicy       %s\n", res.ChainID,
		res.GenesisTime.Format(time.RFC3339), res.Policy)
	for _, o := range res.Organisations {
		fmt.Fprintf(out, "organisation %s, node %s\n", o.Name, o.Peer)
	}
	switch n := len(res.Organisations); {
	case res.Stoppers == 1:
		fmt.Fprintln(out, "can stop it  each organisation")
	default:
		fmt.Fprintf(out, "can stop it  %d of the %d organisations together\n", res.Stoppers, n)
	}
	for _, w := range res.Warnings {
		fmt.Fprintf(out, "warning      %s\n", w)
	}
	fmt.Fprintf(out, "fingerprint  %s\n", res.Fingerprint)
	if res.Home == "" {
		return
	}
	fmt.Fprintf(out, "installed in %s, the home of %s\n"+
		"Compare the fingerprint by voice with all organisations. If it is the same everywhere, run:\n"+
		"weir start --home %[1]s\n", res.Home, res.Organisation)
}

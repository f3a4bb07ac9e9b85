package main

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/api"
	"weir/internal/cli"
	"weir/node/config"
	"weir/node/setup"
)

// voter acts for an organisation with its admin key.
type voter struct {
	sh       *governShell
	nodes    []string
	key, org string
	client   *client.Client
}

// adminKey is the name of the key that weir org new makes for votes; local networks have one key
// for all.
const adminKey = "admin"

func (sh *governShell) voter(cmd *cobra.Command) *voter {
	v := &voter{sh: sh}
	sh.NodeFlag(cmd, &v.nodes)
	cmd.Flags().StringVar(&v.key, "key", "",
		"admin key: its name in the home, or its file (default: admin, else weir)")
	cmd.Flags().StringVar(&v.org, "org", "", "organisation to act for (default: that of the home)")
	return v
}

// connect opens the client.
func (v *voter) connect() error {
	c, err := v.sh.Connect(v.nodes...)
	if err != nil {
		return cli.Usage(err)
	}
	v.client = c
	return nil
}

// organisation is the one that is named, or that of the home's node.
func (v *voter) organisation(ctx context.Context) (string, error) {
	if v.org != "" {
		return v.org, nil
	}
	home, err := v.sh.HomeDir()
	if err != nil {
		return "", err
	}
	name := setup.NodeName(0) // of a network that weir dev keeps in the home
	if c, err := config.Load(home); err == nil {
		name = c.Name
	}
	res, err := v.client.Query(ctx, "SELECT org FROM weir_nodes WHERE node = "+quoted(name))
	if err != nil {
		return "", err
	}
	if len(res.Rows) == 0 {
		return "", cli.Usagef("no node of the network has the name of this home, %q: "+
			"name your organisation with --org", name)
	}
	v.org = *res.Rows[0][0]
	return v.org, nil
}

// run signs a statement for the organisation.
func (v *voter) run(ctx context.Context, statement string) (*api.Receipt, error) {
	org, err := v.organisation(ctx)
	if err != nil {
		return nil, err
	}
	names := []string{v.key}
	if v.key == "" {
		names = []string{adminKey, setup.OwnerKey}
	}
	var key *client.Key
	for _, n := range names {
		if strings.HasSuffix(n, ".json") { // kept away from the home
			key, err = client.KeysIn(filepath.Dir(n)).Load(strings.TrimSuffix(filepath.Base(n), ".json"))
		} else {
			key, err = v.sh.LoadKey(n)
		}
		if err == nil {
			break
		}
	}
	if err != nil {
		return nil, err
	}
	signer, err := v.client.NewSigner(ctx, key, org)
	if err != nil {
		return nil, err
	}
	return signer.Exec(ctx, statement)
}

// quoted writes a text as a constant of SQL.
func quoted(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }

// named writes a name as an identifier of SQL.
func named(s string) string { return `"` + strings.ReplaceAll(s, `"`, `""`) + `"` }

// table asks for rows and returns their texts, empty for NULL.
func (v *voter) table(ctx context.Context, query string) (out [][]string, err error) {
	res, err := v.client.Query(ctx, query)
	if err != nil {
		return nil, err
	}
	for _, r := range res.Rows {
		line := make([]string, len(r))
		for i, t := range r {
			if t != nil {
				line[i] = *t
			}
		}
		out = append(out, line)
	}
	return out, nil
}

// list joins names for people.
func list(names []string) string {
	if len(names) == 0 {
		return "nobody"
	}
	slices.Sort(names)
	return strings.Join(names, ", ")
}

// plural says n of a thing.
func plural(n int64, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

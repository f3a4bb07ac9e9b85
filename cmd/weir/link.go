package main

import (
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/networks"
	"weir/client/verdict"
	"weir/cmd/internal/cli"
	"weir/cmd/internal/sqlshell"
	"weir/internal/term"
	"weir/light/deep"
)

func linkCommand(sh *shell) *cobra.Command {
	return cli.Group(&cobra.Command{
		Use:     "link",
		Short:   "Prepare and inspect links between networks",
		Example: "  weir link trust --node https://north.example:9348\n  weir link status",
	}, sh.nodeCommand(&cobra.Command{
		Use:   "trust",
		Short: "Print the newest header of a network, for CREATE SERVER in another",
		Long: "Prints HEIGHT:HASH of the newest header that a node has. All that a link imports\n" +
			"rests on this header, so take it from your own node, or compare it with others.",
		Example: "  weir link trust --node https://north.example:9348",
		Args:    cobra.NoArgs,
	}, sh.linkTrust), sh.nodeCommand(&cobra.Command{
		Use:     "status",
		Short:   "Show what this network imports from others",
		Example: "  weir link status --output json",
		Args:    cobra.NoArgs,
	}, sh.linkStatus))
}

func (sh *shell) linkTrust(ctx context.Context, c *client.Client, _ []string) error {
	root, err := networks.NewestHeader(ctx, c)
	if err != nil {
		return err
	}
	trust := fmt.Sprintf("%d:%s", root.Height, root.Hash)
	return sh.print(map[string]string{"trust": trust}, func() { fmt.Fprintln(sh.out, trust) })
}

func (sh *shell) linkStatus(ctx context.Context, c *client.Client, _ []string) error {
	res, err := c.Query(ctx, `SELECT schema, name, server, state, "rows", source_height, watermark,
		coalesce(detail, relay_error) AS problem FROM weir_links ORDER BY 1, 2, 3`)
	if err != nil {
		return err
	}
	return sh.print(res, func() { sqlshell.PrintResult(sh.out, res) })
}

// deepFlags are the flags with which weir prove and weir why follow links.
type deepFlags struct {
	on   bool
	file string
}

func (f *deepFlags) add(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.on, "deep", false,
		"follow the selected rows of a view into the networks that their inputs were imported from")
	cmd.Flags().StringVar(&f.file, "links", "",
		"addresses and tokens of those networks (default: config/links.toml in the home)")
}

// proveDeep fetches a deep proof, and reports the sources that it leaves out.
func proveDeep(
	ctx context.Context, sh *shell, c *client.Client, q verdict.Question, f deepFlags,
) ([]byte, *verdict.Verdict, error) {
	home, err := sh.homeDir()
	if f.file == "" {
		f.file = networks.Path(home)
	} else {
		_, err = os.Stat(f.file)
	}
	if err != nil {
		return nil, nil, err
	}
	p := deep.Prover{Complete: q.Complete, Skipped: func(server string, reason error) {
		fmt.Fprintln(sh.err, term.Printable(fmt.Sprintf("note: %s: %v", server, reason)))
	}}
	if p.Networks, err = networks.Read(f.file); err != nil {
		return nil, nil, err
	}
	file, v, err := p.Prove(ctx, c, q.SQL)
	if q.Lineage = true; err == nil {
		err = checkAnswers(sh, v, q)
	}
	return file, v, err
}

// whyDeep prints a lineage with those of its imported rows, and writes its proof if file is set.
func whyDeep(
	ctx context.Context, sh *shell, c *client.Client, q verdict.Question, f deepFlags, file string,
) error {
	proof, v, err := proveDeep(ctx, sh, c, q, f)
	if err == nil && file != "" {
		err = os.WriteFile(file, proof, 0o644)
	}
	if err != nil {
		return err
	}
	v.Lineage.Checked = nil // only weir verify has a trust root
	return sh.print(map[string]any{"lineage": v.Lineage, "parts": v.Parts}, func() {
		printLineage(sh, v.Lineage)
		printParts(sh, v.Parts, "", false)
	})
}

// printParts writes what a deep proof shows of each source.
func printParts(sh *shell, parts []verdict.Part, path string, verified bool) {
	for _, p := range parts {
		fmt.Fprintf(sh.out, "\n%s\n", term.Printable(fmt.Sprintf(
			"%s, imported into %s up to its height %d:", path+p.Server, p.Relation, p.Height)))
		switch v := p.Verdict; {
		case v == nil:
			fmt.Fprintln(sh.out, "not followed: these rows rest on the validators of both networks")
			continue
		case v.Lineage == nil:
			sqlshell.PrintResult(sh.out, &v.Answer)
		case !verified:
			v.Lineage.Checked = nil
			fallthrough
		default:
			printLineage(sh, v.Lineage)
		}
		for _, s := range p.Verdict.Warnings {
			fmt.Fprintf(sh.out, "WARNING: %s\n", term.Printable(s))
		}
		for i, s := range p.Verdict.ReliedOn {
			if i > 0 && verified { // the first is the header, which the link proves
				fmt.Fprintf(sh.out, "relying on: %s\n", term.Printable(s))
			}
		}
		printParts(sh, p.Verdict.Parts, path+p.Server+"/", verified)
	}
}

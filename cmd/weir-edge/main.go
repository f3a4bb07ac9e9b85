package main

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/client/keys"
	"weir/cmd/internal/cli"
	"weir/cmd/weir/edge"
	"weir/edge/settings"
)

func main() {
	keys.Prompt = cli.AskSecret
	os.Exit(run(os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}

// program holds the state that all commands share.
type program struct {
	cli.Shell
	home      string
	trust     string // --tls-ca
	tokenFile string
}

func run(args []string, in io.Reader, out, errOut io.Writer) int {
	p := &program{Shell: cli.Shell{Out: out, Err: errOut}}
	return p.Run(cli.Context(), p.root(in), args)
}

func (p *program) root(in io.Reader) *cobra.Command {
	root := edge.Shell{
		In: in, Out: p.Out, Err: p.Err, Print: p.Print, HomeDir: p.homeDir, NodeFlag: p.nodeFlag,
		JSON: func() bool { return p.Output == cli.JSON }, Connect: p.connect, LoadKey: p.loadKey,
		Larger: "weir",
	}.Command()
	root.Use, root.Short = "weir-edge", "Ingest data from serial lines, ports and files"
	rename(root)
	root.CompletionOptions.DisableDefaultCmd = true
	root.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		if err := p.Begin(); err != nil {
			return err
		}
		_, err := cli.AddressDatabase(cmd)
		return err
	}
	flags := root.PersistentFlags()
	flags.StringVar(&p.Output, "output", cli.Text, "output format: text or json")
	flags.StringVar(&p.home, "home", "~/.weir", "directory of keys and spools")
	root.SetIn(in)
	return root
}

// rename replaces "weir edge" with "weir-edge" in the examples of a command tree.
func rename(cmd *cobra.Command) {
	cmd.Example = strings.ReplaceAll(cmd.Example, "weir edge", "weir-edge")
	for _, c := range cmd.Commands() {
		rename(c)
	}
}

func (p *program) nodeFlag(cmd *cobra.Command, to *[]string) {
	flags := cmd.Flags()
	flags.StringSliceVar(to, "node", []string{settings.DefaultNode},
		"URL of a node; if repeated, the nodes are tried in turn")
	cli.DatabaseFlag(cmd, "`name` of a private database")
	flags.StringVar(&p.trust, "tls-ca", "",
		"PEM file of the certificates to trust at https:// URLs (default: those of the system)")
	flags.StringVar(&p.tokenFile, "token-file", "", "file with a token from weir token create")
}

func (p *program) connect(nodes ...string) (*client.Client, error) {
	return edge.Connect(settings.Network{Nodes: nodes, TLSCA: p.trust, TokenFile: p.tokenFile})
}

func (p *program) homeDir() (string, error) {
	rest, ok := strings.CutPrefix(p.home, "~")
	if !ok {
		return filepath.Abs(p.home)
	}
	user, err := os.UserHomeDir()
	if err != nil {
		return "", errors.New("this user has no home directory: specify one with --home")
	}
	return filepath.Join(user, rest), nil
}

func (p *program) loadKey(name string) (*client.Key, error) {
	home, err := p.homeDir()
	if err != nil {
		return nil, err
	}
	if !client.HomeKeys(home).Has(name) && strings.HasSuffix(name, ".json") {
		return keys.LoadFile(name, "")
	}
	return client.HomeKeys(home).Load(name)
}

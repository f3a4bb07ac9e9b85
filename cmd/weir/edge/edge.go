package edge

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/cmd/internal/cli"
	"weir/edge/gateway"
	"weir/edge/settings"
	"weir/edge/sink"
	"weir/edge/source"
	"weir/internal/term"
)

// Shell holds the dependencies that the enclosing binary provides to the commands.
type Shell struct {
	In       io.Reader
	Out, Err io.Writer
	Print    func(v any, text func()) error
	JSON     func() bool // reports whether Print writes JSON
	HomeDir  func() (string, error)
	NodeFlag func(cmd *cobra.Command, to *[]string)
	// Connect returns a client for nodes named on the command line.
	Connect func(nodes ...string) (*client.Client, error)
	// LoadKey loads a key named on the command line.
	LoadKey func(name string) (*client.Key, error)
	// ExtraSources and Sinks hold the connectors that only some binaries include, keyed by address
	// scheme.
	ExtraSources map[string]source.Open
	Sinks        map[string]sink.Open
	Larger       string // name of the binary that supports more connectors, if any
}

// Command returns weir edge.
func (sh Shell) Command() *cobra.Command {
	return cli.Group(&cobra.Command{
		Use:   "edge",
		Short: "Ingest data from serial lines, ports, queues and files, and export changes",
		Long: "Runs a gateway, which signs incoming data, spools it to disk until it is committed,\n" +
			"and resumes after a crash or power failure. An edge.toml configures the sources; a\n" +
			"single source can also be given on the command line. docs/guides/edge.md describes the\n" +
			"source types and their delivery guarantees.",
		Example: "  weir edge run stdin: --to notes\n  weir edge run edge.toml\n  weir edge status",
	},
		sh.runCommand(), sh.checkCommand(), sh.tryCommand(), sh.statusCommand(), sh.enrolCommand(),
		sh.spoolCommand(), sh.compareCommand(), sh.cleanupCommand(),
	)
}

// sourceFlags holds the flags that configure a single-source gateway without a file.
type sourceFlags struct {
	nodes     []string
	role, key string
	source    settings.Source
}

func (sh Shell) addSourceFlags(cmd *cobra.Command, l *sourceFlags) {
	sh.NodeFlag(cmd, &l.nodes)
	flags := cmd.Flags()
	flags.StringVar(&l.key, "key", "weir", "name of the key in the home to sign with")
	flags.StringVar(&l.role, "role", settings.DefaultRole, "role to sign as")
	flags.StringSliceVar(&l.source.To, "to", nil, "relation that receives the rows; can be repeated")
	flags.StringVar(&l.source.Name, "name", "",
		"name of the source and of its producer (default: its type)")
	flags.StringVar(&l.source.Frame, "frame", "",
		"how input is split into records and fields, such as line, fixed=24, json or csv (default: line)")
	flags.StringVar(&l.source.Match, "match", "", "regular expression whose named groups are columns")
	flags.StringVar(&l.source.Time, "time", "",
		"column with the event time, or received for the time of arrival")
	flags.BoolVar(&l.source.Create, "create", false,
		"for a database source: create missing tables in the network")
	flags.StringVar(&l.source.OnConflict, "on-conflict", "",
		"action for a duplicate key: refuse the record, or replace the existing row "+
			"(default: replace only for change events and Kafka messages with a key)")
	flags.StringVar(&l.source.Bad, "bad", "",
		"action for a bad record: refuse it and stop, or set it aside as a dead letter "+
			"(default: aside only for the lines of devices)")
	flags.StringVar(&l.source.Connector, "connector", "",
		"file with the settings of Debezium or of Apicurio's serializer, or checked to vouch for them")
	flags.StringVar(&l.source.Gaps, "gaps", "", "relation that receives a row for each gap")
	cli.Heading(cmd, "A single source", "to", "name", "frame", "match", "time", "create", "key",
		"role")
	cli.Heading(cmd, "Conflicts and losses", "on-conflict", "bad", "connector", "gaps")
}

// loadSettings reads a configuration file, or builds the settings from an address and flags.
func (sh Shell) loadSettings(
	fileOrAddress string, l *sourceFlags,
) (s *settings.Settings, file bool, err error) {
	at, err := settings.Parse(fileOrAddress)
	if _, found := os.Stat(fileOrAddress); found == nil || err != nil ||
		filepath.Ext(fileOrAddress) == ".toml" {
		s, err := settings.Read(fileOrAddress)
		return s, true, err
	}
	in := l.source
	in.From, in.Key = fileOrAddress, l.key
	in.Name = cmp.Or(in.Name, at.Kind)
	s, err = settings.SingleSource(settings.Network{Nodes: l.nodes, Role: l.role}, in)
	return s, false, err
}

// requireDatabase checks that a configuration file addresses only the database that the user has
// named. The file decides, because its spools belong to its targets.
func requireDatabase(cmd *cobra.Command, s *settings.Settings) error {
	name, err := cli.ChosenDatabase(cmd)
	if name == "" || err != nil {
		return err
	}
	want, _ := client.PrivateName(name) // ChosenDatabase has checked it
	for _, got := range s.Databases() {
		if got != want {
			return fmt.Errorf("the file addresses %s, not %s: end its nodes in /db/NAME, and omit "+
				"--database and $%s", client.DescribeDatabase(got), client.DescribeDatabase(want),
				cli.DatabaseVariable)
		}
	}
	return nil
}

// gateway creates a gateway from a file name or an address.
func (sh Shell) gateway(
	cmd *cobra.Command, fileOrAddress string, l *sourceFlags,
) (*gateway.Gateway, error) {
	s, file, err := sh.loadSettings(fileOrAddress, l)
	if err == nil && file {
		err = requireDatabase(cmd, s)
	}
	if err != nil {
		return nil, cli.Usage(err)
	}
	home, err := sh.HomeDir()
	if err != nil {
		return nil, err
	}
	g, err := gateway.New(gateway.Config{
		Settings: s, Home: home, Sources: sh.sources(), Sinks: sh.Sinks, FullBinary: sh.Larger,
		Retry: file, Log: sh.log, LoadKey: sh.LoadKey,
		Connect: func(n settings.Network) (*client.Client, error) { return sh.connect(n, file) },
	})
	if err != nil {
		return nil, cli.Usage(err)
	}
	return g, nil
}

// connect returns a client for a network. A configuration file may specify its own certificates,
// token and trust root.
func (sh Shell) connect(n settings.Network, file bool) (*client.Client, error) {
	if file && (n.TLSCA != "" || n.TokenFile != "") {
		return Connect(n)
	}
	c, err := sh.Connect(n.Nodes...)
	if err != nil {
		return nil, err
	}
	return c, cli.RequireMembers(c, n.Trust)
}

// Connect returns a client for a network as configured by n.
func Connect(n settings.Network) (*client.Client, error) {
	c, err := client.New(n.Nodes...)
	if err == nil {
		err = cli.RequireMembers(c, cmp.Or(n.Trust, os.Getenv(cli.GenesisVariable)))
	}
	if err == nil && n.TLSCA != "" {
		err = c.Trust(n.TLSCA)
	}
	if err == nil && n.TokenFile != "" {
		var token []byte
		if token, err = os.ReadFile(n.TokenFile); err == nil {
			err = c.Authorize(string(token))
		}
	}
	return c, err
}

// log prints a one-line message for the operator.
func (sh Shell) log(format string, args ...any) {
	fmt.Fprintf(sh.Err, "weir edge: %s\n", term.Printable(fmt.Sprintf(format, args...)))
}

// withGateway returns the action of a command whose argument is a file or an address.
func (sh Shell) withGateway(
	l *sourceFlags, run func(context.Context, *gateway.Gateway) error,
) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		g, err := sh.gateway(cmd, args[0], l)
		if err != nil {
			return err
		}
		return run(cmd.Context(), g)
	}
}

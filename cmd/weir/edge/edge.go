package edge

import (
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"weir/client"
	"weir/edge/gateway"
	"weir/edge/settings"
	"weir/edge/sink"
	"weir/edge/source"
	"weir/internal/cli"
	"weir/internal/term"
)

// Shell is what the commands need of the program.
type Shell struct {
	In       io.Reader
	Out, Err io.Writer
	Print    func(v any, text func()) error
	JSON     func() bool // whether Print writes JSON
	HomeDir  func() (string, error)
	NodeFlag func(cmd *cobra.Command, to *[]string)
	// Connect returns a client of a network that the command line names.
	Connect func(nodes ...string) (*client.Client, error)
	// LoadKey finds a key that the command line names.
	LoadKey func(name string) (*client.Key, error)
	// Queues and Sinks are kinds that not every program has, by what their addresses begin with.
	Queues map[string]source.Open
	Sinks  map[string]sink.Open
	Larger string // the program that has more kinds than this one
}

// Command is weir edge.
func (sh Shell) Command() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "edge",
		Short: "Bring in what comes from lines, ports, queues and files, and changes out",
		Long: "Runs a gateway: it signs what comes in, keeps it on disk until the network has it,\n" +
			"and goes on where it was after a power cut. An edge.toml says what comes from where; one\n" +
			"source also fits the command line. docs/guides/edge.md has the kinds of sources and\n" +
			"what each can promise.",
		Example: "  weir edge run stdin: --to notes\n  weir edge run edge.toml\n  weir edge status",
		Args:    cobra.NoArgs,
		RunE:    cli.NeedSubcommand,
	}
	cmd.AddCommand(
		sh.runCommand(), sh.checkCommand(), sh.tryCommand(), sh.statusCommand(), sh.enrolCommand(),
		sh.spoolCommand(),
	)
	return cmd
}

// line are the flags of a gateway with one source.
type line struct {
	nodes     []string
	role, key string
	source    settings.Source
}

func (sh Shell) lineFlags(cmd *cobra.Command, l *line) {
	sh.NodeFlag(cmd, &l.nodes)
	flags := cmd.Flags()
	flags.StringVar(&l.key, "key", "weir", "name of the key in the home to sign with")
	flags.StringVar(&l.role, "role", settings.DefaultRole, "role to sign as")
	flags.StringSliceVar(&l.source.To, "to", nil, "relation that gets the rows; may be repeated")
	flags.StringVar(&l.source.Name, "name", "", "name of the source and of its producer "+
		"(default: its kind)")
	flags.StringVar(&l.source.Frame, "frame", "", "where a record ends and what its fields are, "+
		"such as line, fixed=24, json or csv (default: line)")
	flags.StringVar(&l.source.Match, "match", "", "expression whose named groups are columns")
	flags.StringVar(&l.source.Time, "time", "", "column that says when, or received")
	flags.BoolVar(&l.source.Create, "create", false,
		"for a database: create the tables that the network lacks")
	flags.StringVar(&l.source.OnConflict, "on-conflict", settings.OnConflictReplace,
		"what to do with a row whose key the table has: replace the old row, or refuse the new one")
	flags.StringVar(&l.source.Gaps, "gaps", "", "relation that gets a row for each gap")
}

// read reads a file, or makes settings of an address and its flags.
func (sh Shell) read(what string, l *line) (s *settings.Settings, file bool, err error) {
	at, err := settings.Parse(what)
	if _, found := os.Stat(what); found == nil || err != nil || filepath.Ext(what) == ".toml" {
		s, err := settings.Read(what)
		return s, true, err
	}
	in := l.source
	in.From, in.Key = what, l.key
	if in.Name == "" {
		in.Name = at.Kind
	}
	s, err = settings.Line(settings.Network{Nodes: l.nodes, Role: l.role}, in)
	return s, false, err
}

// gateway makes one of what the command line names.
func (sh Shell) gateway(what string, l *line) (*gateway.Gateway, error) {
	s, file, err := sh.read(what, l)
	if err != nil {
		return nil, cli.Usage(err)
	}
	home, err := sh.HomeDir()
	if err != nil {
		return nil, err
	}
	g, err := gateway.New(gateway.Config{
		Settings: s, Home: home, Sources: sh.sources(), Sinks: sh.Sinks, Larger: sh.Larger,
		Patient: file, Log: sh.log, LoadKey: sh.LoadKey,
		Connect: func(n settings.Network) (*client.Client, error) { return sh.connect(n, file) },
	})
	if err != nil {
		return nil, cli.Usage(err)
	}
	return g, nil
}

// connect returns a client of a network: one of a file brings its own certificates and token.
func (sh Shell) connect(n settings.Network, file bool) (*client.Client, error) {
	if !file || n.TLSCA == "" && n.TokenFile == "" {
		return sh.Connect(n.Nodes...)
	}
	return Connect(n)
}

// Connect returns a client of a network as settings describe it.
func Connect(n settings.Network) (*client.Client, error) {
	c, err := client.New(n.Nodes...)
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

// log tells the operator a sentence on a line of its own.
func (sh Shell) log(format string, args ...any) {
	fmt.Fprintf(sh.Err, "weir edge: %s\n", term.Printable(fmt.Sprintf(format, args...)))
}

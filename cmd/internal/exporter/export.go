package exporter

import (
	"context"
	"strings"

	"weir/client"
	"weir/client/verify/comet"
	"weir/cmd/internal/cli"
	"weir/edge/sink"
	"weir/edge/sink/format"
)

// Export is one run of weir export. Most fields are the values of flags.
type Export struct {
	Source             string // a relation or a query
	Nodes              []string
	To, Name           string
	Follow             bool
	AsOf               int64
	After              string
	Format             string
	Separator, Decimal string
	JSONBAsText        bool
	CSV                format.Options
	Iceberg            Iceberg

	Shell     *cli.Shell
	Connect   func(nodes ...string) (*client.Client, error)
	TrustRoot func(flag string) (*comet.Root, error)
	Sinks     map[string]sink.Open // by address scheme

	position sink.Position // the parsed value of After
}

// Run validates the flags and exports. changed reports whether a flag was given.
func (x *Export) Run(ctx context.Context, changed func(flag string) bool) error {
	if err := x.check(changed); err != nil {
		return err
	}
	if x.isIceberg() {
		return x.exportIceberg(ctx)
	}
	return x.runExport(ctx)
}

// check validates the flags and derives the parsed fields.
func (x *Export) check(changed func(string) bool) (err error) {
	if strings.TrimSpace(x.Source) == "" {
		return cli.Usagef("a relation or a query is required")
	}
	if err := x.checkIceberg(changed); err != nil {
		return err
	}
	if x.Separator == "tab" {
		x.Separator = "\t"
	}
	separator, decimal := []rune(x.Separator), []rune(x.Decimal)
	if len(separator) != 1 || len(decimal) != 1 {
		return cli.Usagef("--separator and --decimal must be one character each")
	}
	x.CSV.Separator, x.CSV.Decimal = separator[0], decimal[0]
	if changed("as-of") && x.AsOf < 1 {
		return cli.Usagef("--as-of must be a block height of at least 1")
	}
	if x.After == "" {
		return nil
	}
	if x.position, err = sink.ParsePosition(x.After); err != nil {
		return cli.Usagef("--after: %v", err)
	}
	if x.To != "-" {
		return cli.Usagef("--after applies only to standard output: other targets store their own " +
			"position")
	}
	if x.AsOf > 0 {
		return cli.Usagef("--after and --as-of cannot be used together")
	}
	return nil
}

// changes reports whether the export writes changes rather than a single state.
func (x *Export) changes() bool { return x.Follow || x.After != "" }

// targetName returns the name under which the target stores the export's position.
func (x *Export) targetName() (string, error) {
	switch {
	case x.Name != "":
		return x.Name, nil
	case cli.IsQuery(x.Source):
		return "", cli.Usagef("exporting a query requires --name, under which the target stores its " +
			"position")
	}
	return x.Source, nil
}

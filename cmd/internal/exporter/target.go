package exporter

import (
	"cmp"
	"context"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"weir/cmd/internal/cli"
	"weir/edge/settings"
	"weir/edge/sink"
	"weir/edge/sink/files"
	"weir/edge/sink/format"
	"weir/internal/term"
)

// schemePrefix matches the scheme of a sink address. A single letter is a Windows drive instead.
var schemePrefix = regexp.MustCompile(`^[a-z][a-z0-9]+:`)

// openExportTarget opens the target named by --to, and returns a description of it for messages.
func (x *Export) openExportTarget(ctx context.Context) (to sink.Target, what string, err error) {
	switch {
	case x.To == "-":
		to, err = x.stdoutTarget()
		return to, "", err
	case schemePrefix.MatchString(x.To):
		return x.openSink(ctx)
	}
	if info, err := os.Stat(x.To); strings.HasSuffix(x.To, "/") || err == nil && info.IsDir() {
		name, err := x.targetName()
		if err != nil {
			return nil, "", err
		}
		into := &files.Folder{Dir: x.To, Name: name, Format: cmp.Or(x.Format, "parquet"), Options: x.CSV}
		return into, x.To, cli.Usage(into.Check())
	}
	if x.Follow {
		return nil, "", cli.Usagef("--follow cannot write to a single file: use a directory, as in "+
			"--to %s/, or omit --to and append standard output to the file", x.To)
	}
	x.Format = cmp.Or(x.Format, format.Of(x.To))
	if x.Format == "" {
		return nil, "", cli.Usagef("cannot tell the format from the name %q: use the extension .csv, "+
			".ndjson or .parquet, or --format", x.To)
	}
	if err := x.CSV.Check(x.Format); err != nil {
		return nil, "", cli.Usage(err)
	}
	return &files.File{Name: x.To, Format: x.Format, Options: x.CSV}, x.To, nil
}

// stdoutTarget returns the target that writes to standard output.
func (x *Export) stdoutTarget() (sink.Target, error) {
	if x.Format == "" {
		x.Format = "csv"
		if x.Shell.Output == cli.JSON {
			x.Format = "ndjson"
		}
	}
	if err := x.CSV.Check(x.Format); err != nil {
		return nil, cli.Usage(err)
	}
	out := x.Shell.Out
	if term.IsTerminal(out) {
		if x.Format == "parquet" {
			return nil, cli.Usagef("Parquet cannot be written to a terminal: name a file, as in --to " +
				"usage.parquet")
		}
		out = sanitisingWriter{out}
	}
	if !x.changes() {
		return &files.File{Out: out, Format: x.Format, Options: x.CSV}, nil
	}
	if x.Format == "parquet" {
		return nil, cli.Usagef("changes cannot be written to standard output as Parquet: use --format " +
			"ndjson, or name a directory with --to")
	}
	return &files.Lines{Out: out, Format: x.Format, Options: x.CSV, At: x.position}, nil
}

// openSink opens the sink for an address such as postgres://... or kafka:....
func (x *Export) openSink(ctx context.Context) (to sink.Target, what string, err error) {
	at, err := settings.Parse(x.To)
	if err != nil {
		return nil, "", cli.Usage(err)
	}
	if at.Kind == "webhook" {
		return nil, "", cli.Usagef("only a gateway posts to webhooks: add a [[sink]] with this address " +
			"to its configuration, such as edge.toml, and start it with weir edge run edge.toml")
	}
	open := x.Sinks[at.Kind]
	if open == nil {
		return nil, "", cli.Usagef("unknown target type %q: the supported types are %s", at.Kind,
			strings.Join(slices.Sorted(maps.Keys(x.Sinks)), ", "))
	}
	if x.Format != "" {
		return nil, "", cli.Usagef("--format applies only to files, directories and standard output")
	}
	name, err := x.targetName()
	if err != nil {
		return nil, "", err
	}
	to, err = open(ctx, name, at, sink.Env{Log: x.Shell.Logf})
	return to, at.Kind, cli.Usage(err)
}

// sanitisingWriter keeps control characters in untrusted text from reaching a terminal. It
// preserves newlines and tabs.
type sanitisingWriter struct{ to io.Writer }

func (t sanitisingWriter) Write(b []byte) (int, error) {
	lines := strings.Split(string(b), "\n")
	for i, l := range lines {
		fields := strings.Split(l, "\t")
		for at, f := range fields {
			fields[at] = term.Printable(f)
		}
		lines[i] = strings.Join(fields, "\t")
	}
	if _, err := io.WriteString(t.to, strings.Join(lines, "\n")); err != nil {
		return 0, err
	}
	return len(b), nil
}

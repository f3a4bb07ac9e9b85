package main

import (
	"context"
	"fmt"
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
func (sh *shell) openExportTarget(
	ctx context.Context, f *exportFlags,
) (to sink.Target, what string, err error) {
	switch {
	case f.to == "-":
		to, err = sh.stdoutTarget(f)
		return to, "", err
	case schemePrefix.MatchString(f.to):
		return sh.openSink(ctx, f)
	}
	if info, err := os.Stat(f.to); strings.HasSuffix(f.to, "/") || err == nil && info.IsDir() {
		name, err := f.targetName()
		if err != nil {
			return nil, "", err
		}
		into := &files.Folder{Dir: f.to, Name: name, Format: f.format, Options: f.csv}
		if f.format == "" {
			into.Format = "parquet"
		}
		return into, f.to, asUsageError(into.Check())
	}
	if f.follow {
		return nil, "", cli.Usagef("--follow cannot write to a single file: use a directory, as in "+
			"--to %s/, or omit --to and append standard output to the file", f.to)
	}
	if f.format == "" {
		f.format = format.Of(f.to)
	}
	if f.format == "" {
		return nil, "", cli.Usagef("cannot tell the format from the name %q: use the extension .csv, "+
			".ndjson or .parquet, or --format", f.to)
	}
	if err := f.csv.Check(f.format); err != nil {
		return nil, "", cli.Usage(err)
	}
	return &files.File{Name: f.to, Format: f.format, Options: f.csv}, f.to, nil
}

// stdoutTarget returns the target that writes to standard output.
func (sh *shell) stdoutTarget(f *exportFlags) (sink.Target, error) {
	if f.format == "" {
		f.format = "csv"
		if sh.json() {
			f.format = "ndjson"
		}
	}
	if err := f.csv.Check(f.format); err != nil {
		return nil, cli.Usage(err)
	}
	out := sh.out
	if term.IsTerminal(out) {
		if f.format == "parquet" {
			return nil, cli.Usagef("Parquet cannot be written to a terminal: name a file, as in --to " +
				"usage.parquet")
		}
		out = sanitisingWriter{out}
	}
	if !f.changes() {
		return &files.File{Out: out, Format: f.format, Options: f.csv}, nil
	}
	if f.format == "parquet" {
		return nil, cli.Usagef("changes cannot be written to standard output as Parquet: use --format " +
			"ndjson, or name a directory with --to")
	}
	return &files.Lines{Out: out, Format: f.format, Options: f.csv, At: f.position}, nil
}

// openSink opens the sink for an address such as postgres://... or kafka:....
func (sh *shell) openSink(
	ctx context.Context, f *exportFlags,
) (to sink.Target, what string, err error) {
	at, err := settings.Parse(f.to)
	if err != nil {
		return nil, "", cli.Usage(err)
	}
	if at.Kind == "webhook" {
		return nil, "", cli.Usagef("only a gateway posts to webhooks: add a [[sink]] with this address " +
			"to its configuration, such as edge.toml, and start it with weir edge run edge.toml")
	}
	open := sinks[at.Kind]
	if open == nil {
		return nil, "", cli.Usagef("unknown target type %q: the supported types are %s", at.Kind,
			strings.Join(slices.Sorted(maps.Keys(sinks)), ", "))
	}
	if f.format != "" {
		return nil, "", cli.Usagef("--format applies only to files, directories and standard output")
	}
	name, err := f.targetName()
	if err != nil {
		return nil, "", err
	}
	to, err = open(ctx, name, at, sink.Env{Log: sh.logf})
	return to, at.Kind, asUsageError(err)
}

// asUsageError marks a non-nil error as a usage error.
func asUsageError(err error) error {
	if err == nil {
		return nil
	}
	return cli.Usage(err)
}

func (sh *shell) logf(format string, args ...any) {
	fmt.Fprintf(sh.err, format+"\n", args...)
}

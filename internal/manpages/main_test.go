package main

import (
	"fmt"
	"strings"
	"testing"
)

// TestPage generates the page of a program that groups its commands and flags.
func TestPage(t *testing.T) {
	says := map[string]string{
		"--help": "See pump help --all.\n",
		"help --all": "Pump moves water. It needs some.\n\nUsage:\n  pump [command]\n\n" +
			"Run:\n  start  Begin\n\nOther:\n  help   Help about any command\n\n" +
			"Flags:\n  -h, --help        help for pump\n      --home string   its place\n\n" +
			"Use \"pump [command] --help\" for more information about a command.\n",
		"start --help": "Begins.\n.1 seconds pass.\n\nUsage:\n  pump start [flags]\n\n" +
			"Examples:\n  pump start --home ~/a\\b\n\nFlags:\n  -f, --fast   hurry\n\n" +
			"Water:\n      --cold   unheated\n\nGlobal Flags:\n      --home string   its place\n",
	}
	got, err := page("pump", "2026-01-31", "Pump 1", func(args ...string) (string, error) {
		text, ok := says[strings.Join(args, " ")]
		if !ok {
			return "", fmt.Errorf("no command %v", args)
		}
		return text, nil
	})
	const want = `.TH PUMP 1 "2026-01-31" "Pump 1"
.SH NAME
pump \- moves water
.SH SYNOPSIS
.PP
.nf
pump [command]
.fi
.SH DESCRIPTION
Pump moves water. It needs some.
.SH OPTIONS
.TP
.B \-\-home string
its place
.SH COMMANDS: RUN
.SS pump start [flags]
Begins.
\&.1 seconds pass.
.TP
.B \-f, \-\-fast
hurry
.PP
Water:
.TP
.B \-\-cold
unheated
.PP
Examples:
.PP
.nf
pump start \-\-home \(ti/a\eb
.fi
.SH COMMANDS: OTHER
`
	if err != nil || got != want {
		t.Errorf("%v\n%s\nwant\n%s", err, got, want)
	}
}

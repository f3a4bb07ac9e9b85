package abcisim

import (
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
)

// TestScripts runs the scenarios that involve several packages of the application.
func TestScripts(t *testing.T) { RunScripts(t, "testdata/sql") }

// arguments are those of a command, from name=value.
func arguments(list ...string) (out []datadriven.CmdArg) {
	for _, a := range list {
		name, val, _ := strings.Cut(a, "=")
		out = append(out, datadriven.CmdArg{Key: name, Vals: []string{val}})
	}
	return out
}

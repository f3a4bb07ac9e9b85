package main

import (
	"io"
	"regexp"

	"github.com/spf13/cobra"
)

// trustedHeader matches a header reference of the form HEIGHT:HASH.
var TrustedHeader = regexp.MustCompile(`^[0-9]+:[0-9a-fA-F]{64}$`)

// foundShell is what the commands need of the program.
type foundShell struct {
	Out io.Writer
	// Print writes a value as JSON, or runs text.
	Print   func(value any, text func()) error
	HomeDir func() (string, error)
	// Register is weir org register.
	Register *cobra.Command
}

// Commands are weir org, weir found and weir join.
func (sh *foundShell) Commands() []*cobra.Command {
	return []*cobra.Command{sh.orgCommand(), sh.foundCommand(), sh.joinCommand()}
}

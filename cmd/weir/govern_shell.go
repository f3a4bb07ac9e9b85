package main

import (
	"io"

	"github.com/spf13/cobra"

	"weir/client"
)

// governShell is what the commands need of the program.
type governShell struct {
	Out io.Writer
	// Print writes a value as JSON, or runs text.
	Print    func(value any, text func()) error
	HomeDir  func() (string, error)
	LoadKey  func(name string) (*client.Key, error)
	NodeFlag func(cmd *cobra.Command, to *[]string)
	Connect  func(nodes ...string) (*client.Client, error)
}

// Commands are weir members, weir vote and weir validator.
func (sh *governShell) Commands() []*cobra.Command {
	return []*cobra.Command{sh.membersCommand(), sh.voteCommand(), sh.validatorCommand()}
}

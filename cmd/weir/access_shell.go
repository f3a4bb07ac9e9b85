package main

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"weir/node/config"
)

// Shell is what the commands need of the program.
type Shell struct {
	In       io.Reader
	Out, Err io.Writer
	// Print writes a value as JSON, or runs text.
	Print   func(value any, text func()) error
	HomeDir func() (string, error)
}

// Commands are weir passwd, weir token and weir clients.
func (sh *Shell) Commands() []*cobra.Command {
	return []*cobra.Command{sh.passwdCommand(), sh.tokenCommand(), sh.clientsCommand()}
}

// accessHome returns the home whose credentials a command manages. It warns if the node does not
// require authentication.
func (sh *Shell) accessHome() (string, error) {
	home, err := sh.HomeDir()
	if err != nil {
		return "", err
	}
	c, err := config.Load(home)
	if err == nil && c.Access == nil {
		fmt.Fprintln(sh.Err,
			"weir: the node lets everybody in until its weir.toml has the section [access]")
	}
	return home, err
}

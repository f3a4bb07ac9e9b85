package main

import (
	"github.com/spf13/cobra"
)

func (sh *shell) exportCommand() *cobra.Command {
	out := exportShell{
		Out: sh.out, Err: sh.err, NodeFlag: sh.nodeFlag, Connect: sh.connect, Print: sh.print,
		JSON: sh.json, Sinks: sinks,
	}
	return out.Command()
}

package main

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
)

func reportCommand(sh *shell) *cobra.Command {
	var nodes []string
	cmd := &cobra.Command{
		Use:   "report FILE",
		Short: "Report conflicting headers that weir verify --against has found",
		Long: "Sends a node the file that weir verify --against wrote. The node compares the two\n" +
			"headers with its own chain, and submits evidence of misbehaviour against the validators\n" +
			"that signed the wrong one. The evidence is included in a block, where every validator\n" +
			"verifies it by the same rules.",
		Example: "  weir verify a.weir --against b.weir --trust genesis.json\n" +
			"  weir report attack.weir --node http://10.0.0.7:9348",
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := sh.connect(nodes...)
			if err != nil {
				return cli.Usage(err)
			}
			attack, err := os.ReadFile(args[0])
			if err != nil {
				return err
			}
			res, err := c.Report(cmd.Context(), attack)
			if err != nil {
				return err
			}
			return sh.print(res, func() {
				fmt.Fprintln(sh.out, "submitted evidence against the validators")
				for _, address := range res.Guilty {
					fmt.Fprintf(sh.out, "  %X\n", []byte(address))
				}
			})
		},
	}
	sh.nodeFlag(cmd, &nodes)
	return cmd
}

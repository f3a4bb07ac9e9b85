package main

import (
	"context"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"weir/client"
)

func reportCommand(sh *shell) *cobra.Command {
	return sh.nodeCommand(&cobra.Command{
		Use:   "report FILE",
		Short: "Report conflicting headers that weir verify --against has found",
		Long: "Sends a node the file that weir verify --against wrote. The node compares the two\n" +
			"headers with its own chain, and submits evidence of misbehaviour against the validators\n" +
			"that signed the wrong one. The evidence is included in a block, where every validator\n" +
			"verifies it by the same rules.",
		Example: "  weir verify a.weir --against b.weir --trust genesis.json\n" +
			"  weir report attack.weir --node http://10.0.0.7:9348",
		Args: cobra.ExactArgs(1),
	}, func(ctx context.Context, c *client.Client, args []string) error {
		attack, err := os.ReadFile(args[0])
		if err != nil {
			return err
		}
		res, err := c.Report(ctx, attack)
		if err != nil {
			return err
		}
		return sh.print(res, func() {
			fmt.Fprintln(sh.out, "submitted evidence against the validators")
			for _, address := range res.Guilty {
				fmt.Fprintf(sh.out, "  %X\n", []byte(address))
			}
		})
	})
}

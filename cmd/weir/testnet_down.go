package main

import (
	"github.com/spf13/cobra"

	"weir/testnet"
	"weir/testnet/tree"
)

func testnetDownCommand(sh *shell, f *testnetFlags) *cobra.Command {
	var remove bool
	cmd := &cobra.Command{
		Use:     "down",
		Short:   "Stop every node of the network, or of a tree of networks",
		Example: "  weir testnet down --remove",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			dir, err := f.directory(sh)
			if err != nil {
				return err
			}
			var net interface {
				Down() error
				Remove() error
			}
			if t := tree.Open(dir); t != nil {
				net = t
			} else if net, err = testnet.Open(dir); err != nil {
				return err
			}
			if err := net.Down(); err != nil {
				return err
			}
			if remove {
				return net.Remove()
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&remove, "remove", false, "delete the network's directory too")
	return cmd
}

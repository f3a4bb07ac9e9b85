package main

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"weir/client/sealed"
)

// identityCommand returns weir keys identity.
func identityCommand(out io.Writer, print func(value any, text func()) error) *cobra.Command {
	return &cobra.Command{
		Use:   "identity FILE",
		Short: "Generate an identity that opens sealed values",
		Long: "Generates an identity, writes it to a new file that only you can read, and prints its\n" +
			"recipient, which begins with age1. Give the recipient to anyone who seals values for\n" +
			"you. Keep the file safe: you cannot open those values without it. The format is that of\n" +
			"the program age.",
		Example: "  weir keys identity alice.txt",
		Args:    cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			recipient, err := sealed.NewIdentity(args[0], time.Now())
			if err != nil {
				return err
			}
			return print(map[string]string{"file": args[0], "recipient": recipient}, func() {
				fmt.Fprintln(out, recipient)
			})
		},
	}
}

package main

import (
	"context"
	"fmt"
	"strconv"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
)

func voteCommand(sh *shell) *cobra.Command {
	return cli.Group(&cobra.Command{
		Use:   "vote",
		Short: "Propose changes to the network, and vote on them",
		Long: "Changes to the membership, the network's parameters and its protocol version require a\n" +
			"vote. Votes are signed with your organisation's admin key.",
		Example: "  weir vote list\n  weir vote yes 7\n  weir vote admit epsilon.org.json",
	}, voteListCommand(sh), voteOnCommand(sh, true), voteOnCommand(sh, false),
		voteProposeCommand(sh), voteAdmitCommand(sh), voteRemoveCommand(sh),
		voteUpgradeCommand(sh), voteCheckCommand(sh))
}

// voteOnCommand returns weir vote yes or weir vote no.
func voteOnCommand(sh *shell, yes bool) *cobra.Command {
	word, short := "yes", "Vote for a proposal"
	if !yes {
		word, short = "no", "Vote against a proposal"
	}
	return sh.adminCommand(&cobra.Command{
		Use:     word + " PROPOSAL",
		Short:   short,
		Long:    short + ". You can change your vote until the proposal is decided.",
		Example: "  weir vote " + word + " 7",
		Args:    cobra.ExactArgs(1),
	}, func(ctx context.Context, v *orgAdmin, args []string) error {
		id, err := strconv.ParseInt(args[0], 10, 64)
		if err != nil {
			return cli.Usagef("%q is not the number of a proposal: see weir vote list", args[0])
		}
		if _, err := v.run(ctx, fmt.Sprintf("CALL vote(%d, %t)", id, yes)); err != nil {
			return err
		}
		return v.show(ctx, fmt.Sprintf("id = %d", id))
	})
}

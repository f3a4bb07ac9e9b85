package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/internal/sqlquote"
	"weir/internal/term"
)

func voteCommand(sh *shell) *cobra.Command {
	return cli.Group(&cobra.Command{
		Use:   "vote",
		Short: "Propose changes to the network, and vote on them",
		Long: "Changes to the membership, the network's parameters and its protocol version require a\n" +
			"vote, and so do changes to jointly owned objects. Votes are signed with your\n" +
			"organisation's admin key. A key of a sub-role with may_approve can vote on scripts.",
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
	var digest string
	cmd := sh.adminCommand(&cobra.Command{
		Use:   word + " PROPOSAL",
		Short: short,
		Long: short + ". You can change your vote until the proposal is decided or,\n" +
			"if it is a script with an agreed time, until it runs. A recurring script ends when as\n" +
			"many members vote against it as had to approve it.\n" +
			"With --digest, validators refuse the vote unless it is for the text that you have read.",
		Example: "  weir vote " + word + " 7",
		Args:    cobra.ExactArgs(1),
	}, func(ctx context.Context, v *orgAdmin, args []string) error {
		id, err := strconv.ParseInt(args[0], 10, 64)
		if err != nil {
			return cli.Usagef("%q is not the number of a proposal: see weir vote list", args[0])
		}
		call := fmt.Sprintf("CALL vote(%d, %t%s)", id, yes, namedArgument("digest", digest))
		if err := v.call(ctx, call); err != nil {
			return err
		}
		return v.accepted("vote", v.show(ctx, fmt.Sprintf("id = %d", id)))
	})
	cmd.Flags().StringVar(&digest, "digest", "", "the proposal's `digest`, as weir vote list shows it")
	return cmd
}

// accepted ignores that a node which has accepted a signed vote or proposal does not show it to a
// client without credentials. err is the error of reading it.
func (v *orgAdmin) accepted(what string, err error) error {
	if needsCredentials(err) {
		fmt.Fprintf(v.sh.err, "the %s is recorded; to see it, run weir vote list with --token\n", what)
		return nil
	}
	return err
}

// needsCredentials reports whether a node has refused a query for lack of valid credentials.
func needsCredentials(err error) bool {
	e, ok := errors.AsType[*api.Error](err)
	return ok && e.SQLState == "28000"
}

// namedArgument returns a further argument of a CALL, or "" if it has no value.
func namedArgument(name, value string) string {
	if value == "" {
		return ""
	}
	return ", " + name + " => " + sqlquote.Literal(value)
}

// call runs a statement that can run a script, and prints the warnings of that.
func (v *orgAdmin) call(ctx context.Context, statement string) error {
	receipt, err := v.run(ctx, statement)
	if err != nil {
		return err
	}
	for _, n := range receipt.Notices {
		if n.SQLState != "00000" {
			fmt.Fprintln(v.sh.err, "warning:", term.Printable(strings.TrimSpace(n.Message+". "+n.Hint)))
		}
	}
	return nil
}

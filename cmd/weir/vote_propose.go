package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"weir/cmd/internal/cli"
	"weir/internal/sqlquote"
	"weir/protocol"
)

func voteProposeCommand(sh *shell) *cobra.Command {
	var role, at, file string
	cmd := sh.adminCommand(&cobra.Command{
		Use:   "propose [SQL]",
		Short: "Propose a statement or a script that runs if enough organisations agree",
		Long: "Proposes a statement, and votes for it. The network runs it at the end of the block\n" +
			"that contains the deciding vote. Changing a parameter or suspending a view needs more\n" +
			"than half of all votes. Changing the membership or the voting rules needs more than two\n" +
			"thirds.\n" +
			"A script of DDL and DML runs atomically, as the joint role of --for or as the network.\n" +
			"It is tried at once, and refused if it fails.",
		Example: "  weir vote propose \"ALTER SYSTEM SET block_bytes = 2097152\"\n" +
			"  weir vote propose \"CREATE ROLE clearing JOINT (alpha, beta, gamma)\"\n" +
			"  weir vote propose --for clearing --script tariff.sql --at '2027-02-01 00:00+01'",
		Args: cobra.MaximumNArgs(1),
	}, func(ctx context.Context, v *orgAdmin, args []string) error {
		if (file == "") == (len(args) == 0) {
			return usagef("give either the SQL, or --script")
		}
		if file != "" {
			text, err := readScript(file)
			if err != nil {
				return err
			}
			args = []string{text}
		}
		return v.propose(ctx, args[0], namedArgument("role", role), namedArgument("at", at))
	})
	cmd.Flags().StringVar(&role, "for", "", "joint `role` as which the script runs")
	cmd.Flags().StringVar(&at, "at", "", "`time` at which it runs; UTC unless it has an offset")
	cmd.Flags().StringVarP(&file, "script", "f", "", "`file` with the script")
	return cmd
}

// readScript reads a file in UTF-8, or in UTF-16 with a byte order mark.
func readScript(name string) (string, error) {
	b, err := os.ReadFile(name)
	if err == nil {
		b, _, err = transform.Bytes(unicode.BOMOverride(transform.Nop), b)
	}
	if err == nil && (!utf8.Valid(b) || bytes.IndexByte(b, 0) >= 0) {
		err = fmt.Errorf("%s is not text in UTF-8: save it in that encoding", name)
	}
	return string(b), err
}

// propose submits a proposal and prints it. more are results of namedArgument.
func (v *orgAdmin) propose(ctx context.Context, statement string, more ...string) error {
	call := "CALL propose(" + sqlquote.Literal(statement) + strings.Join(more, "") + ")"
	if err := v.call(ctx, call); err != nil {
		return err
	}
	rows, err := v.queryStrings(ctx,
		"SELECT max(id) FROM weir_proposals WHERE org = "+sqlquote.Literal(v.org))
	if err != nil {
		return v.accepted("proposal", err)
	}
	return v.show(ctx, "id = "+rows[0][0])
}

func voteUpgradeCommand(sh *shell) *cobra.Command {
	var height int64
	var name string
	var binaries []string
	cmd := sh.adminCommand(&cobra.Command{
		Use:   "upgrade VERSION",
		Short: "Propose to upgrade the network to the next protocol version",
		Long: "Proposes that a later protocol version takes effect at a given block. Install a\n" +
			"release that supports it on your nodes at any time before. If too few validators support\n" +
			"it at that block, the network continues with the current version and retries later.\n" +
			"weir upgrade does all of this at once; use this command to agree on a later block.",
		Example: "  weir vote upgrade 4 --height 250000 --binary linux/amd64=9c41...",
		Args:    cobra.ExactArgs(1),
	}, func(ctx context.Context, v *orgAdmin, args []string) error {
		if height == 0 {
			return cli.Usagef("--height is required: the first block of the version")
		}
		version, err := strconv.ParseUint(args[0], 10, 31)
		if err != nil {
			return cli.Usagef("the version must be a number, not %q", args[0])
		}
		if draft := protocol.DraftOf(uint32(version)); draft != 0 {
			fmt.Fprintf(sh.err, "warning: this release has draft %d of version %d: "+
				"a later release may refuse a network that runs it\n", draft, version)
		}
		return v.propose(ctx, fmt.Sprintf("CALL upgrade(%d, %d, %s, %s)", version, height,
			sqlquote.Literal(protocol.UpgradeName(name, uint32(version))),
			sqlquote.Literal(strings.Join(binaries, "\n"))))
	})
	cmd.Flags().Int64Var(&height, "height", 0, "first block of the version")
	cmd.Flags().StringVar(&name, "name", "", "a name for the upgrade")
	cmd.Flags().StringArrayVar(&binaries, "binary", nil,
		"platform=SHA-256 of the release's binary; once for each platform")
	return cmd
}

package main

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/internal/sqlquote"
	"weir/internal/term"
)

// stakeRow is one holding in the output of weir stake list.
type stakeRow struct {
	Holder string `json:"holder"`
	State  string `json:"state"` // free, bonded or unbonding
	Units  int64  `json:"units"`
	// These are empty for free stake.
	Validator    string `json:"validator,omitempty"`
	Organisation string `json:"organisation,omitempty"` // of the validator
	// FreeAt is set once the unbonding period has started.
	FreeAt string `json:"free_at,omitempty"`
}

func stakeCommand(sh *shell) *cobra.Command {
	return cli.Group(&cobra.Command{
		Use:   "stake",
		Short: "List, bond, unbond and transfer stake",
		Long: "Under the validator policies stake and delegated, voting power follows the units that\n" +
			"are bonded to a validator. Changes take effect at the election after an epoch.",
		Example: "  weir stake list\n  weir stake unbond alpha 100\n  weir stake bond beta 100",
	}, stakeListCommand(sh), stakeBondCommand(sh), stakeUnbondCommand(sh), stakeTransferCommand(sh))
}

func stakeListCommand(sh *shell) *cobra.Command {
	return sh.adminCommand(&cobra.Command{
		Use:   "list [ROLE]",
		Short: "List free, bonded and unbonding stake",
		Long: "Lists the stake of all roles, or of one. weir members shows the voting power that\n" +
			"results from it.",
		Example: "  weir stake list\n  weir stake list alpha --output json",
		Args:    cobra.MaximumNArgs(1),
	}, func(ctx context.Context, v *orgAdmin, args []string) error {
		return v.showStake(ctx, args...)
	})
}

const validatorArgument = "VALIDATOR is its address, or the name of its node or organisation."

func stakeBondCommand(sh *shell) *cobra.Command {
	return sh.moveStakeCommand(&cobra.Command{
		Use:   "bond VALIDATOR UNITS",
		Short: "Bond free stake to a validator",
		Long: "Bonds free units to a validator. If it signs two blocks at one height, a twentieth of\n" +
			"them is slashed. The policy stake counts only the bonds of its own organisation.\n" +
			validatorArgument,
		Example: "  weir stake bond alpha 100\n  weir stake bond beta 100 --key /media/stick/admin.json",
	})
}

func stakeUnbondCommand(sh *shell) *cobra.Command {
	return sh.moveStakeCommand(&cobra.Command{
		Use:   "unbond VALIDATOR UNITS",
		Short: "Begin to withdraw stake from a validator",
		Long: "Withdraws bonded units, which cannot be undone. Once elections have taken their voting\n" +
			"power away, they can still be slashed for the period evidence_ms, and then become free.\n" +
			validatorArgument,
		Example: "  weir stake unbond alpha 100\n  weir stake unbond beta 50 --role savings",
	})
}

func stakeTransferCommand(sh *shell) *cobra.Command {
	return sh.moveStakeCommand(&cobra.Command{
		Use:     "transfer ROLE UNITS",
		Short:   "Give free stake to another role",
		Long:    "Gives free units to an organisation or a sub-role. Only that role can give them back.",
		Example: "  weir stake transfer epsilon 100",
	})
}

// moveStakeCommand completes a command that calls the procedure of its name.
func (sh *shell) moveStakeCommand(cmd *cobra.Command) *cobra.Command {
	var role string
	cmd.Args = cobra.ExactArgs(2)
	cmd.Flags().StringVar(&role, "role", "",
		"sub-role whose stake to move, with --key or else the key of its name")
	return sh.adminCommand(cmd, func(ctx context.Context, v *orgAdmin, args []string) error {
		units, err := strconv.ParseInt(args[1], 10, 64)
		if err != nil || units < 1 {
			return cli.Usagef("UNITS must be a whole number above 0, not %q", args[1])
		}
		target := args[0]
		if cmd.Name() != "transfer" {
			if target, err = v.validatorAddress(ctx, target); err != nil {
				return err
			}
		}
		if role != "" { // it is the signer, so the home need not have a node
			v.org, v.key = role, cmp.Or(v.key, role)
		}
		call := fmt.Sprintf("CALL %s(%s, %d)", cmd.Name(), sqlquote.Literal(target), units)
		if _, err := v.run(ctx, call); err != nil {
			return err
		}
		holders := []string{v.org}
		if cmd.Name() == "transfer" {
			holders = append(holders, target)
		}
		if err := v.showStake(ctx, holders...); err != nil {
			return fmt.Errorf("the stake has moved, so do not repeat this, but it cannot be listed: %w", err)
		}
		return nil
	})
}

var addressPattern = regexp.MustCompile(`^[0-9a-fA-F]{40}$`)

// validatorAddress returns the address of a validator as the system tables have it. A name can also
// mean one that has left, as long as stake is bonded to it.
func (v *orgAdmin) validatorAddress(ctx context.Context, name string) (string, error) {
	if addressPattern.MatchString(name) {
		return strings.ToUpper(name), nil
	}
	// Any member can give a node the name of another organisation, so neither kind of name wins.
	rows, err := v.queryStrings(ctx, "SELECT validator, org FROM weir_validators WHERE "+
		sqlquote.Literal(name)+" IN (node, org) AND (state NOT IN ('gone', 'ousted') OR "+
		"validator IN (SELECT validator FROM weir_bonds)) ORDER BY 1")
	switch {
	case err != nil:
		return "", err
	case len(rows) == 0:
		return "", cli.Usagef("%q is not the address, node or organisation of a validator: "+
			"weir members lists them", name)
	case len(rows) == 1:
		return rows[0][0], nil
	}
	var found []string
	for _, r := range rows {
		found = append(found, r[0]+" of "+r[1])
	}
	return "", cli.Usagef("%q can mean several validators, so give the address of one: %s", name,
		printableList(found))
}

// showStake prints the stake of some roles, or without any of all.
func (v *orgAdmin) showStake(ctx context.Context, holders ...string) error {
	condition := "true"
	if len(holders) > 0 {
		quoted := make([]string, len(holders))
		for i, h := range holders {
			quoted[i] = sqlquote.Literal(h)
		}
		condition = "holder IN (" + strings.Join(quoted, ", ") + ")"
	}
	rows, err := v.queryStrings(ctx, `SELECT holder, s.state, units, validator, org,
			to_char(free_at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"')
		FROM (SELECT holder, 'unbonding' AS state, units, validator, free_at, begun FROM weir_unbonding
			UNION ALL SELECT holder, 'bonded', units, validator, NULL, 0 FROM weir_bonds
			UNION ALL SELECT holder, 'free', units, NULL, NULL, 0 FROM weir_units) s
		LEFT JOIN weir_validators USING (validator)
		WHERE `+condition+` ORDER BY holder, validator NULLS FIRST, begun`)
	if err != nil {
		return err
	}
	list, cells := make([]stakeRow, len(rows)), make([][]string, len(rows))
	for i, r := range rows {
		units, _ := strconv.ParseInt(r[2], 10, 64)
		list[i] = stakeRow{r[0], r[1], units, r[3], r[4], r[5]}
		if r[1] == "unbonding" && r[5] == "" {
			r[5] = "not yet known"
		}
		for _, text := range r {
			cells[i] = append(cells[i], term.Printable(text))
		}
	}
	return v.sh.print(list, func() {
		if len(list) == 0 {
			fmt.Fprintln(v.sh.out, "no stake")
			return
		}
		term.Table(v.sh.out, []string{"holder", "state", "units", "validator", "of", "free after"}, cells,
			[]bool{false, false, true, false, false, false})
	})
}

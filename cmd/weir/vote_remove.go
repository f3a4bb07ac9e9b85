package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"weir/app/members"
	"weir/client/api"
	"weir/internal/sqlquote"
	"weir/internal/term"
	"weir/stream/sql/parse"
)

func voteRemoveCommand(sh *shell) *cobra.Command {
	var at string
	cmd := sh.adminCommand(&cobra.Command{
		Use:   "remove ORGANISATION",
		Short: "Propose to remove an organisation",
		Long: "Proposes to remove an organisation with its roles and validators. Its objects then\n" +
			"belong to the network. The organisation cannot vote on its own removal, but counts\n" +
			"towards the total number of votes. With --at, it stays a member until then.",
		Example: "  weir vote remove epsilon\n  weir vote remove epsilon --at \"2027-04-01 00:00+02\"",
		Args:    cobra.ExactArgs(1),
	}, func(ctx context.Context, v *orgAdmin, args []string) error {
		return v.propose(ctx, "DROP ROLE "+sqlquote.Ident(args[0]), namedArgument("at", at))
	})
	cmd.Flags().StringVar(&at, "at", "", "`time` of the removal; UTC unless it has an offset")
	return cmd
}

// droppedRole returns the name at the end of a proposal whose last statement is DROP ROLE, or "".
func droppedRole(statement string) string {
	tokens, _ := parse.Tokens(statement)
	var words []string
	for _, t := range tokens {
		if t.Kind != parse.Sign {
			words = append(words, t.Text)
		}
	}
	for _, ending := range [][]string{{}, {"if", "exists"}} {
		at := len(words) - len(ending) - 3
		if at >= 0 && words[at] == "drop" && slices.Equal(words[at+2:len(words)-1], ending) &&
			slices.Contains([]string{"role", "user", "group"}, words[at+1]) {
			return words[len(words)-1]
		}
	}
	return ""
}

// addRemovals sets the Effects of the pending proposals that remove an organisation.
func (v *orgAdmin) addRemovals(ctx context.Context, list []proposal) error {
	for i := range list {
		p, org := &list[i], droppedRole(list[i].Statement)
		if org == "" || org == p.Role || p.State != members.Open && p.State != members.Approved {
			continue
		}
		roles, err := v.jointRoles(ctx)
		if err != nil {
			return err
		}
		p.Effects = members.RemovalEffects(org, roles)
	}
	return nil
}

func (v *orgAdmin) jointRoles(ctx context.Context) (map[string]members.JointRole, error) {
	rows, err := v.queryStrings(ctx, "SELECT role, to_json(members), approvals FROM weir_joint_roles")
	if e, ok := errors.AsType[*api.Error](err); ok && e.SQLState == "42P01" {
		return nil, nil // before protocol version 4
	}
	roles := map[string]members.JointRole{}
	for _, r := range rows {
		var j members.JointRole
		if err := json.Unmarshal([]byte(r[1]), &j.Members); err != nil {
			return nil, fmt.Errorf("joint role %q: %w", r[0], err)
		}
		j.Approvals, _ = strconv.Atoi(r[2])
		roles[r[0]] = j
	}
	return roles, err
}

func (v *orgAdmin) printEffects(p *proposal) {
	for _, effect := range p.Effects {
		fmt.Fprintln(v.sh.out, "  with this removal,", term.Printable(effect))
	}
}

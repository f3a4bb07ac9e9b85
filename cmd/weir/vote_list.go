package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"weir/internal/term"
)

// proposal is a proposal in the output of weir vote list.
type proposal struct {
	ID        int64    `json:"id"`
	By        string   `json:"by"`
	Statement string   `json:"statement"`
	State     string   `json:"state"`
	Code      string   `json:"code,omitempty"`
	Yes       int64    `json:"yes"`
	No        int64    `json:"no"`
	Needed    int64    `json:"needed"`
	Ends      string   `json:"ends_at"`
	For       []string `json:"for"`
	Against   []string `json:"against"`
	NotVoted  []string `json:"not_voted"`
}

func voteListCommand(sh *shell) *cobra.Command {
	var all bool
	cmd := sh.adminCommand(&cobra.Command{
		Use:   "list",
		Short: "List proposals and their votes",
		Long: "Lists the open proposals with the votes that they have and need, and any upgrade\n" +
			"that an earlier proposal has scheduled.",
		Example: "  weir vote list\n  weir vote list --all --output json",
		Args:    cobra.NoArgs,
	}, func(ctx context.Context, v *orgAdmin, _ []string) error {
		if all {
			return v.show(ctx, "true")
		}
		return v.show(ctx, "state = 'open'")
	})
	cmd.Flags().BoolVar(&all, "all", false, "include decided proposals")
	return cmd
}

// show prints the proposals that satisfy an SQL condition.
func (v *orgAdmin) show(ctx context.Context, condition string) error {
	found, err := v.proposals(ctx, condition)
	if err != nil {
		return err
	}
	plans, err := v.queryStrings(ctx, "SELECT u.version, u.height, u.name FROM weir_upgrade u "+
		"WHERE u.height > 0 ORDER BY u.version DESC LIMIT 1")
	if err != nil {
		return err
	}
	return v.sh.print(found, func() {
		if len(found) == 0 {
			fmt.Fprintln(v.sh.out, "no open proposals")
		}
		for i := range found {
			v.print(&found[i])
		}
		if st, err := v.client.Status(ctx); err == nil && len(plans) > 0 {
			at, _ := strconv.ParseInt(plans[0][1], 10, 64)
			if at > st.Height {
				fmt.Fprintf(v.sh.out, "The network upgrades to protocol version %s at block %d; the latest "+
					"block is %d.\n", plans[0][0], at, st.Height)
			}
		}
	})
}

// proposals reads the proposals that satisfy an SQL condition, with their votes.
func (v *orgAdmin) proposals(ctx context.Context, condition string) ([]proposal, error) {
	rows, err := v.queryStrings(ctx, "SELECT id, org, statement, state, code, yes, no, needed, "+
		"to_char(ends_at, 'YYYY-MM-DD HH24:MI') FROM weir_proposals WHERE "+condition+" ORDER BY id")
	if err != nil {
		return nil, err
	}
	votes, err := v.queryStrings(ctx, "SELECT proposal, org, yes FROM weir_votes ORDER BY 1, 2")
	if err != nil {
		return nil, err
	}
	orgs, err := v.queryStrings(ctx, "SELECT org FROM weir_orgs WHERE state = 'member' ORDER BY 1")
	if err != nil {
		return nil, err
	}
	out := make([]proposal, len(rows))
	for i, r := range rows {
		p := proposal{By: r[1], Statement: r[2], State: r[3], Code: r[4], Ends: r[8] + " UTC"}
		for j, to := range map[int]*int64{0: &p.ID, 5: &p.Yes, 6: &p.No, 7: &p.Needed} {
			*to, _ = strconv.ParseInt(r[j], 10, 64)
		}
		voted := map[string]bool{}
		for _, w := range votes {
			if w[0] != r[0] {
				continue
			}
			voted[w[1]] = true
			if w[2] == "t" || w[2] == "true" {
				p.For = append(p.For, w[1])
			} else {
				p.Against = append(p.Against, w[1])
			}
		}
		for _, o := range orgs {
			if !voted[o[0]] {
				p.NotVoted = append(p.NotVoted, o[0])
			}
		}
		out[i] = p
	}
	return out, nil
}

// print prints a proposal as text.
func (v *orgAdmin) print(p *proposal) {
	state := p.State
	switch {
	case p.State == "open":
		state = fmt.Sprintf("open until %s, %d of %s", p.Ends, p.Yes,
			plural(p.Needed, "required vote", "required votes"))
	case p.Code != "":
		state += ": its statement was refused with " + p.Code
	}
	fmt.Fprintf(v.sh.out, "proposal %d by %s, %s\n  %s\n", p.ID, term.Printable(p.By), state,
		strings.ReplaceAll(term.Printable(p.Statement), "\n", "\n  "))
	fmt.Fprintf(v.sh.out, "  for: %s; against: %s", printableList(p.For), printableList(p.Against))
	if p.State == "open" {
		fmt.Fprintf(v.sh.out, "; not voted: %s", printableList(p.NotVoted))
	}
	fmt.Fprintln(v.sh.out)
}

func printableList(names []string) string {
	if len(names) == 0 {
		return "nobody"
	}
	slices.Sort(names)
	return term.Printable(strings.Join(names, ", "))
}

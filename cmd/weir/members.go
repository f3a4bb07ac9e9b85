package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"weir/internal/term"
)

// memberRow is one validator in the output of weir members.
type memberRow struct {
	Organisation string `json:"organisation"`
	Node         string `json:"node"`
	Validator    string `json:"validator"`
	State        string `json:"state"`
	Power        int64  `json:"power"`
	Percent      string `json:"percent"`
}

func membersCommand(sh *shell) *cobra.Command {
	return sh.adminCommand(&cobra.Command{
		Use:   "members",
		Short: "List the organisations of the network and their validators",
		Long: "Lists the validators with their shares of the voting power, and shows how many\n" +
			"organisations could halt the network. A block needs more than two thirds of the power.",
		Example: "  weir members\n  weir members --output json",
		Args:    cobra.NoArgs,
	}, func(ctx context.Context, v *orgAdmin, _ []string) error {
		rows, err := v.queryStrings(ctx, "SELECT o.org, v.node, v.validator, "+
			"coalesce(v.state, 'no validator'), coalesce(v.power, 0), coalesce(round("+
			"100.0 * v.power / nullif((SELECT sum(power) FROM weir_validators), 0), 1), 0) "+
			"FROM weir_orgs o LEFT JOIN weir_validators v "+
			"ON v.org = o.org AND (v.state <> 'gone' OR v.power > 0) "+
			"WHERE o.state = 'member' OR v.power > 0 ORDER BY 1, 2, 3")
		if err != nil {
			return err
		}
		members := make([]memberRow, len(rows))
		for i, r := range rows {
			power, _ := strconv.ParseInt(r[4], 10, 64)
			members[i] = memberRow{r[0], r[1], r[2], r[3], power, r[5]}
		}
		return sh.print(members, func() { printMembers(sh.out, members) })
	})
}

func printMembers(out io.Writer, members []memberRow) {
	cells := make([][]string, len(members))
	for i, s := range members {
		cells[i] = []string{
			term.Printable(s.Organisation), term.Printable(s.Node), s.Validator, s.State,
			strconv.FormatInt(s.Power, 10), s.Percent + " %",
		}
	}
	term.Table(out, []string{"organisation", "node", "validator", "state", "power", "part"}, cells,
		[]bool{false, false, false, false, true, true})
	if who := minHaltingOrgs(members); who > 0 {
		fmt.Fprintf(out, "%s could stop the network.\n",
			plural(int64(who), "organisation", "organisations together"))
	}
}

// minHaltingOrgs returns the smallest number of organisations that together have at least a third
// of the voting power, and can therefore halt the network.
func minHaltingOrgs(members []memberRow) int {
	of, all := map[string]int64{}, int64(0)
	for _, s := range members {
		of[s.Organisation] += s.Power
		all += s.Power
	}
	powers, n := slices.Sorted(maps.Values(of)), 0
	for have := int64(0); all > 0 && have*3 < all; n++ {
		have += powers[len(powers)-1-n]
	}
	return n
}

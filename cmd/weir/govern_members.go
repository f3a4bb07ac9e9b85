package main

import (
	"fmt"
	"strconv"

	"github.com/spf13/cobra"

	"weir/internal/term"
)

// seat is a validator as people see it.
type seat struct {
	Organisation string `json:"organisation"`
	Node         string `json:"node"`
	Validator    string `json:"validator"`
	State        string `json:"state"`
	Power        int64  `json:"power"`
	Percent      string `json:"percent"`
}

func (sh *governShell) membersCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "members",
		Short: "List the organisations of the network and their validators",
		Long: "Lists who validates, with what part of the voting power, and who may stop the network:\n" +
			"blocks need more than two thirds.",
		Example: "  weir members\n  weir members --output json",
		Args:    cobra.NoArgs,
	}
	v := sh.voter(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := v.connect(); err != nil {
			return err
		}
		defer v.client.Close()
		rows, err := v.table(cmd.Context(), "SELECT o.org, v.node, v.validator, "+
			"coalesce(v.state, 'no validator'), coalesce(v.power, 0), coalesce(round("+
			"100.0 * v.power / nullif((SELECT sum(power) FROM weir_validators), 0), 1), 0) "+
			"FROM weir_orgs o LEFT JOIN weir_validators v "+
			"ON v.org = o.org AND (v.state <> 'gone' OR v.power > 0) "+
			"WHERE o.state = 'member' OR v.power > 0 ORDER BY 1, 2, 3")
		if err != nil {
			return err
		}
		seats := make([]seat, len(rows))
		for i, r := range rows {
			power, _ := strconv.ParseInt(r[4], 10, 64)
			seats[i] = seat{r[0], r[1], r[2], r[3], power, r[5]}
		}
		return sh.Print(seats, func() { sh.printSeats(seats) })
	}
	return cmd
}

func (sh *governShell) printSeats(seats []seat) {
	cells := make([][]string, len(seats))
	for i, s := range seats {
		cells[i] = []string{
			term.Printable(s.Organisation), term.Printable(s.Node), s.Validator, s.State,
			strconv.FormatInt(s.Power, 10), s.Percent + " %",
		}
	}
	term.Table(sh.Out, []string{"organisation", "node", "validator", "state", "power", "part"}, cells,
		[]bool{false, false, false, false, true, true})
	if who := stoppers(seats); who > 0 {
		fmt.Fprintf(sh.Out, "%s could stop the network.\n",
			plural(int64(who), "organisation", "organisations together"))
	}
}

// stoppers is the least number of organisations that have a third of all power or more.
func stoppers(seats []seat) int {
	of, all := map[string]int64{}, int64(0)
	for _, s := range seats {
		of[s.Organisation] += s.Power
		all += s.Power
	}
	n := 0
	for have := int64(0); all > 0 && have*3 < all; n++ {
		most := ""
		for org, p := range of {
			if most == "" || p > of[most] {
				most = org
			}
		}
		have += of[most]
		delete(of, most)
	}
	return n
}

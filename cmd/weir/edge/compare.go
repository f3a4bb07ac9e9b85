package edge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"weir/cmd/internal/cli"
	"weir/edge/gateway"
	"weir/edge/settings"
	"weir/edge/source"
	"weir/internal/term"
)

// addDatabaseFlags adds the flags of the commands that inspect a database source without signing.
func (sh Shell) addDatabaseFlags(cmd *cobra.Command, l *sourceFlags) {
	l.key, l.role, l.source.OnConflict = "weir", settings.DefaultRole, settings.OnConflictReplace
	sh.NodeFlag(cmd, &l.nodes)
	cmd.Flags().StringVar(&l.source.Name, "name", "",
		"name of the source (default: its type, or all database sources of a file)")
	cmd.Flags().StringSliceVar(&l.source.To, "to", []string{"*"},
		"table of a source that is given by its address; can be repeated")
}

func (sh Shell) compareCommand() *cobra.Command {
	var l sourceFlags
	cmd := &cobra.Command{
		Use:   "compare FILE|ADDRESS",
		Short: "Compare the tables of a database source with the network",
		Long: "Reads each table from the database and the network, and prints their checksums and\n" +
			"some of the keys whose rows differ. While the source runs, such rows are read again once it\n" +
			"has caught up, so the database can stay in use. The exit status is 1 if a table differs or\n" +
			"cannot be compared. Nothing is changed.",
		Example: "  weir edge compare shop.toml\n" +
			"  weir edge compare postgres://shop@db.example/shop --name shop --to orders --output json",
		Args: cobra.ExactArgs(1),
		RunE: sh.withGateway(&l, func(ctx context.Context, g *gateway.Gateway) error {
			all, err := g.Compare(ctx, l.source.Name)
			if err != nil {
				return err
			}
			err = sh.Print(all, func() { sh.printComparisons(all) })
			for _, s := range all {
				if slices.ContainsFunc(s.Tables, func(c source.Comparison) bool { return !c.Equal }) {
					err = cmp.Or(err, cli.Silent(errors.New("the tables differ")))
				}
			}
			return err
		}),
	}
	sh.addDatabaseFlags(cmd, &l)
	return cmd
}

func (sh Shell) printComparisons(all []gateway.SourceComparison) {
	var rows [][]string
	var details []string
	for _, s := range all {
		for _, c := range s.Tables {
			if c.Problem != "" {
				rows = append(rows, []string{s.Source, c.Table, "", "", "", "", "not compared"})
				details = append(details, c.Table+": "+c.Problem)
				continue
			}
			result := "equal"
			switch {
			case !c.Equal:
				result = fmt.Sprintf("different rows: %d", c.Different)
			case c.Database != c.Network:
				result = "equal after catching up"
			}
			if c.Changing > 0 {
				result += fmt.Sprintf("; rows that kept changing: %d", c.Changing)
			}
			rows = append(rows, []string{
				s.Source, c.Table, strconv.FormatInt(c.Database.Rows, 10), c.Database.Sum[:8],
				strconv.FormatInt(c.Network.Rows, 10), c.Network.Sum[:8], result,
			})
			for _, d := range c.Examples {
				details = append(details, c.Table+": "+d.Key+": "+d.Reason)
			}
		}
	}
	term.Table(sh.Out, []string{
		"source", "table", "database rows", "checksum", "network rows", "checksum", "result",
	}, rows, []bool{false, false, true, false, true})
	for _, line := range details {
		fmt.Fprintln(sh.Out, term.Printable(line))
	}
}

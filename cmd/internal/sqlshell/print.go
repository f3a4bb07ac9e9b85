package sqlshell

import (
	"fmt"
	"io"
	"strings"

	"weir/client/api"
	"weir/cmd/internal/cli"
	"weir/internal/term"
)

// printAnswer writes what a session answered as psql does.
func printAnswer(out io.Writer, a *result) {
	for _, n := range a.Notices {
		fmt.Fprintln(out, n)
	}
	if len(a.Columns) == 0 {
		if a.Tag != "" {
			fmt.Fprintln(out, a.Tag)
		}
		return
	}
	printRows(out, a.Columns, a.Rows)
	fmt.Fprintf(out, "(%s)\n", cli.Count(len(a.Rows), "row"))
}

// PrintResult writes an answer as psql does.
func PrintResult(out io.Writer, res *api.Result) {
	printRows(out, res.Columns, res.Rows)
	for _, n := range res.Notices {
		fmt.Fprintf(out, "NOTICE: %s\n", n)
	}
	if res.Height == 0 { // a part of a statement
		fmt.Fprintf(out, "(%s)\n", cli.Count(len(res.Rows), "row"))
		return
	}
	fmt.Fprintf(out, "(%s, as of block %d)\n", cli.Count(len(res.Rows), "row"), res.Height)
}

func printRows(out io.Writer, columns []api.Column, values [][]*string) {
	header, right := make([]string, len(columns)), make([]bool, len(columns))
	for i, c := range columns {
		header[i], right[i] = c.Name, isNumber(c.Type)
	}
	term.Table(out, header, Texts(values), right)
}

// Texts returns rows with "" in place of NULL.
func Texts(values [][]*string) [][]string {
	rows := make([][]string, len(values))
	for i, r := range values {
		rows[i] = make([]string, len(r))
		for j, v := range r {
			if v != nil {
				rows[i][j] = *v
			}
		}
	}
	return rows
}

// isNumber reports whether values of a type are aligned at their right end.
func isNumber(sqlType string) bool {
	name, _, _ := strings.Cut(sqlType, "(")
	switch name {
	case "smallint", "integer", "bigint", "numeric", "real", "double precision":
		return true
	}
	return false
}

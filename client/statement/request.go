package statement

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"weir/client/api"
	"weir/internal/sqlquote"
	"weir/stream/catalog"
)

// Request selects a statement. Names are unquoted.
type Request struct {
	Schema string `json:"schema"`
	View   string `json:"view"`   // the closing view
	Column string `json:"column"` // its period column
	Period string `json:"period"` // a value of that column
	// Amounts are the columns that are summed, for each combination of the values of By.
	Amounts []string `json:"amounts"`
	By      []string `json:"by"`
}

// The parts of a statement, in their order. The first column of its answer has these numbers.
const (
	partLines = iota
	partAdjustments
	partTotals
	partFormulas
	partClosing
	parts
)

// Tables are the suffixes of the closing view's tables that a statement reads.
var Tables = []string{"_closed", "_settled", "_rules", "_periods"}

// SQL returns the query whose attested answer is the statement. Each row has the number of its part
// and a JSON object. The functions are qualified, so that nobody's overload can take their place.
func (r *Request) SQL() string {
	from := func(suffix, column string) string {
		return fmt.Sprintf("FROM %s WHERE %s = %s", r.table(suffix), sqlquote.Ident(column),
			sqlquote.Literal(r.Period))
	}
	lines, adjustments := from("_closed", r.Column), from("_settled", "settled_with")
	queries := [parts]string{
		partLines:       "SELECT * " + lines,
		partAdjustments: "SELECT * " + adjustments,
		partTotals:      r.totals(lines, adjustments),
		partFormulas: "SELECT kind, schema, name, owner, approvers, definition, decides " +
			from("_rules", "period") + " ORDER BY number",
		// The other columns tell how many rows the other parties have.
		partClosing: "SELECT closed_at::timestamptz(0)::text AS closed_at, height, rules, " +
			"failed_rows > 0 AS incomplete " + from("_periods", r.Column),
	}
	for part, query := range queries {
		queries[part] = fmt.Sprintf("SELECT %d, pg_catalog.to_json(r.*)::text FROM (%s) r", part, query)
	}
	return strings.Join(queries[:], "\nUNION ALL ")
}

func (r *Request) totals(lines, adjustments string) string {
	var by, inputs, outputs []string
	for _, name := range r.By {
		by = append(by, sqlquote.Ident(name))
	}
	inputs, outputs = append(inputs, by...), append(outputs, by...)
	for _, name := range r.Amounts {
		name = sqlquote.Ident(name)
		inputs = append(inputs, name)
		outputs = append(outputs, fmt.Sprintf("pg_catalog.sum(%s) AS %[1]s", name))
	}
	query := fmt.Sprintf("SELECT %s FROM (SELECT %s %s UNION ALL SELECT %[2]s %[4]s) u",
		strings.Join(outputs, ", "), strings.Join(inputs, ", "), lines, adjustments)
	if by != nil {
		query += fmt.Sprintf(" GROUP BY %s ORDER BY %[1]s", strings.Join(by, ", "))
	}
	return query
}

// Resolve completes a request for the closing view with a qualified name. relation fetches a
// definition. It need not be trusted, since the page shows whatever was requested.
func (r *Request) Resolve(name string, relation func(name string) (*api.Relation, error)) error {
	path := catalog.Dotted(name)
	if len(path) != 2 {
		return fmt.Errorf("give the closing view with its schema, such as clearing.bills, and not %q",
			name)
	}
	r.Schema, r.View = path[0], path[1]
	view, err := relation(r.table(""))
	if err != nil {
		return err
	}
	periods, err := relation(r.table("_periods"))
	if err != nil || len(periods.Columns) == 0 {
		return errors.Join(fmt.Errorf("%s is not a closing view", name), err)
	}
	isRules := func(c api.RelationColumn) bool { return c.Name == "rules" }
	if !slices.ContainsFunc(periods.Columns[1:], isRules) {
		return fmt.Errorf("%s is a closing view of protocol version 4, which has no statements. On "+
			"version 5, call create_closing_view for it again in a script, which gives statements to the "+
			"periods that are closed afterwards. %s", name, r.olderPeriods())
	}
	if r.Column = periods.Columns[0].Name; r.Amounts != nil {
		return nil
	}
	for i, c := range view.Columns {
		kind, _, _ := strings.Cut(c.Type, "(")
		if slices.Contains(numberTypes, kind) && !slices.Contains(view.Key, i) {
			r.Amounts = append(r.Amounts, c.Name)
		}
	}
	return nil
}

// olderPeriods says what takes the place of a statement for a period that has recorded no rules.
func (r *Request) olderPeriods() string {
	return "For earlier periods, use weir prove on a query of " + r.table("_closed")
}

var numberTypes = []string{"smallint", "integer", "bigint", "numeric", "real", "double precision"}

func (r *Request) table(suffix string) string {
	return sqlquote.Ident(r.Schema) + "." + sqlquote.Ident(r.View+suffix)
}

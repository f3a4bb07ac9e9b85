package joint

import (
	"fmt"
	"slices"
	"strings"

	"weir/app/rules"
	"weir/app/tx"
	"weir/internal/sqlquote"
	"weir/internal/txt"
	"weir/stream/catalog"
)

// Closing writes the statements of close_period. Periods are given as text.
type Closing struct {
	Source *catalog.Relation
	// Final is unset for a view that protocol version 4 has defined, and that has no further Parts.
	Final bool
	// Parts are the view's relations. They include itself, the view of its open adjustments, and its
	// tables of closed rows, periods and settled adjustments.
	Parts                                []uint32
	View, Open, Closed, Periods, Settled uint32

	view   closingView
	period catalog.Column
}

// ClosePeriod returns the Closing of a view, unless create_closing_view has to be called first.
func ClosePeriod(cat *catalog.Catalog, view string) (*Closing, *tx.Reject) {
	def := cat.Find(view)
	if def == nil {
		return nil, tx.RejectSQL("42P01", txt.Sprintf("relation %q does not exist", view))
	}
	v := closingView{cat, def.Named()}
	from := v.source()
	if from == nil {
		rej := tx.RejectSQL("42809", txt.Sprintf("%q is not a closing view", view))
		rej.Hint = "CALL create_closing_view(name, source, period) creates one. Its tables must keep " +
			"its name, followed by " + closedSuffix + " and " + periodsSuffix + "."
		return nil, rej
	}
	if len(visibleColumns(from)) != len(visibleColumns(v.definition())) {
		rej := tx.RejectSQL("55000", txt.Sprintf("%q lacks columns of its source %q", view, from.Name))
		rej.Hint = "Call create_closing_view again, which adds them."
		return nil, rej
	}
	c := &Closing{Source: from, view: v, period: v.part(periodsSuffix).Columns[0]}
	c.View, c.Closed, c.Periods = def.ID, v.part(closedSuffix).ID, v.part(periodsSuffix).ID
	if rej := v.checkColumns(from); rej != nil {
		return nil, rej
	}
	if c.Final = v.part(closedSuffix).Final() || v.settles(); !c.Final {
		return c, nil
	}
	return c, c.findParts()
}

func (c *Closing) findParts() *tx.Reject {
	v := c.view
	for _, suffix := range []string{
		"", adjustmentsSuffix, closedSuffix, periodsSuffix, settledSuffix, failedSuffix, rulesSuffix,
	} {
		def := v.part(suffix)
		if def == nil || def.Kind != catalog.View && !def.Final() || !v.settles() {
			rej := tx.RejectSQL("55000", txt.Sprintf("closing view %q is incomplete", v.name.Name))
			rej.Hint = "Call create_closing_view again."
			return rej
		}
		if slices.ContainsFunc(def.Triggers(), func(t catalog.Trigger) bool { return t.Before }) {
			rej := tx.RejectSQL("42809", txt.Sprintf("a BEFORE trigger of %q could change what is closed",
				def.Name))
			rej.Hint = "Drop it, or use an AFTER trigger."
			return rej
		}
		c.Parts = append(c.Parts, def.ID)
	}
	c.Open, c.Settled = v.part(adjustmentsSuffix).ID, v.part(settledSuffix).ID
	return nil
}

// Renewing reports whether the view of the open adjustments still has its query of protocol
// version 4, which would go on showing those that are settled.
func (c *Closing) Renewing() bool {
	return !slices.Contains(c.view.part(adjustmentsSuffix).Inputs, c.Settled)
}

func (c *Closing) rows(period string) string {
	return fmt.Sprintf("FROM %s WHERE %s = %s", qualified(c.view.cat, c.Source.Named()),
		sqlquote.Ident(c.period.Name), sqlquote.Literal(period))
}

// Count returns the query that counts the rows of a period.
func (c *Closing) Count(period string) string { return "SELECT count(*) " + c.rows(period) }

// CountAll returns the query that counts the rows of all periods.
func (c *Closing) CountAll() string {
	return "SELECT count(*) FROM " + qualified(c.view.cat, c.Source.Named())
}

// Column returns the name of the column with the period.
func (c *Closing) Column() string { return c.period.Name }

// Select returns the query for the row that Record would insert, or for its first values.
func (c *Closing) Select(period string, values ...string) string {
	list := append([]string{sqlquote.Literal(period)}, values...)
	for i := range list {
		list[i] += "::" + columnType(c.view.cat, c.view.part(periodsSuffix).Columns[i])
	}
	return "SELECT " + strings.Join(list, ", ")
}

// CountListed returns the query that tells whether a period is closed.
func (c *Closing) CountListed(period string) string {
	return fmt.Sprintf("%s WHERE %s = %s", c.CountClosed(), sqlquote.Ident(c.period.Name),
		sqlquote.Literal(period))
}

// MaxRecordedFormula is the length in bytes from which a closing cuts the text of a definition.
const MaxRecordedFormula = 256 << 10

// RecordRules returns the statement that records the definitions behind a period.
func (c *Closing) RecordRules(period string, objects []rules.Rule) string {
	var rows []string
	for _, r := range slices.Backward(objects) { // views before their inputs
		add := func(kind, text string) {
			if len(text) > MaxRecordedFormula {
				text = strings.ToValidUTF8(text[:MaxRecordedFormula], "") + " ..."
			}
			rows = append(rows, fmt.Sprintf("(%s, %d, %s, ARRAY[%s]::text[], %s, %t)",
				sqlquote.Literal(period), len(rows)+1, literals([]string{kind, r.Schema, r.Name, r.Owner}),
				literals(r.Approvers), sqlquote.Literal(text), r.Decides))
		}
		if add(r.Kind, r.SQL); r.Unknown {
			add(rules.UnknownKind, "-- It is not known what has computed its earlier rows.")
		}
		for _, f := range r.Earlier {
			add("earlier formula of "+r.Kind, f.SQL)
		}
	}
	return fmt.Sprintf("INSERT INTO %s (period, number, kind, schema, name, owner, approvers, "+
		"definition, decides) VALUES %s", c.view.partName(rulesSuffix), strings.Join(rows, ", "))
}

// CountClosed returns the query that counts the closed periods.
func (c *Closing) CountClosed() string {
	return "SELECT count(*) FROM " + c.view.partName(periodsSuffix)
}

// Copy returns the statement that copies the rows of a period.
func (c *Closing) Copy(period string) string {
	return fmt.Sprintf("INSERT INTO %s (%s) SELECT %[2]s %s", c.view.partName(closedSuffix),
		columnList(visibleColumns(c.Source)), c.rows(period))
}

// Adjustments returns the open adjustments as an item of FROM: their view, or else its query.
func (c *Closing) Adjustments(materialized bool) string {
	if materialized {
		return c.view.partName(adjustmentsSuffix)
	}
	return "(" + c.view.adjustments(c.Source, c.period) + ") a"
}

// PeriodsOf returns the query for the periods that have adjustments, as texts and as values, from
// the last one. If the adjustments are too many to be read, it is for all closed periods.
func (c *Closing) PeriodsOf(adjustments string, tooMany bool) string {
	if tooMany {
		adjustments = c.view.partName(periodsSuffix)
	}
	return fmt.Sprintf("SELECT p::text, p FROM (SELECT DISTINCT %s FROM %s) d (p) ORDER BY 2 DESC",
		sqlquote.Ident(c.period.Name), adjustments)
}

// Settle returns the statement that settles adjustments with a period: those of some periods, or
// else all.
func (c *Closing) Settle(adjustments, period string, only []string) string {
	text := fmt.Sprintf("INSERT INTO %s (settled_with, row_change, %s) SELECT %s, row_change, %[2]s "+
		"FROM %[4]s", c.view.partName(settledSuffix), columnList(visibleColumns(c.Source)),
		sqlquote.Literal(period), adjustments)
	if len(only) == 0 {
		return text
	}
	return fmt.Sprintf("%s WHERE %s IN (%s)", text, sqlquote.Ident(c.period.Name), literals(only))
}

// Record returns the statement that lists a period as closed. The values are literals.
func (c *Closing) Record(period string, values ...string) string {
	return fmt.Sprintf("INSERT INTO %s (%s, closed_at, row_count, height, rules, inputs, "+
		"failed_rows) VALUES (%s, %s)", c.view.partName(periodsSuffix),
		sqlquote.Ident(c.period.Name), sqlquote.Literal(period), strings.Join(values, ", "))
}

// FailedRows counts failed rows that a period lacks.
type FailedRows struct {
	catalog.Failure
	SQLState string
	// Producers have sent the rows if Traced is set. Otherwise they own the inputs.
	Producers []string
	Traced    bool
}

// Key is equal for the rows that are counted together.
func (f FailedRows) Key() string {
	return fmt.Sprintf("%d %s %t %s", f.View.ID, f.SQLState, f.Traced, literals(f.Producers))
}

// RecordFailure returns the statement that records failed rows of a period.
func (c *Closing) RecordFailure(period string, f FailedRows) string {
	view := c.view.cat.SchemaName(f.View.Schema) + "." + f.View.Name
	return fmt.Sprintf("INSERT INTO %s (%s, view, sqlstate, producers, row_count, traced) "+
		"VALUES (%s, nullif(%s, ''), ARRAY[%s]::text[], %d, %t)", c.view.partName(failedSuffix),
		sqlquote.Ident(c.period.Name), literals([]string{period, view}), sqlquote.Literal(f.SQLState),
		literals(f.Producers), f.Rows, f.Traced)
}

func literals(texts []string) string {
	list := make([]string, len(texts))
	for i, text := range texts {
		list[i] = sqlquote.Literal(text)
	}
	return strings.Join(list, ", ")
}

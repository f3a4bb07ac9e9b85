package joint

import (
	"fmt"
	"strings"

	"weir/internal/sqlquote"
	"weir/stream/catalog"
)

// legacyStatements defines a closing view without feature.FinalPeriods.
func (v closingView) legacyStatements(from *catalog.Relation, period catalog.Column) []string {
	closed, periods := v.partName(closedSuffix), v.partName(periodsSuffix)
	columns := visibleColumns(from)
	var out, definitions []string
	for _, c := range columns {
		definitions = append(definitions, columnDefinition(v.cat, c))
		if v.part("") != nil && !hasColumn(v.part(closedSuffix).Columns, c.Name) {
			out = append(out, "ALTER TABLE "+closed+" ADD COLUMN "+columnDefinition(v.cat, c))
		}
	}
	if v.part("") == nil {
		out = []string{
			"CREATE TABLE " + closed + " (" + strings.Join(definitions, ", ") + ")",
			"CREATE TABLE " + periods + " (" + columnDefinition(v.cat, period) +
				" PRIMARY KEY, closed_at timestamptz NOT NULL, row_count bigint NOT NULL)",
			"REVOKE SELECT ON " + closed + ", " + periods + " FROM PUBLIC",
		}
	}
	outputs, groups, changes := differences(columns, v.key(from, period),
		func(c catalog.Column) string {
			return "coalesce(sum(row_change * " + sqlquote.Ident(c.Name) + "), 0)"
		})
	return append(out, v.viewStatement(from, period), fmt.Sprintf(
		"CREATE OR REPLACE MATERIALIZED VIEW %s AS SELECT sum(row_change) AS row_change, %s "+
			"FROM (SELECT -1 AS row_change, %s FROM %s UNION ALL SELECT 1, %[3]s FROM %[5]s s WHERE %s) d "+
			"GROUP BY %s HAVING sum(row_change) <> 0%s",
		v.partName(adjustmentsSuffix), outputs, columnList(columns), closed,
		qualified(v.cat, from.Named()), v.inClosedPeriod(period), groups, changes))
}

// LegacyStatements closes a period of a view that is not Final.
func (c *Closing) LegacyStatements(period string) []string {
	return []string{
		fmt.Sprintf("INSERT INTO %s VALUES (%s, now(), (%s))", c.view.partName(periodsSuffix),
			sqlquote.Literal(period), c.Count(period)),
		c.Copy(period),
	}
}

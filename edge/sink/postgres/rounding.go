package postgres

import (
	"context"
	"fmt"
	"regexp"

	"github.com/jackc/pgx/v5"

	"weir/client/api"
	"weir/edge/sink"
)

// conversion is a column that has another type in the table, to which PostgreSQL silently rounds.
type conversion struct {
	column int
	to     string
}

// roundingType matches the numeric and temporal types, and arrays of them.
var roundingType = regexp.MustCompile(
	`^(smallint|integer|bigint|numeric|real|double|date|time|timestamp|interval)\b`)

func (t *Target) readConversions(ctx context.Context) (out []conversion, err error) {
	rows, err := t.tx.Query(ctx, "SELECT attname::text, format_type(atttypid, atttypmod) "+
		"FROM pg_attribute WHERE attrelid = to_regclass($1) AND NOT attisdropped", t.sql.table)
	if err != nil {
		return nil, err
	}
	var name, to string
	_, err = pgx.ForEachRow(rows, []any{&name, &to}, func() error {
		for i, c := range t.rel.Columns {
			if c.Name == name && c.Type != to && roundingType.MatchString(c.Type) &&
				roundingType.MatchString(to) {
				out = append(out, conversion{i, to})
			}
		}
		return nil
	})
	return out, err
}

// checkExact fails if the table would round a value of a new row.
func (t *Target) checkExact(ctx context.Context, changes []api.RowChange) error {
	for _, c := range t.conversions {
		var values []*string
		for _, change := range changes {
			if change.Diff > 0 {
				values = append(values, change.Row[c.column])
			}
		}
		from := t.rel.Columns[c.column]
		var rounded *string
		err := t.tx.QueryRow(ctx, fmt.Sprintf("SELECT min(v) FROM unnest($1::text[]) v "+
			"WHERE v::%[1]s::%[2]s::%[1]s <> v::%[1]s", from.Type, c.to), values).Scan(&rounded)
		if err != nil {
			return classify(err)
		}
		if rounded != nil {
			return sink.Permanent("column %q of table %s has type %s, which would round %.60s: change its "+
				"type to %s", from.Name, t.sql.table, c.to, *rounded, from.Type)
		}
	}
	return nil
}

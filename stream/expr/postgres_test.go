package expr_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/jackc/pgx/v5/pgconn"

	"weir/stream/streamtest/postgres"
)

// pgTypes names the types by their object ids.
var pgTypes = map[uint32]string{
	16: "bool", 17: "bytea", 20: "int8", 21: "int2", 23: "int4", 25: "text", 700: "float4",
	701: "float8", 1082: "date", 1083: "time", 1114: "timestamp", 1184: "timestamptz",
	1186: "interval", 1700: "numeric", 2950: "uuid", 3802: "jsonb",
	1000: "bool[]", 1001: "bytea[]", 1016: "int8[]", 1005: "int2[]", 1007: "int4[]",
	1009: "text[]", 1021: "float4[]", 1022: "float8[]", 1182: "date[]", 1183: "time[]",
	1115: "timestamp[]", 1185: "timestamptz[]", 1187: "interval[]", 1231: "numeric[]",
	2951: "uuid[]", 3807: "jsonb[]",
	3904: "int4range", 3905: "int4range[]", 3926: "int8range", 3927: "int8range[]",
	3906: "numrange", 3907: "numrange[]", 3912: "daterange", 3913: "daterange[]",
	3908: "tsrange", 3909: "tsrange[]", 3910: "tstzrange", 3911: "tstzrange[]",
	4451: "int4multirange", 6150: "int4multirange[]",
	4536: "int8multirange", 6157: "int8multirange[]",
	4532: "nummultirange", 6151: "nummultirange[]",
	4535: "datemultirange", 6155: "datemultirange[]",
	4533: "tsmultirange", 6152: "tsmultirange[]",
	4534: "tstzmultirange", 6153: "tstzmultirange[]",
}

// askPostgres evaluates t there.
func askPostgres(t interface{ Fatalf(string, ...any) }, c *pgconn.PgConn, tm term) answer {
	results, err := c.Exec(context.Background(), "SELECT "+tm.sql()).ReadAll()
	var pgErr *pgconn.PgError
	if errors.As(err, &pgErr) {
		return answer{state: pgErr.Code}
	}
	if err != nil {
		t.Fatalf("%s: %v", tm.sql(), err)
	}
	r := results[0]
	a := answer{typ: pgTypes[r.FieldDescriptions[0].DataTypeOID]}
	if cell := r.Rows[0][0]; cell == nil {
		a.null = true
	} else {
		a.text = string(cell)
	}
	return a
}

// TestPostgresGolden: PostgreSQL gives the golden answers, except to the listed differences.
func TestPostgresGolden(t *testing.T) {
	c := postgres.Start(t)
	datadriven.Walk(t, "testdata/golden", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			want := strings.Split(strings.TrimSuffix(d.Expected, "\n"), "\n")
			for i, line := range strings.Split(d.Input, "\n") {
				tm, err := parseTerm(line)
				if err != nil || i >= len(want) {
					d.Fatalf(t, "%s: %v", line, err)
				}
				got := askPostgres(t, c, tm).String()
				if same := got == want[i]; same != (d.Cmd == "eval") {
					t.Errorf("%s: %s: %s\nPostgreSQL: %s\ngolden:     %s", d.Pos, d.Cmd, tm.sql(),
						got, want[i])
				}
			}
			return d.Expected
		})
	})
}

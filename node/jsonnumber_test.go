package node_test

import (
	"strings"
	"testing"
)

// TestFloatsInJSONKeepTheirValue checks that floats keep their exact value in jsonb, in tables,
// streams and views.
func TestFloatsInJSONKeepTheirValue(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator for some seconds")
	}
	c := newNetwork(t).connect(t)
	execAll(t, c,
		"CREATE TABLE facts (id int PRIMARY KEY, f float8, j jsonb)",
		"CREATE STREAM told (j jsonb, at timestamptz, WATERMARK FOR at AS at)",
		"CREATE MATERIALIZED VIEW seen AS SELECT id, to_jsonb(f) AS j, jsonb_build_array(f) AS b "+
			"FROM facts",
		"CREATE MATERIALIZED VIEW listed AS SELECT jsonb_agg(f) AS j FROM facts",
		"INSERT INTO facts VALUES (1, 6.62607015e-34, '6.62607015e-34')",
		"INSERT INTO told VALUES ('6.62607015e-34', '2024-01-01')")
	var got string
	err := c.QueryRow(t.Context(), "SELECT concat_ws(' ', f.j, t.j, s.j, s.b, l.j) "+
		"FROM facts f, told t, seen s, listed l").Scan(&got)
	exact := "0." + strings.Repeat("0", 33) + "662607015"
	list := "[" + exact + "]"
	want := strings.Join([]string{exact, exact, exact, list, list}, " ")
	if err != nil || got != want {
		t.Errorf("%s, %v", got, err)
	}
}

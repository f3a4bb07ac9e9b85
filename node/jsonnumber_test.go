package node_test

import (
	"strings"
	"testing"
)

// TestFloatsInJSONByVersion checks that floats keep their exact value in jsonb from protocol
// version 2 on, and that version 1 still rounds them, in tables, streams and views.
func TestFloatsInJSONByVersion(t *testing.T) {
	if testing.Short() {
		t.Skip("runs validators for some seconds")
	}
	zeros := "0." + strings.Repeat("0", 33)
	for version, want := range map[uint32]string{1: zeros + "66261", 2: zeros + "662607015"} {
		n := makeNetworkOf(t, version, func(*parameters) {})
		n.start(t)
		c := n.connect(t)
		for _, text := range []string{
			"CREATE TABLE facts (id int PRIMARY KEY, f float8, j jsonb)",
			"CREATE STREAM told (j jsonb, at timestamptz, WATERMARK FOR at AS at)",
			"CREATE MATERIALIZED VIEW seen AS SELECT id, to_jsonb(f) AS j, jsonb_build_array(f) AS b " +
				"FROM facts",
			"CREATE MATERIALIZED VIEW listed AS SELECT jsonb_agg(f) AS j FROM facts",
			"INSERT INTO facts VALUES (1, 6.62607015e-34, '6.62607015e-34')",
			"INSERT INTO told VALUES ('6.62607015e-34', '2024-01-01')",
		} {
			if _, err := c.Exec(t.Context(), text); err != nil {
				t.Fatalf("version %d: %s: %v", version, text, err)
			}
		}
		var got string
		err := c.QueryRow(t.Context(), "SELECT concat_ws(' ', f.j, t.j, s.j, s.b, l.j) "+
			"FROM facts f, told t, seen s, listed l").Scan(&got)
		list := "[" + want + "]"
		if want := strings.Join([]string{want, want, want, list, list}, " "); err != nil || got != want {
			t.Errorf("version %d: %s, %v", version, got, err)
		}
	}
}

package machine_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/stream/engine"
	"weir/stream/sql/parse"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
)

// refusal returns the error from binding or evaluating a query, or "" if there is none.
func refusal(query string) string {
	m := machine.New(engine.Limits{})
	p, err := m.Bind(query)
	if err != nil {
		return err.Error()
	}
	rows, err := m.Query(p)
	switch {
	case err != nil:
		return err.Error()
	case rows.Fault != nil:
		return rows.Fault.SQLState
	}
	return ""
}

// TestBuiltJSONHasALimitedDepth checks that every way of nesting a document enforces MaxJSONDepth.
// Otherwise repeated updates could build a document that causes unbounded recursion.
func TestBuiltJSONHasALimitedDepth(t *testing.T) {
	for _, deeper := range []string{
		"jsonb_build_array(j)", "jsonb_build_object('k', j)", "jsonb_set('[1]', '{0}', j)",
		"jsonb_insert('[1]', '{0}', j)", "to_jsonb(ARRAY[j])", "to_jsonb(ROW(j))", "j || '[]'",
		"jsonb_agg(j)", "jsonb_object_agg('k', j)", "jsonb_path_query_array(j, '$')",
		"('[' || j::text || ']')::jsonb",
	} {
		for _, depth := range []int{value.MaxJSONDepth - 1, value.MaxJSONDepth} {
			refused := depth == value.MaxJSONDepth
			got := refusal(fmt.Sprintf("SELECT %s FROM (VALUES ('%s1%s'::jsonb)) t (j)", deeper,
				strings.Repeat(`{"k":`, depth), strings.Repeat("}", depth)))
			if refused && !strings.Contains(got, "54001") || !refused && got != "" {
				t.Errorf("%s of depth %d: %q", deeper, depth, got)
			}
		}
	}
}

func TestPatternDepthAtItsEdge(t *testing.T) {
	nested := func(depth int) string {
		return refusal("WITH t (ts) AS (VALUES (timestamp '2026-01-01')) SELECT * FROM t " +
			"MATCH_RECOGNIZE (ORDER BY ts MEASURES count(*) AS n PATTERN " + strings.Repeat("(", depth) +
			"A" + strings.Repeat(")", depth) + " DEFINE A AS true)")
	}
	if got := nested(parse.MaxPatternDepth); got != "" {
		t.Error(got)
	}
	if got := nested(parse.MaxPatternDepth + 1); !strings.Contains(got, "54001") {
		t.Errorf("one level more: %q", got)
	}
}

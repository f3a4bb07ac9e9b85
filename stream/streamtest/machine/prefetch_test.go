package machine_test

import (
	"testing"

	"weir/stream/batch"
	"weir/stream/engine"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
)

// walkers lists views whose operators scan their state with cursors.
var walkers = map[string]string{
	"min":     "SELECT id / 1000 AS g, min(v) AS m FROM t GROUP BY 1",
	"max":     "SELECT id / 1000 AS g, max(v) AS m FROM t GROUP BY 1",
	"kinds":   "SELECT k, count(DISTINCT v) AS n FROM s GROUP BY k",
	"ordered": "SELECT k, array_agg(v ORDER BY v) AS vs FROM s GROUP BY k",
	"top": `SELECT k, v FROM (SELECT k, v, row_number() OVER (PARTITION BY k ORDER BY v) AS r
		FROM s) x WHERE r <= 9`,
	"lag":      "SELECT k, ts, lag(v) OVER (PARTITION BY k ORDER BY ts) AS l FROM s",
	"sessions": "SELECT k, v, window_end FROM SESSION(s, ts, INTERVAL '1 hour', k)",
	"session groups": `SELECT k, count(*) AS n FROM SESSION(s, ts, INTERVAL '1 hour', k)
		GROUP BY k, window_start, window_end`,
	"pattern": `SELECT * FROM s MATCH_RECOGNIZE (PARTITION BY k ORDER BY ts MEASURES LAST(v) AS l
		PATTERN (A B) WITHIN INTERVAL '1 hour' DEFINE B AS B.v < A.v)`,
	"as of": "SELECT s.k, s.v, u.v AS w FROM s ASOF JOIN u ON s.k = u.k AND s.ts >= u.ts",
}

// TestWalkersPrefetch checks that a step whose keys are spread over an evicted state reads from the
// store only a few times, rather than once per key.
func TestWalkersPrefetch(t *testing.T) {
	const keys, touched, hour = 8000, 40, int64(3_600_000_000)
	const apart = 2 * keys / touched
	for name, query := range walkers {
		t.Run(name, func(t *testing.T) {
			m := machine.New(engine.Limits{})
			m.Leaving = true
			err := m.Exec(`CREATE STREAM s (k int, ts timestamp, v int, WATERMARK FOR ts AS ts);
				CREATE STREAM u (k int, ts timestamp, v int, WATERMARK FOR ts AS ts);
				CREATE TABLE t (id int PRIMARY KEY, ts timestamp, v int);
				CREATE MATERIALIZED VIEW v AS ` + query)
			if err != nil {
				t.Fatal(err)
			}
			step := func(in map[string]machine.Input) {
				if _, err := m.Step(in); err != nil {
					t.Fatal(err)
				}
			}
			rows := func(relation string, from, by int, time int64) {
				b := spread(m.Types(relation), from, 2*keys, by, time)
				step(map[string]machine.Input{relation: {Rows: b}})
			}
			for _, relation := range []string{"t", "s", "u"} {
				rows(relation, 0, 2, 9*hour)
				rows(relation, 201, apart, 0)
			}
			before := m.Reads.Waits.Load()
			rows("t", 501, 1000, 9*hour+1)
			rows("s", 100, apart, 9*hour+1)
			rows("u", 300, apart, 9*hour+1)
			mark := machine.Input{Mark: 5 * hour, HasMark: true} // frees the early rows
			step(map[string]machine.Input{"s": mark, "u": mark})
			waits, chunks := m.Reads.Waits.Load()-before, m.Reads.Chunks.Load()
			if chunks < touched/2 || waits > touched/3 {
				t.Errorf("%d chunks in %d reads", chunks, waits)
			}
		})
	}
}

// spread builds rows of a key, a time and the key again, followed by a stream's hidden columns.
func spread(types []value.Type, from, to, by int, time int64) *batch.Batch {
	b := &batch.Batch{AppendOnly: true}
	for _, t := range types {
		b.Cols = append(b.Cols, value.NewVec(t, 0))
	}
	for k := from; k < to; k += by {
		for i, v := range b.Cols {
			switch {
			case i == 1:
				v.AppendInt(time)
			case i < 3:
				v.AppendInt(int64(k))
			default:
				v.AppendNull()
			}
		}
		b.Len++
	}
	return b
}

package queryfuzz

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
)

type generator struct{ *rand.Rand }

// size returns a number up to most. Its logarithm has a density that rises towards that limit.
func (g generator) size(most int) int {
	return int(math.Pow(float64(most), math.Sqrt(g.Float64())))
}

func (g generator) pick(list ...string) string { return list[g.IntN(len(list))] }

// list joins n copies of a format, in which # stands for the number of the copy.
func list(n int, format, separator string) string {
	items := make([]string, n)
	for i := range items {
		items[i] = strings.ReplaceAll(format, "#", fmt.Sprint(i+1))
	}
	return strings.Join(items, separator)
}

// fill replaces the placeholders of a template. Each is a size, or calls for nested SQL.
func (g generator) fill(template string, depth int) string {
	var out strings.Builder
	for {
		before, rest, found := strings.Cut(template, "<<")
		if out.WriteString(before); !found {
			return out.String()
		}
		var name string
		name, template, _ = strings.Cut(rest, ">>")
		out.WriteString(g.placeholder(name, depth))
	}
}

func (g generator) placeholder(name string, depth int) string {
	if format, ok := strings.CutPrefix(name, "many "); ok { // the last character separates them
		last := len(format) - 1
		if format[last] == ',' {
			return list(g.size(400), format[:last], ",")
		}
		return list(g.size(100), format[:last], format[last:]) // operators nest at most 128 deep
	}
	switch name {
	case "rows":
		return fmt.Sprint(g.size(5_000_000))
	case "some":
		return fmt.Sprint(g.size(30_000))
	case "few":
		return fmt.Sprint(g.size(200))
	case "bytes":
		return fmt.Sprint(g.size(4_000_000))
	case "text":
		if depth <= 0 {
			return "s"
		}
		return g.fill(g.pick(texts...), g.IntN(depth))
	case "aggregate":
		return g.fill(g.pick(aggregates...), depth)
	case "frame":
		return g.fill(g.pick(frames...), depth)
	case "input":
		if depth <= 0 {
			return "(" + g.fill(g.pick(sources...), 0) + ")"
		}
		return "(" + g.fill(g.pick(operators...), depth-1) + ")"
	case "operand":
		return g.fill(g.pick(texts...), 2)
	}
	panic("queryfuzz: unknown placeholder " + name)
}

// query returns a SELECT with a small or a large result.
func (g generator) query() string {
	return g.fill(g.pick(
		"SELECT count(*), max(length(s)) FROM <<input>> q",
		"SELECT count(*), max(length(s)) FROM <<input>> q",
		"SELECT * FROM <<input>> q",
		"SELECT * FROM <<input>> q ORDER BY s DESC LIMIT <<rows>>",
		"SELECT <<many s || # AS c#,>> FROM <<input>> q",
	), []int{1, 1, 2, 2, 3}[g.IntN(5)])
}

// Every source and operator has the columns k and g, which are integers, and the text s.
var sources = []string{
	"SELECT k, k % <<some>> AS g, md5(k::text) AS s FROM generate_series(1, <<rows>>) k",
	"SELECT k, k % <<few>> AS g, md5(k::text) AS s FROM generate_series(1, <<some>>) k",
	"SELECT k, k % 2 AS g, repeat('w', <<bytes>>) || k AS s FROM generate_series(1, <<some>>) k",
	// Its first rows mislead whatever adapts to the width of rows.
	"SELECT k, 0 AS g, repeat('w', CASE WHEN k > <<some>> THEN <<bytes>> ELSE 1 END) AS s " +
		"FROM generate_series(1, <<rows>>) k",
	"SELECT k, g, s FROM narrow",
	"SELECT k, g, s FROM wide",
	"SELECT k, g, filled AS s FROM altered",
	"SELECT k, g, s FROM events",
}

var texts = []string{
	"repeat(<<text>>, <<some>>)",
	"lpad(<<text>>, <<rows>>, 'ab')",
	"(<<text>> || repeat('c', <<bytes>>))",
	"concat(<<text>>, <<text>>, <<text>>)",
	"concat_ws(<<text>>, k, g, k, g, k, g, k, g)",
	"replace(<<text>>, 'a', repeat('a', <<some>>))",
	"regexp_replace(<<text>>, '.', repeat('r', <<some>>), 'g')",
	"CASE WHEN k % 7 = 0 THEN <<text>> ELSE repeat('e', <<bytes>>) END",
	"coalesce(nullif(<<text>>, s), repeat('n', <<bytes>>))",
	"array_fill(<<text>>, ARRAY[<<some>>])::text",
	"array_to_string(string_to_array(<<text>>, NULL), '----')",
	"array_to_string(regexp_split_to_array(<<text>>, ''), ',')",
	"to_jsonb(string_to_array(<<text>>, NULL))::text",
	"jsonb_pretty(('[' || repeat('[1],', <<bytes>>) || k || ']')::jsonb)",
	"jsonb_build_object('a', <<text>>, 'b', <<text>>)::text",
	"ROW(ROW(ROW(<<text>> || '\"', s)))::text",
	"encode(convert_to(<<text>>, 'UTF8'), 'hex')",
	"format('%*s', <<rows>>, <<text>>)",
	"upper(reverse(<<text>>))",
	"position(repeat('w', <<bytes>>) || 'x' IN <<text>>)::text",
}

var aggregates = []string{
	"string_agg(s, ',')", "array_agg(s)", "jsonb_agg(s)", "jsonb_object_agg(k, s)", "max(s)",
	"array_agg(k)", "variance(k::float8)", "count(s)",
}

var frames = []string{
	"(ORDER BY k)", "()", "(PARTITION BY g ORDER BY k)",
	"(ORDER BY s ROWS BETWEEN <<some>> PRECEDING AND <<some>> FOLLOWING)",
	"(ORDER BY k ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING EXCLUDE CURRENT ROW)",
}

var operators = []string{
	"SELECT k, g, <<operand>> AS s FROM <<input>> q",
	"SELECT k, g, <<operand>> AS s FROM <<input>> q",
	"SELECT k, g, s FROM <<input>> q WHERE length(<<operand>>) > g",
	"SELECT k, g, (<<aggregate>> OVER <<frame>>)::text AS s FROM <<input>> q",
	"SELECT k, g, (<<aggregate>> OVER <<frame>>)::text AS s FROM <<input>> q",
	"SELECT k, g, first_value(s) OVER <<frame>> AS s FROM <<input>> q",
	"SELECT k, g, (<<many length(lag(s, #) OVER w)+>>)::text AS s FROM <<input>> q " +
		"WINDOW w AS <<frame>>",
	"SELECT k, ntile(5) OVER (ORDER BY s) AS g, s FROM <<input>> q",
	"SELECT min(k) AS k, g, <<aggregate>>::text AS s FROM <<input>> q GROUP BY g",
	"SELECT 1 AS k, 1 AS g, <<aggregate>>::text AS s FROM <<input>> q",
	"SELECT k, 1 AS g, (<<many count(DISTINCT s || #)+>>)::text AS s FROM <<input>> q GROUP BY k",
	"SELECT k, 1 AS g, (<<many variance(g * #.0::float8)+>>)::text AS s FROM <<input>> q GROUP BY k",
	"SELECT 1 AS k, g, mode() WITHIN GROUP (ORDER BY s) AS s FROM <<input>> q GROUP BY g",
	"SELECT k, g, s FROM <<input>> q GROUP BY CUBE (k, g, s)",
	"SELECT DISTINCT k, g, s FROM <<input>> q",
	"SELECT DISTINCT ON (g) k, g, s FROM <<input>> q ORDER BY g, s",
	"SELECT k, g, s FROM <<input>> q ORDER BY s LIMIT <<rows>> OFFSET <<few>>",
	"SELECT a.k, b.g, a.s || b.s AS s FROM <<input>> a JOIN <<input>> b USING (g)",
	"SELECT a.k, b.g, b.s FROM <<input>> a FULL JOIN <<input>> b ON a.s = b.s",
	"SELECT a.k, b.g, b.s FROM <<input>> a LEFT JOIN <<input>> b ON a.k < b.k AND a.s <> b.s",
	"SELECT k, g, s FROM <<input>> a WHERE s NOT IN (SELECT s FROM <<input>> b)",
	"SELECT k, g, (SELECT max(s) FROM <<input>> b WHERE b.k > a.k) AS s FROM <<input>> a",
	"SELECT * FROM <<input>> a EXCEPT ALL SELECT * FROM <<input>> b",
	"WITH c AS <<input>> <<many SELECT * FROM c WHERE k <> # UNION ALL >> TABLE c",
	"SELECT n AS k, g, s FROM <<input>> q, generate_series(1, <<rows>>) n",
	"SELECT k, g, unnest(string_to_array(s, NULL)) || generate_series(1, <<rows>>) AS s " +
		"FROM <<input>> q",
	"WITH RECURSIVE r AS (SELECT k, 0 AS g, s FROM <<input>> q " +
		"UNION ALL SELECT k, g + 1, s || s FROM r WHERE g < <<few>>) TABLE r",
	"WITH RECURSIVE r AS (SELECT k, 0 AS g, s FROM <<input>> q UNION " +
		"SELECT n, g + 1, s || n FROM r, generate_series(1, <<few>>) n WHERE g < <<few>>) TABLE r",
	"SELECT k, g, s FROM (SELECT *, to_timestamp(k) AS t FROM <<input>> q) p " +
		"MATCH_RECOGNIZE (PARTITION BY g ORDER BY t MEASURES count(a.k)::int AS k, " +
		"max(a.s) AS s AFTER MATCH SKIP TO NEXT ROW PATTERN (a{1,<<few>>} b) DEFINE a AS a.k > 0)",
}

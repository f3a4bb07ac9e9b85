package cost_test

import (
	"fmt"
	"strconv"
	"strings"
)

// family generates a statement whose size grows with n, preceded by the definitions that it needs.
type family struct {
	name string
	text func(n int) []string
	deep bool // n is a nesting depth rather than a length
}

// list joins n copies of item, replacing # with the number of each copy.
func list(n int, item, separator string) string {
	items := make([]string, n)
	for i := range items {
		items[i] = strings.ReplaceAll(item, "#", strconv.Itoa(i))
	}
	return strings.Join(items, separator)
}

// nest wraps core in form n times. In form, @ stands for the next inner level and # for the number
// of the level.
func nest(n int, form, core string) string {
	before, after, _ := strings.Cut(form, "@")
	closing := make([]string, n)
	for i := range closing {
		closing[n-1-i] = strings.ReplaceAll(after, "#", strconv.Itoa(i))
	}
	return list(n, before, "") + core + strings.Join(closing, "")
}

// long returns a family in which each «item|separator» expands to a list of n items.
func long(name string, texts ...string) family {
	return family{name: name, text: func(n int) (out []string) {
		for _, text := range texts {
			for strings.Contains(text, "«") {
				before, rest, _ := strings.Cut(text, "«")
				item, after, _ := strings.Cut(rest, "»")
				at := strings.LastIndex(item, "|")
				text = before + list(n, item[:at], item[at+1:]) + after
			}
			out = append(out, text)
		}
		return out
	}}
}

// deep returns a family in which @ expands to form nested n times.
func deep(name, text, form, core string) family {
	return family{name, func(n int) []string {
		return []string{strings.Replace(text, "@", nest(n, form, core), 1)}
	}, true}
}

// chain returns a family of n definitions followed by a statement that uses the last one. In each
// definition, # is its own number and @ is that of its predecessor.
func chain(name, first, next, last string) family {
	return family{name, func(n int) []string {
		out := []string{first}
		for i := 1; i <= n; i++ {
			out = append(out, strings.NewReplacer("#", fmt.Sprint(i), "@", fmt.Sprint(i-1)).Replace(next))
		}
		return append(out, strings.ReplaceAll(last, "@", fmt.Sprint(n)))
	}, true}
}

var schema = []string{
	"CREATE TABLE t (id int PRIMARY KEY, a int, b boolean, s text, ts timestamp, j jsonb, v int[])",
	"CREATE TABLE w (" + list(250, "c# int", ", ") + ", PRIMARY KEY (c0))",
	"CREATE STREAM e (a int, ts timestamp, WATERMARK FOR ts AS ts)",
	"CREATE FUNCTION twice(x int) RETURNS int LANGUAGE sql RETURN x + x",
}

const (
	match   = "SELECT * FROM t MATCH_RECOGNIZE (ORDER BY ts MEASURES "
	view    = "CREATE MATERIALIZED VIEW z AS SELECT count(*) FROM "
	outer   = "(SELECT x.b, y.a FROM t x LEFT JOIN t y ON x.id = y.a) q"
	emitted = "CREATE MATERIALIZED VIEW z AS SELECT window_end, count(*) FROM " +
		"TUMBLE(%s, ts, INTERVAL '1 minute') GROUP BY window_end EMIT ON WINDOW CLOSE"
)

// enum has many long labels, and enums is a table that uses it.
var (
	enum  = "CREATE TYPE z AS ENUM ('a'," + list(250, "'#"+strings.Repeat("l", 60)+"'", ",") + ")"
	enums = "CREATE TABLE y (a int, l z)"
)

var nestedSubqueries = deep("nested subqueries",
	"CREATE MATERIALIZED VIEW z AS SELECT * FROM @ WHERE a > 0", "(SELECT a + a AS a FROM @) q", "t")

var families = []family{
	// Parsing.
	long("statements", "«END|;»"),
	long("statements with long names", "«TABLE weir.public.t|;»"),
	long("long names", "SELECT 1 FROM t WHERE a IN («weir.public.t.a|,»)"),
	long("syntax error at the end", "SELECT «1|,» FROM"),
	long("comment", "SELECT /* «éééééééé| » */ 1"),
	long("strings", "SELECT 1 WHERE 'a' IN («E'\\v'|,»)"),
	long("continued string", "SELECT «'a'|\n»"),
	long("dollar quotes", "SELECT $tag$«$ta $t|»$tag$"),
	long("signs in an operator", "SELECT 1 «+-|» 1"),
	long("dotted name", "SELECT «a|.» FROM t"),
	long("ignore nulls", "SELECT «lag(a) IGNORE NULLS OVER ()|,» FROM t"),
	long("stray ignore nulls", "SELECT («a IGNORE NULLS ORDER BY| »)"),
	long("star except", "SELECT «* EXCEPT (a)|,» FROM t"),
	long("window functions in FROM", "SELECT * FROM «TABLE(HOP(TABLE e))|,»"),
	long("unlocated calls", "SELECT 1 FROM t WHERE s IN («trim(s)|,»)"),
	long("watermarks", "CREATE STREAM z (ts timestamp, «WATERMARK FOR ts AS ts|,»)"),
	long("names that close levels", "SELECT «(t.end+|»1«)|» FROM t"),
	long("names that separate", "SELECT «NOT t.or =| » 1 FROM t"),
	long("BETWEEN to the right", "SELECT «b BETWEEN b AND NOT| » b FROM t"),

	// Long lists.
	long("AND", "SELECT 1 FROM t WHERE «a<>#| AND »"),
	long("OR", "SELECT 1 FROM t WHERE «b| OR »"),
	long("IN", "SELECT 1 FROM t WHERE a IN («#|,»)"),
	long("row IN", "SELECT 1 FROM t WHERE (a, id) IN («(#,1)|,»)"),
	long("row comparison", "SELECT 1 FROM t WHERE («a|,») < («#|,»)"),
	long("array", "SELECT 1 FROM t WHERE a = ANY (ARRAY[«#|,»])"),
	long("array literal", "SELECT 1 FROM t WHERE a = ANY ('{«#|,»}')"),
	long("jsonb literal", `SELECT '{«"k#":1e300|,»}'::jsonb`),
	long("subscripts", "SELECT j«['a']|» FROM t"),
	long("INSERT", "INSERT INTO t (id, a, s) VALUES «(#,1,'text')|,»"),
	long("INSERT of one digit", "INSERT INTO t (id) VALUES «(1)|,»"),
	long("INSERT into many columns", "INSERT INTO w (c0) VALUES «(#)|,»"),
	long("INSERT with now()", "INSERT INTO t (id, ts) VALUES «(#,now())|,»"),
	long("INSERT in order", "INSERT INTO t (id) SELECT id FROM t ORDER BY «1|,»"),
	long("defaults", "CREATE TABLE z (a int, b boolean DEFAULT (1 IN («#|,»)))",
		"INSERT INTO z (a) VALUES «(1)|,»"),
	long("VALUES", "SELECT * FROM (VALUES «(#,1)|,») x (a, c) JOIN t USING (a) WHERE c > 0"),
	long("filter over VALUES that fail", "SELECT * FROM (VALUES «(#/0)|,») x (a) WHERE a IN («#|,»)"),
	long("equal VALUES that fail", "SELECT * FROM (VALUES «(#/0),(#/0)|,») x"),
	long("large constant", "SELECT * FROM (SELECT '«x|»' AS c FROM t) x WHERE c IN («'#'|,»)"),
	long("large results of calls", "SELECT 1 FROM t WHERE s IN («repeat('x',60000)|,»)"),
	long("calls of a SQL function", "SELECT 1 FROM t WHERE a IN («twice(a)|,»)"),
	long("stars", "SELECT «*|,» FROM w"),
	long("whole rows", "SELECT 1 FROM w WHERE «w IS NULL| OR »"),
	long("fields of a row", "SELECT 1 FROM (SELECT w AS r FROM w) x WHERE 1 IN («(r).c249|,»)"),
	long("columns", "SELECT «c249+#|,» FROM w"),
	long("ORDER BY", "SELECT a FROM t ORDER BY «a+#|,»"),
	long("ORDER BY a position", "SELECT a IN («#|,») FROM t ORDER BY «1|,»"),
	long("ORDER BY a name", "SELECT «a+1 AS x|,» FROM t ORDER BY «x|,»"),
	long("DISTINCT ON", "SELECT DISTINCT ON («a+#|,») a FROM t"),
	long("GROUP BY", "SELECT count(*) FROM t GROUP BY «a+#|,»"),
	long("GROUP BY a position", "SELECT a IN («#|,») FROM t GROUP BY «1|,»"),
	long("GROUP BY a key", "SELECT "+list(250, "c#", ",")+" FROM w GROUP BY c0, «c1+#|,»"),
	long("CUBE", "SELECT «sum(a+#)|,» FROM t GROUP BY DISTINCT CUBE (a, b, s, ts, id, j)"),
	long("CUBE over a large input",
		"SELECT 1 FROM t WHERE a IN («#|,») GROUP BY CUBE (a, b, s, ts, id, j)"),
	long("CUBE of many columns", "SELECT 1 FROM t GROUP BY CUBE (a, b, s, ts, id, («a+#|,»))"),
	long("GROUPING", "SELECT 1 FROM t GROUP BY CUBE (a, b, s, ts) HAVING 1 IN («grouping(a)|,»)"),
	long("ordered aggregate",
		"SELECT array_agg(a ORDER BY «a+#|,») FILTER (WHERE a IN («#|,»)) FROM t"),
	long("windows", "SELECT «rank() OVER (ORDER BY a+#)|,» FROM t"),
	long("named windows", "SELECT 1 FROM t WINDOW «w# AS ()|,»"),
	long("uses of a window", "SELECT «sum(#) OVER x|,» FROM t WINDOW x AS (ORDER BY «a+#|,»)"),
	long("set-returning functions", "SELECT «generate_series(a,#)|,» FROM t GROUP BY a"),
	long("ROWS FROM", "SELECT 1 FROM ROWS FROM («generate_series(1,#)|,»)"),
	long("unnest", "SELECT 1 FROM t, unnest(«v|,»)"),
	long("WITH queries", "WITH «q# AS (SELECT 1)|,» SELECT 1"),
	long("join keys", "SELECT 1 FROM t x JOIN t y ON «x.a+#=y.a| AND »"),
	long("join conditions", "SELECT 1 FROM "+list(60, "t x#", ",")+" WHERE «x0.a<x59.a+#| AND »"),
	long("factored joins", view+"t x, t y WHERE «x.a=y.a AND x.id=# AND y.s='#'| OR »"),
	long("implied filters", view+list(12, "t x#", ",")+" WHERE «"+
		list(12, "x#.a=1", " AND ")+"| OR »"),
	long("copied filters", view+"w x, w y WHERE «x.c0=y.c# AND x.c0<#| AND »"),
	long("derived keys", view+"w x, w y WHERE "+list(2, "(«coalesce(x.c0,#)=y.c0| AND »)", " OR ")),
	long("postponed joins", view+"(SELECT «x#.a AS a#|,» FROM «t x#|,») p, t WHERE «a#=t.a| AND »"),
	long("bands", "SELECT 1 FROM t x JOIN t y ON «x.ts<y.ts| AND »"),
	long("conditions in a subquery",
		"SELECT 1 FROM t WHERE EXISTS (SELECT FROM t x WHERE x.id=t.id AND «x.a<>#| AND »)"),
	long("correlations", "SELECT (SELECT sum(x.a) FROM t x WHERE «x.a+#=t.a| AND ») FROM t"),
	long("row IN a subquery", "SELECT («a+#|,») IN (SELECT «#|,» FROM t) FROM t"),
	long("own maximum", "SELECT * FROM (SELECT a, «a+# AS x#|,» FROM t) x JOIN (SELECT max(a) AS m "+
		"FROM (SELECT a, «a+# AS x#|,» FROM t) y HAVING true) y ON a = m"),
	long("measures", match+"«last(a,#) AS m#|,» PATTERN (x) DEFINE x AS true)"),
	long("navigations", match+"1 AS m PATTERN (x) DEFINE x AS a IN («last(a,#)|,»))"),
	long("permutations", match+"1 AS m PATTERN («PERMUTE(x,x,x,x,PERMUTE(x,x,x))| ») DEFINE x AS b)"),
	long("regular expressions", "SELECT 1 FROM t WHERE «s~'^a#\\d+$'| OR »"),
	long("large regular expressions", "SELECT 1 FROM t WHERE «s~*'(\\w{99}#?){95}'| OR »"),
	long("regular expressions of constants", "SELECT 1 WHERE «'a'~'(a?{99}){99}'| OR »"),
	long("JSON paths", `SELECT 1 FROM t WHERE «j@?'$?(@ like_regex "(a{99}){99}")'| OR »`),
	long("large CASE of patterns", "SELECT (s ~ '(a{99}){99}') IN («b|,») FROM t"),
	long("EXPLAIN", "EXPLAIN SELECT a FROM t ORDER BY «a|,»"),
	long("CHECK that is printed",
		"ALTER TABLE t ADD CHECK ("+nest(100, "NOT @", "s IN («'#'|,»)")+")"),
	long("temporal filters",
		"CREATE MATERIALIZED VIEW z AS SELECT a FROM e WHERE «ts>now()-INTERVAL '# s'| AND »"),
	long("ASOF", "SELECT 1 FROM e x ASOF JOIN e y ON x.ts>=y.ts AND «x.a+#=y.a| AND »"),
	long("named arguments", "SELECT make_interval(«a#=>1|,»)"),
	long("percentiles", "SELECT percentile_cont(ARRAY[«0.#|,»]) WITHIN GROUP (ORDER BY a) FROM t"),
	long("hypothetical rank", "SELECT rank(«1|,») WITHIN GROUP (ORDER BY «a|,») FROM t"),
	long("aggregates in a subquery", "SELECT (SELECT 1 WHERE 1 IN («sum(t.a+#)|,»)) FROM t"),
	long("labels that are compared", "CREATE TYPE z AS ENUM ("+list(250, "'#'", ",")+")",
		"SELECT 1 FROM t WHERE «s::z<'7'| OR »"),
	long("UPDATE", "UPDATE t SET «a=#|,»"),
	long("RETURNING", "DELETE FROM w RETURNING «*|,»"),
	long("ON CONFLICT", "INSERT INTO t VALUES (1) ON CONFLICT («id|,») DO NOTHING"),
	long("changes in WITH", "WITH «q# AS (DELETE FROM w RETURNING *)|,» SELECT 1"),
	long("columns of a table", "CREATE TABLE z («c# int|,»)"),
	long("checks", "CREATE TABLE z (a int, «CHECK (a>#)|,»)"),
	long("unique constraints", "CREATE TABLE z (a int, «UNIQUE (a)|,»)"),
	long("foreign keys", "CREATE TABLE z (a int, «FOREIGN KEY (a) REFERENCES t|,»)"),
	long("LIKE", "CREATE TABLE z («LIKE w INCLUDING ALL|,»)"),
	long("ALTER TABLE", "ALTER TABLE w «ALTER c1 SET DEFAULT #|,»"),
	long("added checks", "ALTER TABLE w «ADD CHECK (c1>#)|,»"),
	long("added columns", "ALTER TABLE t «ADD x# int|,»"),
	long("dropped columns", "ALTER TABLE w «DROP IF EXISTS c1#|,»"),
	long("changes of type", "CREATE TABLE z (a int, b int, «CONSTRAINT k# CHECK (b>#)|,»)",
		"ALTER TABLE z ALTER b TYPE bigint"),
	long("labels", "CREATE TYPE z AS ENUM («'#'|,»)"),
	long("DROP", "DROP TABLE IF EXISTS «z#|,»"),
	long("TRUNCATE", "TRUNCATE «t|,»"),
	long("GRANT", "GRANT SELECT ON «t|,» TO «r#|,»"),
	long("arguments of a function", "CREATE FUNCTION z(«a# int|,») RETURNS int RETURN 1"),

	// Enums, histories and other features of version 3.
	long("casts to an enum", enum, "SELECT 1 FROM t WHERE «s::z IS NULL| OR »"),
	long("array of labels", enum, "SELECT '{«a|,»}'::z[]"),
	long("greatest label", enum, enums, "SELECT greatest(«l|,») FROM y"),
	long("ranges of labels", enum, enums, "SELECT «enum_range(l,l)|,» FROM y"),
	long("ORDER BY labels", enum, enums, "SELECT 1 FROM y ORDER BY «ROW(l,#)|,»"),
	long("extreme labels", enum, enums, "SELECT «max(l) FILTER (WHERE a>#)|,» FROM y"),
	long("labels in a plain view", enum, enums,
		"CREATE VIEW x AS SELECT 1 FROM y WHERE «l<l| OR »", "TABLE x"),
	long("DROP TYPE", enum, "DROP TYPE «z|,»"),
	long("past versions", "CREATE TABLE y (LIKE t INCLUDING ALL) WITH (history = true)",
		"SELECT «(SELECT a FROM y FOR SYSTEM_TIME AS OF now())|,»"),
	long("corrected streams",
		"CREATE STREAM y ("+list(200, "c# int", ",")+") WITH (corrections = true)",
		"SELECT «(SELECT c1 FROM y)|,»"),
	long("MERGE", "MERGE INTO w USING t ON c0=id «WHEN MATCHED AND a=# THEN UPDATE SET c1=#| »"),
	long("MERGE that inserts",
		"MERGE INTO w USING t ON c0=id «WHEN NOT MATCHED AND a=# THEN INSERT VALUES (#)| »"),
	long("assigned elements", "UPDATE t SET «v[#]=1|,»"),
	long("assigned path", "UPDATE t SET j«['a']|»='1'"),
	long("volatile calls", "INSERT INTO t (id) SELECT 1 FROM w WHERE 1 IN («random()|,»)"),
	long("time zones", "SELECT 1 FROM t WHERE now() IN («ts AT TIME ZONE 'Europe/Paris'|,»)"),
	long("indexed expressions", "CREATE INDEX ON w («(c1+#)|,»)"),
	long("policy", "CREATE POLICY p ON w USING (c1 IN («#|,»))"),
	long("partitions of sessions", "SELECT 1 FROM SESSION(e, ts, INTERVAL '1 s', «a|,»)"),
	long("recursive queries",
		"WITH RECURSIVE «q# AS (TABLE w UNION TABLE q#)|,» SELECT 1"),

	// Nesting.
	nestedSubqueries,
	deep("conditions over an outer join", "SELECT * FROM @ WHERE b", "(SELECT b AND b AS b FROM @) q",
		outer),
	deep("correlated subqueries in FROM", "SELECT (SELECT max(a) FROM @) FROM t o",
		"(SELECT a + a AS a FROM @) q", "(SELECT a FROM t WHERE id = o.id) q"),
	deep("LATERAL", "SELECT * FROM @",
		"(SELECT y.a FROM @, LATERAL (SELECT q.a + q.a AS a) y) q", "t q"),
	deep("scalar subqueries", "SELECT @ FROM t o", "(SELECT max(a) + @ FROM t WHERE a < o.a)", "1"),
	deep("IN subqueries", "SELECT @ FROM t", "b IN (SELECT @ FROM t)", "b"),
	deep("subqueries that are compared", "SELECT @ FROM t", "(@) IN (SELECT true)", "b"),
	deep("BETWEEN", "SELECT @ FROM t", "(@) BETWEEN b AND b", "b"),
	deep("BETWEEN SYMMETRIC", "SELECT @ FROM t", "b BETWEEN SYMMETRIC (@) AND b", "b"),
	deep("condition of DELETE", "DELETE FROM t WHERE @", "b BETWEEN SYMMETRIC (@) AND b", "b"),
	deep("value of UPDATE", "UPDATE t SET b = @ WHERE id = 1", "b BETWEEN SYMMETRIC (@) AND b", "b"),
	deep("value on conflict", "INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET b = @",
		"t.b BETWEEN SYMMETRIC (@) AND t.b", "t.b"),
	deep("condition of an index", "CREATE INDEX ON t (a) WHERE @", "b BETWEEN SYMMETRIC (@) AND b",
		"b"),
	deep("CHECK", "ALTER TABLE t ADD CHECK (@)", "b BETWEEN SYMMETRIC (@) AND b", "b"),
	deep("DEFAULT", "ALTER TABLE t ADD x boolean DEFAULT (@)", "true BETWEEN SYMMETRIC (@) AND true",
		"true"),
	deep("generated column", "ALTER TABLE t ADD x boolean GENERATED ALWAYS AS (@) STORED",
		"b BETWEEN SYMMETRIC (@) AND b", "b"),
	deep("EXPLAIN of a tree", "EXPLAIN SELECT @ FROM t", "b BETWEEN SYMMETRIC (@) AND b", "b"),
	deep("NULLIF", "SELECT @ FROM t", "NULLIF(@, 1)", "a"),
	deep("CASE", "SELECT @ FROM t", "CASE @ WHEN 1 THEN 2 WHEN 2 THEN 3 END", "a"),
	deep("COALESCE", "SELECT @ FROM t", "COALESCE(@, 1.5)", "a"),
	deep("rows that are compared", "SELECT @ FROM t", "((@), b) < (b, b)", "b"),
	deep("rows IN a list", "SELECT @ FROM t", "((@), b) IN ((b, b), (b, b))", "b"),
	deep("rows BETWEEN", "SELECT @ FROM t", "((@), b) BETWEEN (b, b) AND (b, b)", "b"),
	deep("tests of rows", "SELECT @ FROM t", "COALESCE(ROW(@, 1, 2)) IS NULL", "b"),
	deep("slices", "SELECT @ FROM t", "(@)[:]", "v"),
	deep("OVERLAPS", "SELECT @ FROM t", "CASE WHEN (@, ts) OVERLAPS (ts, ts) THEN ts END", "ts"),
	deep("SQL functions", "SELECT @ FROM t", "twice(@)", "a"),
	deep("set-returning arguments", "SELECT 1 FROM t GROUP BY @", "generate_series(@, 1)", "a"),
	deep("FULL JOIN USING", "SELECT * FROM @", "(@ FULL JOIN t x# USING (a))", "t"),
	deep("joins", "SELECT 1 FROM @", "@ JOIN t x# ON x#.id = t.a", "t"),
	deep("wide joins", "SELECT 1 FROM @", "@ LEFT JOIN w x# ON x#.c0 = t.a", "t"),
	deep("natural joins", "SELECT 1 FROM @", "@ NATURAL JOIN w x#", "w"),
	deep("wide subqueries", "SELECT * FROM @", "(SELECT DISTINCT * FROM @ WHERE c1 > #) q", "w"),
	deep("set operations", "SELECT * FROM (@) q WHERE c1 > 0", "@ EXCEPT TABLE w", "TABLE w"),
	deep("CUBE over CUBE", "SELECT * FROM @", "(SELECT a, b FROM @ GROUP BY CUBE (a, b)) q", "t"),
	deep("WITH used twice", "@", "WITH q AS (@) SELECT x.a FROM q x, q y", "SELECT a FROM t"),
	deep("repeated groups", "SELECT s ~ '@' FROM t", "(@)+", "a"),
	deep("repeated empty groups", "SELECT s ~ '@' FROM t", "(@){255}", ""),
	chain("plain views used twice", "CREATE VIEW v0 AS SELECT 1 AS a",
		"CREATE VIEW v# AS SELECT x.a FROM v@ x, v@ y", "SELECT * FROM v@"),
	chain("plain views with CUBE", "CREATE VIEW v0 AS SELECT a, b FROM t",
		"CREATE VIEW v# AS SELECT a, b FROM v@ GROUP BY CUBE (a, b)", "SELECT * FROM v@"),
	chain("plain views with recursion", "CREATE VIEW v0 AS SELECT a FROM t",
		"CREATE VIEW v# AS WITH RECURSIVE r (a) AS (SELECT 1 UNION SELECT a FROM r JOIN v@ USING (a)) "+
			"TABLE r", "CREATE MATERIALIZED VIEW z AS TABLE v@"),
	chain("functions used twice", "CREATE FUNCTION f0(x int) RETURNS int RETURN x",
		"CREATE FUNCTION f#(x int) RETURNS int RETURN f@(x) + f@(x)", "SELECT f@(a) FROM t"),
	chain("table functions used twice",
		"CREATE FUNCTION f0(x int) RETURNS SETOF int LANGUAGE sql AS 'SELECT x'",
		"CREATE FUNCTION f#(x int) RETURNS SETOF int LANGUAGE sql AS "+
			"'SELECT q FROM f@(x + x) p, f@(p) q'", "SELECT f FROM t, f@(a) f"),
	chain("aggregates used twice",
		"CREATE FUNCTION f0(x int) RETURNS int SET weir.kind TO 'aggregate' RETURN sum(x)",
		"CREATE FUNCTION f#(x int) RETURNS int SET weir.kind TO 'aggregate' "+
			"RETURN f@(x + x) + f@(x) FILTER (WHERE x > #)",
		"SELECT f@(a) OVER (ORDER BY id) FROM t"),
	chain("late rows below views", "CREATE MATERIALIZED VIEW v0 AS SELECT a, ts FROM e",
		"CREATE MATERIALIZED VIEW v# AS TABLE v@ UNION ALL TABLE v@", fmt.Sprintf(emitted, "v@")),
}

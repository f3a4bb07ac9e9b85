package blockfuzz

import (
	"slices"
	"strconv"
	"strings"
)

// relations lists the relations that exist from the start. All have the same columns.
var relations = []string{"t", "u", "h", "k", "s"}

// names also has the view d, which only a sweep uses. The kind "duplicates" creates it.
var names = append(slices.Clip(relations), "d")

const columns = "a int, b int, x text, ts timestamptz"

var schema = []string{
	"CREATE TABLE t (id int PRIMARY KEY, " + columns + ")",
	"CREATE TABLE u (id int PRIMARY KEY, " + columns + ", UNIQUE (b))",
	"CREATE TABLE h (id int PRIMARY KEY, " + columns + ") WITH (history = true)",
	"CREATE TABLE k (id int, " + columns + ")",
	"CREATE STREAM s (id int, " + columns + ", WATERMARK FOR ts AS ts - INTERVAL '1 second')",
}

// kind is a template for a family of operations. Its text may contain these placeholders:
//
//	$R, $O           the step's relation and its other relation
//	$N, $W, $K       Rows, Width and Count
//	$I               a number that is unique to each repetition
//	$F               the first of $N ids that are unique to each repetition
//	$V               the view that was defined last
//	$T               the number of ids that scattered kinds choose from
//	[sep|text]       text repeated Count times and joined by sep, with # for the index
//	                 and _@ for _ and the previous index
//	{in|left|right}  in, nested Count times between left and right
//
// Semicolons outside $$ separate statements. Kinds without a text are in operations.
type kind struct{ name, text string }

const (
	into   = "INSERT INTO $R (id, a, b, x, ts) "
	series = " FROM generate_series($F, $F + $N - 1) g"
	view   = "CREATE MATERIALIZED VIEW v$I AS "
	sink   = "INSERT INTO k (a) SELECT count(*) FROM "
	// document and nulls have the most elements that their sizes allow.
	document = "to_jsonb(CAST(string_to_array(repeat('0,', $W) || id, ',') AS int ARRAY))"
	nulls    = "string_to_array(repeat(',', 4 * $W) || id, ',', '')"
	stored   = "ALTER TABLE $R ADD COLUMN d$I jsonb GENERATED ALWAYS AS (" + document + ") STORED;"
	// almost is a LIKE pattern that matches at each position of the column x.
	almost = "repeat('x_', least($W, 500))"
	// largePattern is short, but compiles to thousands of instructions.
	largePattern = "('(y' || chr(123) || '99' || chr(125) || ')' || chr(123) || '20' || chr(125) || #)"
)

var definitions = []kind{
	{"indexes", "[;|CREATE INDEX ON $R (a, id)]"},
	{"text indexes", "[;|CREATE INDEX ON $R (x, a)]"},
	{"unique indexes", "[;|CREATE UNIQUE INDEX ON $R (id, a)]"},
	{"partial index", "CREATE UNIQUE INDEX ON $R (id) WHERE [ OR |a = -#]"},
	{"deferred unique", "ALTER TABLE $R ADD UNIQUE (a) DEFERRABLE INITIALLY DEFERRED"},
	{"columns", "ALTER TABLE $R [,|ADD COLUMN c$I_# int]"},
	{"numeric columns", "ALTER TABLE $R [,|ADD COLUMN c$I_# numeric DEFAULT 1.5]"},
	{"long defaults", "ALTER TABLE $R [,|ADD COLUMN c$I_# text DEFAULT repeat('d', $W)]"},
	{"stream columns", "ALTER STREAM s [,|ADD COLUMN c$I_# text DEFAULT repeat('d', $W)]"},
	{"computed columns", "ALTER TABLE $R [,|ADD COLUMN c$I_# text GENERATED ALWAYS AS (md5(x)) " +
		"STORED]"},
	{"checks", "ALTER TABLE $R [,|ADD CHECK (a <> -#)]"},
	{"costly check", "ALTER TABLE $R ADD CHECK ([ AND |md5(x || '#') <> ''])"},
	{"foreign keys", "ALTER TABLE $R [,|ADD FOREIGN KEY (id) REFERENCES $O (id) ON DELETE CASCADE]"},
	{"children", "CREATE TABLE c$I ([,|r# int REFERENCES u (b) ON DELETE CASCADE ON UPDATE CASCADE])"},
	{"self reference", "ALTER TABLE $R ADD FOREIGN KEY (b) REFERENCES $R (id) ON DELETE CASCADE " +
		"DEFERRABLE INITIALLY DEFERRED"},
	{"tables", "[;|CREATE TABLE n$I_# (id serial PRIMARY KEY, a int)]"},
	{"streams", "[;|CREATE STREAM n$I_# (ts timestamp, WATERMARK FOR ts AS ts - INTERVAL '1 " +
		"second')]"},
	{"create and drop", "[;|CREATE TABLE n$I_# (a int)]; DROP TABLE [,|n$I_#]"},
	{"functions", "[;|CREATE FUNCTION f$I_#(n int) RETURNS int LANGUAGE sql IMMUTABLE RETURN n + #]"},
	{"roles", "[;|CREATE ROLE r$I_#; GRANT SELECT ON $R TO r$I_#]"},
	{"nested check", "ALTER TABLE $R ADD CHECK ({(a > -1)|((a > 0) BETWEEN SYMMETRIC | AND true)} " +
		"OR true)"},
	{"retype", "ALTER TABLE $R ALTER COLUMN a TYPE bigint USING a + $I"},
	{"rename", "ALTER TABLE $R RENAME x TO y; ALTER TABLE $R RENAME y TO x"},
	{"truncate", "TRUNCATE $R"},
	{"copy table", "CREATE TABLE n$I AS SELECT * FROM $R"},
	{"document indexes", stored + "[;|CREATE INDEX ON $R (d$I)]"},
	{"document predicate", stored + "CREATE UNIQUE INDEX ON $R (id) WHERE [ OR |d$I = '#']"},
	{"expression indexes", "[;|CREATE INDEX ON $R (md5(x || '#'))]"},
	{"pattern checks", "ALTER TABLE $R [,|ADD CHECK (x !~ " + largePattern + ")]"},
	{"policies", "[;|CREATE POLICY p$I_# ON $R USING (x <> repeat('p', $W) OR a = #)];" +
		"ALTER TABLE $R ENABLE ROW LEVEL SECURITY"},
	{"blinded", "ALTER TABLE $R SET (blinded = true)"},
	{"history", "ALTER TABLE $R SET (history = true)"},
	{"corrected stream", "CREATE STREAM n$I (a int) WITH (corrections = true, lineage = true);" +
		"CREATE MATERIALIZED VIEW c$I AS SELECT count(*) AS n FROM n$I; DELETE FROM n$I WHERE a = 1"},
	{"links", "[;|CREATE SERVER s$I_# FOREIGN DATA WRAPPER weir OPTIONS (trust '1:" +
		strings.Repeat("ab", 32) + "')]; CREATE TABLE n$I (network text, a int) FROM NETWORK " +
		"[,|s$I_#] TABLE t; CREATE MATERIALIZED VIEW c$I AS SELECT count(*) AS n FROM n$I"},
}

var views = []kind{
	{"all columns", view + "SELECT * FROM $R"},
	{"many views", "[;|CREATE MATERIALIZED VIEW v$I_# AS SELECT count(*) AS n FROM $R WHERE a > #]"},
	{"routed views", "[;|CREATE MATERIALIZED VIEW v$I_# AS SELECT id, x FROM $R WHERE a = #]"},
	{"routed by many columns", "ALTER TABLE $R [,|ADD COLUMN r$I_# int DEFAULT 1];" +
		"[;|CREATE MATERIALIZED VIEW v$I_# AS SELECT count(*) AS n FROM $R WHERE r$I_# = 1]"},
	{"view over view", view + "SELECT * FROM $V"},
	{"view indexes", "[;|CREATE INDEX ON $V (id)]"},
	{"many outputs", view + "SELECT id, [,|a + # AS c#] FROM $R"},
	{"long sum", view + "SELECT sum([ + |a % #]) AS n FROM $R"},
	{"long constant", view + "SELECT id, repeat('c', $W) AS c FROM $R"},
	{"long branch", view + "SELECT count(*) AS n FROM $R WHERE " +
		"CASE WHEN a > 0 THEN repeat('c', $W) ELSE x END = coalesce(x, repeat('d', $W))"},
	{"long texts", view + "SELECT id, [,|length(repeat(x || '#', $W)) AS c#] FROM $R"},
	{"hashes", view + "SELECT count(*) AS n FROM $R WHERE {x|md5(|)} LIKE '0%'"},
	{"numbers", view + "SELECT sum({a::float8|sin(|)}) AS n FROM $R"},
	{"decimals", view + "SELECT sum({a::numeric(20, 5)|round(| / 1.7, 5)}) AS n FROM $R"},
	{"regex", view + "SELECT count(*) AS n FROM $R WHERE (x || id) ~ '[|(x?)]y'"},
	{"json", view + "SELECT id, {to_jsonb(x)|jsonb_build_object('k', |)} ->> 'k' AS j FROM $R"},
	{"dates", view + "SELECT count(*) AS n FROM $R WHERE [ AND |to_char(ts + INTERVAL '# days', " +
		"'YYYY') > '']"},
	{"array order", view + "SELECT id, rank() OVER (ORDER BY l, id) AS r FROM (SELECT id, " + nulls +
		" AS l FROM $R) s WHERE [ AND |greatest(l, l) <= l]"},
	{"array casts", view + "SELECT id, [,|cardinality(CAST(l AS jsonb ARRAY)) + # AS c#] FROM " +
		"(SELECT id, string_to_array(repeat('0,', $W) || id, ',') AS l FROM $R) s"},
	{"errors", view + "SELECT *, 1 / (a - a) AS e FROM $R"},
	{"groups", view + "SELECT id, x, [,|max(a + #) AS c#] FROM $R GROUP BY id, x"},
	{"aggregates", view + "SELECT [,|sum(a) FILTER (WHERE b > #) AS c#] FROM $R"},
	{"distinct counts", view + "SELECT a, [,|count(DISTINCT id + #) AS c#] FROM $R GROUP BY a"},
	{"lists", view + "SELECT a, length(string_agg(x, '' ORDER BY id)) AS n FROM $R GROUP BY a"},
	{"percentiles", view + "SELECT a, percentile_cont(0.5) WITHIN GROUP (ORDER BY id) AS m FROM $R " +
		"GROUP BY a"},
	{"cube", view + "SELECT count(*) AS n FROM $R GROUP BY CUBE (id, a, b, x, ts)"},
	{"join", view + "SELECT l.id, r.id AS rid, r.x FROM $R l JOIN $O r ON l.a = r.a"},
	{"outer join", view + "SELECT count(*) AS n, max(r.x) AS m FROM $R l FULL JOIN $O r ON l.a = " +
		"r.a AND l.id < r.id"},
	{"many joins", view + "SELECT l.id FROM $R l [ |JOIN $O j# ON j#.id = l.id + #]"},
	{"anti join", view + "SELECT id FROM $R l WHERE a NOT IN (SELECT b FROM $O r WHERE r.id <> l.id)"},
	{"asof join", view + "SELECT l.id, r.x FROM $R l ASOF JOIN $O r ON l.a = r.a AND l.ts >= r.ts"},
	{"unions", view + "[ UNION ALL |SELECT id, x FROM $R]"},
	{"set operations", view + "[ EXCEPT |SELECT id + #, x FROM $R]"},
	{"window functions", view + "SELECT id, [,|sum(b) OVER (PARTITION BY a ORDER BY id ROWS # " +
		"PRECEDING) AS c#] FROM $R"},
	{"ranks", view + "SELECT id, x, rank() OVER (ORDER BY id DESC) AS r, lag(x, $K) OVER (ORDER BY " +
		"id) AS l FROM $R"},
	{"top n", view + "SELECT id, x FROM $R ORDER BY id DESC LIMIT $N"},
	{"series", view + "SELECT id, x, generate_series(1, $N) AS g FROM $R"},
	{"hops", view + "SELECT window_end, max(x) AS m FROM HOP(s, ts, INTERVAL '1 second', INTERVAL " +
		"'$K seconds') " +
		"GROUP BY window_start, window_end"},
	{"closing windows", view + "SELECT id, x, window_end FROM TUMBLE(s, ts, INTERVAL '1 minute') " +
		"GROUP BY id, x, window_start, window_end EMIT ON WINDOW CLOSE"},
	{"sessions", view + "SELECT a, window_end, count(DISTINCT id) AS n FROM SESSION(s, ts, " +
		"INTERVAL '1 second', a) " +
		"GROUP BY a, window_start, window_end"},
	{"rows enter by time", view + "SELECT count(*) AS n FROM (SELECT id, generate_series(1, $N) AS " +
		"g FROM $R " +
		"WHERE ts + INTERVAL '20 minutes' <= now()) q WHERE md5(repeat(md5((id + g)::text), $K)) LIKE " +
		"'0%'"},
	{"rows leave by time", view + "SELECT * FROM $R WHERE ts > now() - INTERVAL '20 minutes'"},
	{"recursion", view + "WITH RECURSIVE r AS (SELECT id, x, 0 AS d FROM $R UNION ALL " +
		"SELECT id, x, d + 1 FROM r WHERE d < $N) SELECT count(*) AS n FROM r"},
	{"reachability", view + "WITH RECURSIVE r AS (SELECT id FROM $R WHERE a = 1 UNION " +
		"SELECT o.id FROM r JOIN $O o ON o.b = r.id - 1) SELECT id FROM r"},
	{"pattern", view + "SELECT * FROM $R MATCH_RECOGNIZE (ORDER BY ts MEASURES count(*) AS n " +
		"PATTERN (A+ B) DEFINE A AS avg(A.b) > 0, B AS B.b < 0)"},
	{"nested pattern", view + "SELECT * FROM $R MATCH_RECOGNIZE (PARTITION BY a ORDER BY ts " +
		"MEASURES B.id AS n " +
		"PATTERN (({A|(|)+?})+ B) DEFINE B AS B.x = 'no')"},
	{"all rows per match", view + "SELECT * FROM $R MATCH_RECOGNIZE (ORDER BY ts MEASURES count(*) " +
		"AS n " +
		"ALL ROWS PER MATCH AFTER MATCH SKIP TO NEXT ROW PATTERN (A+) DEFINE A AS A.id > 0)"},
	{"regex from rows", view + "SELECT count(*) AS n FROM $R WHERE x ~ ('(y' || chr(123) || '99' " +
		"|| chr(125) || ')+' || id)"},
	{"doubling views", view + "SELECT id, a FROM $V UNION ALL SELECT id, a FROM $V"},
	{"nested subqueries", view + "SELECT * FROM {$R|(SELECT id, a + a - a AS a FROM |) q} WHERE a " +
		"> 0"},
	{"nested conditions", view + "SELECT id, {a|nullif(|, 0)} AS n FROM $R WHERE a IN ([,|#])"},
	{"document groups", view + "SELECT count(*) AS n FROM $R GROUP BY " + document},
	{"document ranks", view + "SELECT id, rank() OVER (ORDER BY " + document + ") AS r FROM $R"},
	{"document join", view + "SELECT l.id, r.d FROM $O l JOIN (SELECT id, a, " + document +
		" AS d FROM $R) r ON l.a = r.a AND l.id < r.id"},
	{"arrays of nulls", view + "SELECT a, cardinality(max(" + nulls + ")) AS n FROM $R GROUP BY a"},
	{"user aggregate", "CREATE AGGREGATE g$I(n int) RETURNS numeric LANGUAGE sql RETURN " +
		"[ + |avg(n % #)];" + view + "SELECT a, g$I(id) AS g FROM $R GROUP BY a"},
	{"table function", "CREATE FUNCTION g$I(n int) RETURNS TABLE (i int) LANGUAGE sql AS " +
		"'SELECT id FROM $O WHERE a = n ORDER BY id LIMIT $K';" + view + "SELECT id, i FROM $R, g$I(a)"},
}

var loads = []kind{
	{"insert", into + "SELECT g, g % $K, g, repeat('x', $W), now() + g * INTERVAL '1 " +
		"millisecond'" + series},
	{"insert scattered", into + "SELECT (g::bigint * 48271 % 2147483647)::int, g % $K, NULL, " +
		"md5(g::text) || repeat('x', $W), now() - g * INTERVAL '1 millisecond'" + series},
	{"typed rows", ""},
	{"typed upserts", ""},
}

var statements = []kind{
	{"values", into + "VALUES [,|($F + #, #, NULL, 'x', now())]"},
	{"upsert", into + "SELECT g, g, g, 'y', now() FROM generate_series(1, $N) g " +
		"ON CONFLICT (id) DO UPDATE SET a = $R.a + 1"},
	{"update", "UPDATE $R SET a = a + 1 WHERE id < $N"},
	{"job", "COPY $R FROM 'load:1$I' WITH (step $N, statement " +
		"'UPDATE $R SET id = -id, x = repeat(x, $K)')"},
	{"inserting job", "COPY k FROM 'load:1$I' WITH (step $N, statement " +
		"'INSERT INTO k SELECT l.* FROM $R l, $O r WHERE l.a = r.a')"},
	{"update keys", "UPDATE $R SET id = -id, b = -b"},
	{"update one", "UPDATE $R SET x = repeat('$I', $W / 4) WHERE id = 1"},
	{"update joined", "UPDATE $R l SET x = r.x FROM $O r WHERE r.id = l.id RETURNING l.id"},
	{"long expression", "UPDATE $R SET a = [ + |(a % #)]"},
	{"delete", "DELETE FROM $R"},
	{"delete one", "DELETE FROM $R WHERE id = $I"},
	{"delete none", "DELETE FROM $R WHERE a < 0"},
	{"delete in with", "WITH [,|d# AS (DELETE FROM $R WHERE a = # RETURNING id)] " + sink + "d1"},
	{"roll back", "SAVEPOINT p; DELETE FROM $R WHERE id < $N; ROLLBACK TO p"},
	{"savepoints", "[;|SAVEPOINT p#]; ROLLBACK TO p1"},
	{"set constraints", "SET CONSTRAINTS ALL IMMEDIATE; SET CONSTRAINTS ALL DEFERRED"},
	{"copy rows", into + "SELECT id + $F, a, NULL, x, ts FROM $O"},
	{"read one", sink + "$R WHERE id = 1"},
	{"read an offset", sink + "s WHERE weir_offset = $I"},
	{"read late rows", sink + "(SELECT id FROM s_late UNION ALL SELECT id FROM s_rejected) q"},
	{"read a history", sink + "h_history WHERE x <> ''"},
	{"read a view", sink + "$V"},
	{"read new columns", "ALTER STREAM s ADD COLUMN c$I text DEFAULT 'd'; INSERT INTO k (x) SELECT " +
		"c$I FROM s"},
	{"cross join", sink + "$R l, $O r WHERE l.x < r.x"},
	{"skip duplicates", sink + "(SELECT 1 FROM (SELECT a % 2 FROM $R) l, (SELECT a % 2 FROM $O) r " +
		"OFFSET 2000000000) q"},
	{"wide result", "CREATE TABLE n$I AS SELECT [,|x || '#' AS c#] FROM $R"},
	{"sorted", sink + "(SELECT DISTINCT x, id FROM $R ORDER BY x, id LIMIT $N) q"},
	{"scalar subqueries", "INSERT INTO k (a) SELECT [ + |(SELECT max(a) + # FROM $R)]"},
	{"arrays", sink + "(SELECT unnest(array_agg(x)) FROM $R GROUP BY id / $K) q"},
	{"draws", "CREATE SEQUENCE q$I; INSERT INTO k (a, x) SELECT nextval('q$I'), " +
		"gen_random_uuid()::text" + series},
	{"resume", "ALTER MATERIALIZED VIEW $V SUSPEND; ALTER MATERIALIZED VIEW $V RESUME"},
	{"suspend", "ALTER MATERIALIZED VIEW $V SUSPEND"},
	{"resume only", "ALTER MATERIALIZED VIEW $V RESUME"},
	{"replace", "CREATE OR REPLACE MATERIALIZED VIEW $V AS SELECT * FROM $R"},
	{"merge", "MERGE INTO $R l USING (SELECT g FROM generate_series(1, $N) g) r ON l.id = g " +
		"[ |WHEN MATCHED AND l.a = # THEN UPDATE SET a = # + 1] " +
		"WHEN NOT MATCHED THEN INSERT (id, a, ts) VALUES (g, 1, now())"},
	{"patching job", "COPY $R FROM 'load:1$I' WITH (step $N, patch, statement " +
		"'DELETE FROM $R WHERE a IN (SELECT b FROM $O)')"},
	{"staged upsert", "COPY w FROM 'load:2$I' WITH (step $N, staged, statement 'INSERT INTO $R " +
		"SELECT g, g, g, ''y'' FROM generate_series(1, $N) g ON CONFLICT (id) DO UPDATE SET a = 1')"},
	{"staged statements", "COPY w FROM 'load:2' WITH (step 1, staged); " +
		"[;|DELETE FROM $R WHERE id < $N AND a % $K = #]; UPDATE $O SET b = -b WHERE id < $N; " +
		"INSERT INTO $R SELECT g, g, g, 'y' FROM generate_series(1, $N) g ON CONFLICT DO NOTHING"},
	{"staged merge", "COPY w FROM 'load:3' WITH (step $N, merge 2)"},
	{"staged commit", "COPY w FROM 'load:2' WITH (staged)"},
	{"overlaps", "CREATE TABLE n$I (r int4range, EXCLUDE USING gist (r WITH &&)); INSERT INTO n$I " +
		"SELECT int4range(g, g + g % 2)" + series + "; " + sink + "([ UNION ALL |SELECT r FROM n$I " +
		"WHERE r @> #] ORDER BY 1 LIMIT $K) q"},
	{"end of a stream", sink + "(SELECT id FROM s WHERE a < 0 ORDER BY weir_offset DESC LIMIT $K) q"},
	{"large value", "UPDATE $R SET x = repeat('large', 3 * $W + 1) WHERE id <= $K"},
	{"sorted documents", "INSERT INTO k (a) SELECT id FROM $R ORDER BY CASE WHEN id % $K = 1 THEN " +
		document + " ELSE to_jsonb(id) END DESC LIMIT $K"},
	{"folded arrays", "INSERT INTO k (a) VALUES [,|(cardinality(string_to_array(repeat(',', 4 * $W " +
		"+ #), ',', '')))]"},
	{"fields", sink + "(SELECT DISTINCT ROW(id, x) AS r FROM $R) q WHERE [ OR |(r).f1 = -#]"},
	{"patterns in a write", "UPDATE $R SET a = [ + |(x ~ " + largePattern + ")::int]"},
	{"erase", "ERASE FROM s WHERE weir_offset BETWEEN 0 AND 4"},
}

// others are left out of the mixed workload of Generator.Small.
var others = []kind{
	{"typed documents", ""},
	{"load parts", ""},
	{"shared locks", ""},
	{"exclusive locks", ""},
	{"notifications", ""},
	{"restricted role", ""},
	{"duplicates", "CREATE TABLE w (n int); CREATE MATERIALIZED VIEW d AS " +
		"SELECT t.* FROM t, w w1, w w2, w w3, w w4; INSERT INTO w SELECT 1 FROM generate_series(1, 256)"},
	{"imported table", ""},
	{"imported stream", ""},
	{"like", view + "SELECT count(*) AS n FROM $R WHERE [ OR |x LIKE '%' || " + almost + " || '#']"},
	{"searches", view + "SELECT count(*) AS n FROM $R WHERE [ OR |position(repeat('x', $W) || '#' " +
		"IN x) > 0 OR ltrim(x, repeat('#', $W) || 'x') = 'y' OR translate(x, '#x', '') = 'y']"},
	{"ilike in a write", sink + "$R WHERE [ OR |x ILIKE '%' || " + almost + " || '#' ESCAPE '!']"},
	{"corrections", "DELETE FROM c WHERE id % $K = 0"},
	{"corrected windows", "[;|CREATE MATERIALIZED VIEW v$I_# AS SELECT a, window_end, max(x) AS m " +
		"FROM TUMBLE(c, ts, INTERVAL '# seconds') GROUP BY a, window_end]; DELETE FROM c"},
	{"corrections by offset", "[;|DELETE FROM c WHERE weir_offset = $I + #];" + sink + "c"},
	{"stream retention", "ALTER STREAM s SET (retention = '1 minute')"},
	{"history retention", "ALTER TABLE $R SET (history = true, history_retention = '1 minute');" +
		"UPDATE $R SET a = a + 1"},
	{"erase keys", "[;|ERASE FROM h WHERE id = $I + #]"},
	{"read as of", "INSERT INTO h SELECT id, a, b, x, ts FROM $R ON CONFLICT DO NOTHING;" +
		"[;|" + sink + "h FOR SYSTEM_TIME AS OF now() WHERE a <> #]"},
	{"temporal join", view + "SELECT s.id, h.x FROM s LEFT JOIN h FOR SYSTEM_TIME AS OF s.ts " +
		"ON h.id = s.a;" + idle},
	{"interval join", view + "SELECT count(*) AS n, max(r.x) AS m FROM s l LEFT JOIN s r ON " +
		"l.a = r.a AND r.ts BETWEEN l.ts AND l.ts + INTERVAL '$K milliseconds';" + idle},
	{"expiring asof join", view + "SELECT l.id, r.x FROM s l ASOF JOIN s r ON l.b = r.b AND " +
		"l.ts >= r.ts EMIT ON WINDOW CLOSE;" + idle},
	{"allowed lateness", "CREATE MATERIALIZED VIEW v$I WITH (allowed_lateness = '10 minutes') AS " +
		"SELECT a, window_end, max(x) AS m FROM HOP(s, ts, INTERVAL '1 second', INTERVAL " +
		"'$K seconds') GROUP BY a, window_end EMIT ON WINDOW CLOSE;" + idle},
	{"calendar windows", view + "SELECT a, window_end, count(*) AS n FROM TUMBLE(s, ts, INTERVAL " +
		"'1 month', 'Europe/Berlin') GROUP BY a, window_end;" + idle},
	{"replaced plain views", "[;|CREATE VIEW p$I_# AS SELECT id FROM $V];" +
		"CREATE OR REPLACE MATERIALIZED VIEW $V AS SELECT * FROM $R WHERE a <> -$I;" +
		"[;|CREATE OR REPLACE VIEW p$I_# AS SELECT id FROM $V WHERE id > #]"},
	{"enums", "CREATE TYPE e$I AS ENUM ([,|'l#']); ALTER TABLE $R ADD COLUMN e$I e$I DEFAULT 'l$K';" +
		sink + "(SELECT id FROM $R ORDER BY e$I, id LIMIT $N) q"},
}

// idle lets the empty blocks after a program close all windows of s at once.
const idle = "ALTER STREAM s SET (idle_timeout = '1 minute')"

var allKinds = slices.Concat(
	definitions, views, loads, statements, modules, models, others, routines, additions, scattered)

// expand returns the statements of a kind. vars holds pairs of placeholders and their values.
func (k kind) expand(count int, vars ...string) []string {
	var b strings.Builder
	text := strings.NewReplacer(vars...).Replace(k.text)
	for {
		at := strings.IndexAny(text, "[{")
		if at < 0 {
			return splitStatements(b.String() + text)
		}
		b.WriteString(text[:at])
		end := strings.IndexAny(text, "]}")
		parts := strings.Split(text[at+1:end], "|")
		if text[at] == '{' {
			b.WriteString(strings.Repeat(parts[1], count) + parts[0] + strings.Repeat(parts[2], count))
		} else {
			item := strings.Join(parts[1:], "|")
			for i := 1; i <= count; i++ {
				previous := strings.ReplaceAll(item, "_@", "_"+strconv.Itoa(i-1))
				if b.WriteString(strings.ReplaceAll(previous, "#", strconv.Itoa(i))); i < count {
					b.WriteString(parts[0])
				}
			}
		}
		text = text[end+1:]
	}
}

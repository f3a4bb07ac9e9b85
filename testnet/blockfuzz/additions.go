package blockfuzz

// The statements of a kind whose name begins with groupOf are signed as a group.
const groupOf = "group of "

const (
	// wide is a numeric with up to 1,900 digits, so that a product of two is valid.
	wide = "(repeat('7', least($W, 1890)) || abs(id))::numeric"
	// widest has up to 3,900, half of them in its fraction.
	widest = "(repeat('3', least($W, 1950)) || '.' || repeat('7', least($W, 1940)) || " +
		"abs(id))::numeric"
	withWide = " FROM (SELECT id, a, " + wide + " AS w, " + widest + " AS z FROM $R) q"
	// span overlaps the spans of up to $K neighbours, and islands has $K ranges.
	span    = "int4range(id, id + $K)"
	islands = "(SELECT range_agg(int4range(2 * g, 2 * g + 1)) FROM generate_series(1, $K) g)"
	// writable nests $K plain views over the step's relation, and w$I over those.
	writable = "CREATE VIEW w$I_0 AS SELECT * FROM $R; [;|CREATE VIEW w$I_# AS SELECT * FROM " +
		"w$I_@ WHERE id <> -# WITH CHECK OPTION]; CREATE VIEW w$I AS SELECT * FROM w$I_$K;"
	call      = "/* weir:outcome */ " // see outcome.Marker
	inherited = "SELECT a, window_end, [,|max(b + #) AS c#] FROM TUMBLE(s, ts, INTERVAL '1 second') " +
		"GROUP BY a, window_end"
)

// additions use what protocol version 4 adds, other than routines.
var additions = []kind{
	{groupOf + "updates", "[;|UPDATE $R SET a = a + # WHERE id = #]"},
	{groupOf + "failures", "[;|" + into + "SELECT g, 1 / ($F + $N - 1 - g), g, 'x', now()" +
		series + "]"},
	{groupOf + "view reads", "[;|UPDATE $R SET a = a + 1 WHERE id = #;" + sink + "$V]"},
	{groupOf + "shapes", "[;|UPDATE $R AS r$I_# SET a = 1, x = 'x' WHERE id = 1]"},
	{"templates", "[;|UPDATE $R SET x = '#' || repeat('x', $W) WHERE id = # AND a <> -$I]"},
	{"template with many literals", "UPDATE $R SET a = [ + |$I % #] WHERE id IN ([,|$I + #])"},
	{"rejected templates", "[;|UPDATE $R SET a = CASE WHEN id < 0 THEN 1 / (# - #) END WHERE id = #]"},
	{"signed call", call + "UPDATE $R SET a = a + 1 WHERE id <= $N RETURNING id, repeat(x, $K)"},
	{"signed call of a function", call + "SELECT [,|x AS c#] FROM called($I)"},

	{"wide products", view + "SELECT id, [ + |sign(w * (w + #))] AS n" + withWide},
	{"wide quotients", view + "SELECT id, [ + |sign(z / (w + #)) + sign(z % (w + #))] AS n" +
		withWide},
	{"wide powers", view + "SELECT id, [ + |sign(power(1 + 1 / w, id + #))] AS n" + withWide},
	{"wide roots", view + "SELECT id, [ + |sign(sqrt(z + #)) + sign(ln(w + #))] AS n" + withWide},
	{"wide exponents", sink + "$R WHERE [ OR |exp((id + #) % 4000 + 0.5) < 0 OR " +
		"power(7::numeric, 2000 + (id + #) % 2000) < 0]"},
	{"wide divisors", sink + "(SELECT 1" + withWide + " WHERE [ OR |gcd(w * w + #, w + 1) < 0]) q"},
	{"wide aggregates", view + "SELECT a, [,|sum(z + #) AS s#, avg(z - #) AS m#], stddev(w) AS d" +
		withWide + " GROUP BY a"},
	{"wide casts", view + "SELECT id, {z|round(|, 900)::text::numeric}::float4 > 0 AS n, " +
		"to_jsonb(z) AS j" + withWide},
	{"wide keys", view + "SELECT id, sum(w) OVER (ORDER BY z ROWS $K PRECEDING) AS r" + withWide},

	{"range aggregates", view + "SELECT a, range_agg(int4range(2 * id, 2 * id + 1)) AS m, " +
		"range_intersect_agg(" + span + ") AS i FROM $R GROUP BY a"},
	{"running range aggregate", view + "SELECT id, isempty(range_agg(int4range(2 * id, 2 * id + 1)) " +
		"OVER (ORDER BY id)) AS e FROM $R"},
	{"running aggregate of periods", view + "SELECT id, isempty(range_agg(tstzrange(ts + id * " +
		"INTERVAL '1 hour', ts + id * INTERVAL '1 hour' + INTERVAL '1 second')) OVER (ORDER BY id)) " +
		"AS e FROM $R"},
	{"multiranges", sink + "$R, " + islands + " q (m) WHERE [ OR |isempty(m * m - " +
		"int4multirange(int4range(id, id + #)) + m)]"},
	{"overlap join", view + "SELECT count(*) AS n FROM (SELECT " + span + " AS p FROM $R) l JOIN " +
		"(SELECT " + span + " AS p FROM $O) r ON l.p && r.p"},
	{"overlap join of all lengths", view + "SELECT count(*) AS n FROM $R l JOIN $O r ON " +
		"int8range(-(1::bigint << r.id % 62) - r.id, -r.id) @> l.id::bigint"},
	{"overlap join in a write", sink + "$R l JOIN $O r ON numrange(l.id, l.id + $K) && " +
		"numrange(r.id, r.id + 1)"},
	{"exclusions", "ALTER TABLE $R [,|ADD EXCLUDE USING gist (int8range(id, id + 1) WITH &&)]"},
	{"exclusion with long keys", "ALTER TABLE $R ADD EXCLUDE USING gist (x WITH =, " +
		"numrange(id, id + 1) WITH &&) DEFERRABLE INITIALLY DEFERRED"},
	{"exclusion conflicts", "CREATE TABLE n$I (p int4range, EXCLUDE USING gist (p WITH &&)); " +
		"INSERT INTO n$I SELECT int4range(g, g + 1)" + numbers + "; INSERT INTO n$I SELECT " +
		"int4range(-g, NULL)" + numbers + " ON CONFLICT DO NOTHING"},

	{"lookahead", view + "SELECT count(*) AS n FROM $R WHERE (x || id) ~ '[|(?=x*.)]x*y'"},
	{"lookbehind", sink + "$R WHERE regexp_replace(x, '{x|(?<=x*|)}(?!x*y)', '', 'g') = 'y'"},

	{"writes through views", writable + "UPDATE w$I SET a = a + 1; INSERT INTO w$I (id, ts) " +
		"SELECT g, now()" + series},
	{"constraints not valid", "ALTER TABLE $R [,|ADD CONSTRAINT n$I_# CHECK (md5(x) <> '#') NOT " +
		"VALID]; [;|ALTER TABLE $R VALIDATE CONSTRAINT n$I_#]"},
	{"references not valid", "ALTER TABLE $R [,|ADD FOREIGN KEY (b) REFERENCES $O (id) NOT VALID]"},

	{"inherited state", "CREATE OR REPLACE MATERIALIZED VIEW i AS SELECT *, $I AS n FROM (" +
		inherited + ") q"},
	{"replaced from a window", "CREATE OR REPLACE MATERIALIZED VIEW i FROM WINDOW window_end = " +
		"'2026-01-02' AS " + inherited + " HAVING count(*) <> -$I"},
	{"reshaped view", "[;|CREATE MATERIALIZED VIEW v$I_# AS SELECT count(id) AS n FROM $V];" +
		"CREATE OR REPLACE MATERIALIZED VIEW $V AS SELECT x, id FROM $R WHERE a <> -$I"},
	{"stream column changes", "[;|ALTER STREAM s ADD COLUMN c$I_# int DEFAULT #; ALTER STREAM s " +
		"ALTER COLUMN c$I_# TYPE numeric; ALTER STREAM s DROP COLUMN c$I_#];" + sink + "s"},
	{"renamed labels", "[;|ALTER TYPE e RENAME VALUE 'l' TO 'm';" +
		"ALTER TYPE e RENAME VALUE 'm' TO 'l']"},
}

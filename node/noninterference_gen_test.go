package node_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"

	"weir/stream/fn/library"
	"weir/stream/value"
)

// This file generates the data and the statements of TestNonInterference.

const twinColumns = "id int, who text, dept int, n int, s text, d date, ts timestamp, j jsonb, " +
	"a int[]"

// twinSchema hides rows from alice in each way that there is. Her rows have who = 'alice' and
// dept = 1, and no others do.
var twinSchema = strings.ReplaceAll(`
	CREATE TABLE base (@, PRIMARY KEY (id)); CREATE INDEX ON base (n);
	CREATE TABLE nullable (@, PRIMARY KEY (id)); CREATE INDEX ON nullable (d);
	CREATE TABLE blinded (@, PRIMARY KEY (who, id)) WITH (history = true);
	CREATE STREAM events (@);
	CREATE TABLE gone (@); CREATE STREAM gone_events (@);
	CREATE TABLE acl (dept int PRIMARY KEY, who text);
	INSERT INTO acl VALUES (1, 'alice'), (2, 'bob'), (3, NULL);
	GRANT SELECT ON acl, gone, gone_events TO PUBLIC;
	CREATE VIEW filtered AS SELECT * FROM base WHERE who = current_user;
	CREATE VIEW joined AS SELECT base.* FROM base JOIN acl USING (dept) WHERE acl.who = current_user;
	CREATE VIEW semi AS SELECT * FROM base WHERE dept IN (SELECT dept FROM acl WHERE who = 'alice');
	CREATE VIEW anti AS SELECT * FROM base b
		WHERE NOT EXISTS (SELECT FROM acl WHERE acl.dept = b.dept AND acl.dept > 1);
	CREATE VIEW subtracted AS TABLE base EXCEPT SELECT * FROM base WHERE dept > 1;
	CREATE VIEW ranked AS SELECT id, who, dept, n, s, d, ts, j, a
		FROM (SELECT *, rank() OVER (ORDER BY dept) FROM base) r WHERE rank = 1;
	CREATE VIEW secured AS SELECT id, acl.who, dept, n, s, d, ts, j, a FROM base JOIN acl USING (dept);
	CREATE MATERIALIZED VIEW kept AS TABLE base;
	CREATE FUNCTION rows_of() RETURNS SETOF nullable LANGUAGE sql AS 'SELECT * FROM nullable';
	CREATE VIEW called AS SELECT * FROM rows_of();
	GRANT SELECT ON filtered, joined, semi, anti, subtracted, ranked, secured, kept, called, events
		TO alice;
	CREATE TABLE listed (@, PRIMARY KEY (id)); CREATE TABLE either (@, PRIMARY KEY (id));
	CREATE TABLE staff (dept int, who text); INSERT INTO staff TABLE acl;
	GRANT SELECT ON staff TO PUBLIC;
	CREATE FUNCTION is_me(text) RETURNS boolean RETURN $1 = current_user;
	CREATE POLICY own ON staff USING (is_me(who));
	CREATE POLICY own ON listed USING (dept IN (SELECT dept FROM staff));
	CREATE POLICY own ON either USING (dept = (SELECT min(dept) FROM staff));
	CREATE POLICY also ON either USING (who = current_user OR
		EXISTS (SELECT FROM staff s WHERE s.dept >= either.dept));
	ALTER TABLE staff ENABLE ROW LEVEL SECURITY; ALTER TABLE listed ENABLE ROW LEVEL SECURITY;
	ALTER TABLE either ENABLE ROW LEVEL SECURITY;
	CREATE VIEW invoked WITH (security_invoker) AS TABLE listed; GRANT SELECT ON invoked TO alice;
	CREATE TABLE looked_up (@, PRIMARY KEY (id)); ALTER TABLE looked_up ENABLE ROW LEVEL SECURITY;
	CREATE FUNCTION works_in(d int, s text) RETURNS boolean SECURITY DEFINER LANGUAGE plpgsql AS $$
		BEGIN RAISE NOTICE '%', s;
		RETURN (SELECT true FROM acl WHERE dept = d AND who = session_user);
		END $$;
	CREATE POLICY own ON looked_up USING (works_in(dept, s));
	GRANT ALL ON nullable, blinded, listed, either, looked_up TO alice;
	ALTER TABLE blinded SET (blinded = true)`, "@", twinColumns)

var (
	twinPolicies = []string{"nullable", "blinded", "events", "secured", "kept"}
	twinLoaded   = []string{
		"base", "nullable", "blinded", "events", "gone", "gone_events", "listed", "either", "looked_up",
	}
	twinSources = []string{
		"nullable", "blinded", "events", "kept", "filtered", "joined", "semi", "anti", "subtracted",
		"ranked", "secured", "called", "rows_of()", "blinded_history", "own_view", "listed", "either",
		"invoked", "looked_up",
	}
)

// twinValues lists the values of each column: first the harmless ones of visible rows, then extreme
// ones. ! stands for the secret that marks hidden values.
var twinValues = map[string][2][]string{
	"n": {{"1", "2", "7"}, {"0", "-1", "2147483647", "(-2147483648)::int", "NULL", "50", "900"}},
	"s": {{"'1'", "'12'"}, {"'!'", "'!' || repeat('x', 30000)", "''", "NULL", `'!\'`, "'3'"}},
	"d": {
		{"date '2020-01-01'", "date '2021-06-30'"},
		{"date 'infinity'", "date '-infinity'", "date '5874897-12-31'", "NULL::date"},
	},
	"ts": {
		{"timestamp '2020-01-01'", "timestamp '2022-02-02 10:00'"},
		{"timestamp 'infinity'", "timestamp '-infinity'", "timestamp '294246-12-31'", "NULL::timestamp"},
	},
	"j": {
		{`jsonb '{"k": 1}'`, "jsonb '[1]'"},
		{`jsonb '{"k": "!"}'`, "to_jsonb(repeat('x', 9000))", "jsonb 'null'", "NULL::jsonb"},
	},
	"a": {{"ARRAY[1, 2]", "ARRAY[3]"}, {"'{}'::int[]", "ARRAY[NULL, 0]::int[]", "NULL::int[]"}},
}

// twinGen draws from one seed.
type twinGen struct {
	*rand.Rand
	calls []string // of the library's functions, written like twinCalls
}

func newTwinGen(seed, stream uint64) *twinGen {
	g := &twinGen{Rand: rand.New(rand.NewPCG(seed, stream))}
	columns := map[value.Type]string{
		value.Of(value.Int4): "n", value.Of(value.Text): "s", value.Of(value.Date): "d",
		value.Of(value.Timestamp): "ts", value.Of(value.JSONB): "j",
		value.ArrayOf(value.Of(value.Int4)): "a",
	}
	for _, id := range library.Functions() {
		f, _ := library.Find(id)
		types, _, _ := library.Lookup(id)
		var args []string
		for _, t := range types {
			if columns[t] != "" {
				args = append(args, "<"+columns[t]+">")
			}
		}
		if len(args) > 0 && len(args) == len(types) && library.Has(f.Name) && !f.Volatile {
			g.calls = append(g.calls, fmt.Sprintf(`"%s"(%s)`, f.Name, strings.Join(args, ", ")))
		}
	}
	return g
}

func (g *twinGen) pick(from ...string) string { return from[g.IntN(len(from))] }

// rows returns alice's rows, or as many hidden ones.
func (g *twinGen) rows(table string, hidden bool) string {
	var rows []string
	for i := range 5 {
		row := []string{fmt.Sprint(2 * i), "'alice'", "1"}
		if hidden {
			row = []string{fmt.Sprint(2*i + 1), g.pick("'bob'", "NULL", "NULL"), g.pick("2", "3")}
			if table == "blinded" {
				row[1] = fmt.Sprintf("'%s%s%d'", []string{"a", "z"}[i%2], marker, g.IntN(100))
			}
		}
		for _, column := range []string{"n", "s", "d", "ts", "j", "a"} {
			kind := 0
			if hidden && g.IntN(4) == 0 || hidden && column == "s" && i == 0 {
				kind = 1
			}
			row = append(row, strings.ReplaceAll(g.pick(twinValues[column][kind]...), "!", marker))
		}
		rows = append(rows, "("+strings.Join(row, ", ")+")")
	}
	return "INSERT INTO " + table + " VALUES " + strings.Join(rows, ", ")
}

// twinCalls are conditions. <c> stands for an expression with the type of column c.
var twinCalls = []string{
	"<d> - <d> > 0", "<ts> - <ts> IS NULL", "age(<ts>, <ts>) > interval '0'", "<n> / <n> = 1",
	"<n> + <n> > 0", "<s>::int > 0", "<j> @> <j>", "<j> <@ <j>", "(<j> ->> 'k') = <s>",
	"<s> LIKE <s>", "<s> LIKE '%' || repeat('x', 1000) || '%'", "btrim(<s>, <s>) = ''",
	"position(<s> IN <s>) > 0", "extract(year FROM <d>) > 0", "extract(day FROM <ts>) > 0",
	"<n> = ANY (<a>)", "<a>[<n>] > 0", "<n> > 5", "<s> < '2'", "<d> + <n> > <d>", "<s> ~ <s>",
	"<j> @> to_jsonb(repeat('y', 2000))", "substring(<s>, 1, 2) = '12'",
}

var twinHole = regexp.MustCompile(`<[a-z]+>`)

// comparison returns a leakproof condition that only one hidden row can pass.
func (g *twinGen) comparison() string {
	return fmt.Sprintf("x.id = %d AND %s", 1+2*g.IntN(5),
		g.pick("x.n > 2", "x.n = 1", "x.s = '12'", "x.d > '2021-01-01'", "x.who IS NULL"))
}

// operand returns an expression over the alias x. One in three is harmless for alice's rows, and
// extreme for the hidden rows that pass a test.
func (g *twinGen) operand(column string) string {
	values := twinValues[column]
	switch g.IntN(6) {
	case 0:
		return "(" + g.pick(values[0]...) + ")"
	case 1, 2:
		return fmt.Sprintf("(CASE WHEN %s THEN %s ELSE %s END)", g.comparison(),
			strings.ReplaceAll(g.pick(values[1]...), "!", "?"), g.pick(values[0]...))
	}
	return "x." + column
}

func (g *twinGen) condition(depth int) string {
	if depth > 0 && g.IntN(3) == 0 {
		return "(" + g.condition(depth-1) + g.pick(" AND ", " OR ") + g.condition(depth-1) + ")"
	}
	template := g.pick(twinCalls...)
	if g.IntN(4) == 0 {
		template = g.pick(g.calls...) + " IS NOT NULL"
	}
	return twinHole.ReplaceAllStringFunc(template, func(hole string) string {
		return g.operand(hole[1 : len(hole)-1])
	})
}

// twinQueries return one integer column; see fill.
var twinQueries = []string{
	"SELECT id FROM {R} x WHERE {C}",
	"SELECT id FROM {R} x WHERE {C}",
	"SELECT id FROM {R} x WHERE id > 0 AND {C} ORDER BY id LIMIT 3",
	"SELECT id FROM (SELECT id, {C} AS c FROM {R} x) q WHERE c",
	"SELECT x.id FROM {R} x JOIN {R} y ON x.id = y.id AND {C}",
	"SELECT x.id FROM {R} x, acl WHERE ({C}) = (acl.dept = 1)",
	"SELECT x.id FROM acl LEFT JOIN {R} x ON x.dept = acl.dept AND {C}",
	"SELECT x.id FROM {R} x JOIN acl USING (dept) WHERE {C} AND acl.dept = 1 OR x.n = 7",
	"SELECT dept FROM acl WHERE EXISTS (SELECT FROM {R} x WHERE x.dept = acl.dept AND {C})",
	"SELECT (SELECT max(id) FROM {R} x WHERE x.dept <= acl.dept AND {C}) FROM acl",
	"SELECT id FROM {R} x WHERE EXISTS (SELECT FROM acl WHERE acl.dept < 3 AND {C})",
	"SELECT l.id FROM {R} x, LATERAL (SELECT x.id WHERE {C}) l",
	"SELECT count(*)::int FROM {R} x GROUP BY x.id, n, s, d, ts, j, a, who HAVING {C}",
	"SELECT (count(*) FILTER (WHERE {C}))::int FROM {R} x JOIN acl USING (dept) GROUP BY acl.dept",
	"SELECT id FROM (TABLE kept UNION ALL SELECT * FROM {R}) x WHERE {C}",
	"WITH w AS (SELECT * FROM {R}) SELECT id FROM w x WHERE {C} UNION SELECT id FROM w",
	"SELECT id FROM (SELECT *, count(*) OVER (PARTITION BY n, d) FROM {R}) x WHERE {C}",
}

var twinSlot = regexp.MustCompile(`\{[A-Z]\}`)

// fill replaces the slots of a template: Q is a query, R a relation with hidden rows, V such a
// plain view, T such a table that alice may write, K a comparison, and C any condition.
func (g *twinGen) fill(template string) string {
	return twinSlot.ReplaceAllStringFunc(template, func(slot string) string {
		switch slot[1] {
		case 'Q':
			return g.fill(g.pick(twinQueries...))
		case 'R':
			return g.pick(twinSources...)
		case 'V':
			return g.pick("joined", "semi", "anti", "filtered", "subtracted")
		case 'K':
			return g.comparison()
		case 'T':
			return g.pick("nullable", "blinded", "listed", "either", "looked_up")
		}
		return g.condition(2)
	})
}

// twinReads are the scripts of a session that change nothing. $past precedes the policies.
var twinReads = []string{
	"{Q}", "{Q}", "{Q}", "{Q}", "COPY ({Q}) TO STDOUT", "EXPLAIN {Q}", "EXPLAIN ANALYZE {Q}",
	"EXPLAIN ANALYZE SELECT id FROM {V} x WHERE {K}", "SELECT id, who, n, s, j FROM {R}",
	"SELECT * FROM ({Q}) q AS OF HEIGHT $past", "SELECT * FROM gone AS OF HEIGHT $past",
	"SELECT * FROM gone_events AS OF HEIGHT $past", "SELECT *, random() < 2 FROM ({Q}) q",
	"SELECT q.*, nspname FROM ({Q}) q, pg_namespace WHERE nspname = 'public'",
	"PREPARE p AS {Q}; EXECUTE p; DEALLOCATE ALL",
	"BEGIN; DECLARE c CURSOR FOR {Q}; FETCH ALL c; ROLLBACK",
	"BEGIN ISOLATION LEVEL SERIALIZABLE; DELETE FROM mine; {Q}; ROLLBACK",
	"BEGIN; SELECT id FROM {T} x WHERE {C} FOR UPDATE; ROLLBACK",
	"COPY (SUBSCRIBE (SELECT id FROM {R} x WHERE {C}) AS OF HEIGHT $past UP TO HEIGHT $now) TO STDOUT",
	"BEGIN; CREATE MATERIALIZED VIEW fresh AS TABLE {V}; SELECT id FROM fresh x WHERE {C}; ROLLBACK",
	"CREATE TEMP TABLE copied AS {Q}; TABLE copied; DROP TABLE copied",
}

// twinWrites are lists of statements that leave the relations with hidden rows as they were. Each
// is run by a session, in or outside a transaction, or signed.
var twinWrites = []string{
	"INSERT INTO mine {Q}", "INSERT INTO mine {Q}", "INSERT INTO own_events {Q}",
	"UPDATE {T} x SET n = n WHERE {C} RETURNING id",
	"DELETE FROM {T} x WHERE {C} AND id % 2 = 1",
	"UPDATE mine SET v = x.id FROM {R} x WHERE x.id = v AND {C}",
	"DELETE FROM mine USING {R} x WHERE x.id = v AND {C}",
	"WITH gone AS (DELETE FROM mine WHERE v IN ({Q}) RETURNING v) SELECT count(*) FROM gone",
	"MERGE INTO mine USING (SELECT * FROM {R} x WHERE {C}) x ON v = id WHEN MATCHED THEN DELETE",
	"CREATE TABLE copied AS {Q}; INSERT INTO mine TABLE copied; DROP TABLE copied",
	"CREATE VIEW late AS SELECT id, {C} AS c FROM {R} x; INSERT INTO mine SELECT id FROM late " +
		"WHERE c; DROP VIEW late",
	"CREATE VIEW late AS SELECT * FROM {R}; INSERT INTO mine SELECT id FROM late x WHERE {C}; " +
		"DROP VIEW late",
	"ALTER VIEW own_view RENAME TO late; INSERT INTO mine SELECT id FROM late x WHERE {C}; " +
		"ALTER VIEW late RENAME TO own_view",
}

package node_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"weir/client/api"
	"weir/internal/longtest"
)

// routineTwinSchema adds definers, triggers, exclusion constraints and writable views to
// twinSchema. The hidden ranges of the twins differ by #, but overlap the same ones of alice. Each
// definer fails in both twins, since its caller may observe that.
const routineTwinSchema = `
	CREATE TABLE slots (who text, s text, during int4range, EXCLUDE USING gist (during WITH &&));
	CREATE TABLE rooms (who text, s text, during int4range,
		EXCLUDE USING gist (during WITH &&) DEFERRABLE INITIALLY DEFERRED);
	INSERT INTO slots VALUES ('bob', '!#', int4range(100 - #, 110 + #)), ('alice', '1', '[1,5)');
	INSERT INTO rooms TABLE slots;
	ALTER TABLE slots ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON slots USING (who = current_user);
	REVOKE SELECT ON rooms FROM PUBLIC;
	CREATE VIEW booked AS SELECT * FROM rooms WHERE who = current_user WITH CHECK OPTION;
	GRANT ALL ON slots, booked, filtered, semi, anti TO alice;
	CREATE TABLE vault (s text PRIMARY KEY, n int CHECK (n > 0)); INSERT INTO vault VALUES ('!#', #);
	REVOKE SELECT ON vault FROM PUBLIC;
	CREATE FUNCTION fails(how int) RETURNS int SECURITY DEFINER LANGUAGE plpgsql AS $$
		DECLARE r vault; n int; BEGIN SELECT * INTO r FROM vault; CASE how
			WHEN 0 THEN n := r.s;
			WHEN 1 THEN INSERT INTO vault VALUES (r.*);
			WHEN 2 THEN UPDATE vault SET n = -1;
			WHEN 3 THEN INSERT INTO slots SELECT * FROM rooms;
			WHEN 4 THEN PERFORM int4range(r.n, 0), r.s::date;
			WHEN 5 THEN INSERT INTO rooms SELECT * FROM slots;
			ELSE SELECT id INTO STRICT n FROM base WHERE s <> r.s;
		END CASE; RETURN 0; END $$;
	CREATE TABLE guarded (v int); GRANT ALL ON guarded TO alice;
	CREATE FUNCTION guard() RETURNS trigger SECURITY DEFINER LANGUAGE plpgsql AS
		'BEGIN PERFORM fails(NEW.v); RETURN NEW; END';
	CREATE TRIGGER guard AFTER INSERT ON guarded FOR EACH ROW EXECUTE FUNCTION guard()`

// aliceRoutines report each value that they get to see. Bodies separate their statements by
// newlines, because twin.script splits at "; ".
var aliceRoutines = []string{
	"CREATE FUNCTION tell(t text) RETURNS bool LANGUAGE plpgsql AS " +
		"$$BEGIN RAISE NOTICE '%', t;\nRETURN true;\nEND$$",
	"CREATE FUNCTION trip(t text) RETURNS bool IMMUTABLE LANGUAGE plpgsql AS " +
		"$$BEGIN IF t NOT IN ('1', '12') THEN RAISE '%', t;\nEND IF;\nRETURN true;\nEND$$",
	"CREATE FUNCTION keep(t text) RETURNS bool LANGUAGE plpgsql AS " +
		"$$BEGIN INSERT INTO mine VALUES (length(t));\nRETURN true;\nEND$$",
	"CREATE DOMAIN short AS text CHECK (VALUE IN ('1', '12'))",
	"CREATE TABLE fired (v int)",
}

// These choices replace the slots {S}, {W} and {N}, before twinGen.fill replaces the others.
var (
	spyConditions = []string{
		"tell(x.s)", "trip(x.s)", "keep(x.s)", "x.s::short <> ''", "tell(x::text)",
		"int4range(x.n, 8) @> 2", "daterange(x.d, '2022-01-01') && '[2020-01-01,)'",
		"int4multirange(int4range(0, x.n)) -|- int4range(7, 9)", "pg_column_size(x.s) > 5", "{C}",
	}
	routineWrites = []string{
		"INSERT INTO mine SELECT id FROM {R} x WHERE {S} RETURNING v",
		"INSERT INTO mine SELECT id FROM {R} x JOIN slots ON during @> x.n AND {S} RETURNING v",
		"UPDATE {U} x SET n = n WHERE {S} RETURNING s",
		"UPDATE {U} x SET n = n, s = CASE WHEN {S} THEN s ELSE s END RETURNING id",
		"DELETE FROM {U} x WHERE {S} AND id % 2 = 1 RETURNING s",
		"INSERT INTO {U} AS x (id, who, dept) VALUES (1, 'alice', 1) ON CONFLICT (id) " +
			"DO UPDATE SET n = x.n WHERE {S} RETURNING s",
		"INSERT INTO {X} VALUES ('alice', '1', '[104,106)')",
		"INSERT INTO slots VALUES ('alice', '1', '[104,106)') ON CONFLICT DO NOTHING RETURNING s",
		"UPDATE {X} SET during = '[1,)' RETURNING s",
		"UPDATE {X} x SET s = s WHERE during && '[0,)' AND tell(during::text) RETURNING during",
		"INSERT INTO mine VALUES (fails({N}))", "INSERT INTO guarded VALUES ({N})",
	}
	// routineWrappers run a write, and report all that a handler can learn about its error.
	routineWrappers = []string{
		"{W}", "{W}", "BEGIN; {W}; SET CONSTRAINTS ALL IMMEDIATE; ROLLBACK", "DO $b$ {B} END $b$",
		"CREATE OR REPLACE PROCEDURE p() SECURITY DEFINER LANGUAGE plpgsql AS $b$ {B} END $b$; CALL p()",
		"CREATE OR REPLACE FUNCTION g() RETURNS trigger LANGUAGE plpgsql AS $b$ {B} RETURN NULL;\n" +
			"END $b$; CREATE OR REPLACE TRIGGER g AFTER INSERT ON fired EXECUTE FUNCTION g(); " +
			"INSERT INTO fired VALUES (1)",
	}
	routineReads = []string{
		"SELECT id FROM {R} x WHERE {S}", "EXPLAIN (FORMAT JSON) {Q}", "EXPLAIN (FORMAT DOT) {Q}",
		"EXPLAIN (ANALYZE, FORMAT JSON) SELECT id FROM {V} x WHERE {K}",
		"EXPLAIN (ANALYZE, FORMAT JSON) {Q}", "SELECT range_agg(during) FROM {X}",
		"DO $b$ DECLARE r record;\nBEGIN FOR r IN {Q} LOOP RAISE NOTICE '%', r;\nEND LOOP;\nEND $b$",
		"SELECT relname, relpages, reltuples, pg_relation_size(oid), pg_total_relation_size(oid), " +
			"pg_indexes_size(oid) FROM pg_class WHERE relnamespace = 2200 AND relname !~ '^(ticks|weir)'",
		"SELECT relname, n_live_tup FROM pg_stat_user_tables WHERE relname !~ '^(ticks|weir)'",
	}
)

const reportingBody = "DECLARE d text;\nh text;\nc text;\nBEGIN BEGIN {W};\n" +
	"EXCEPTION WHEN OTHERS THEN GET STACKED DIAGNOSTICS d = PG_EXCEPTION_DETAIL, " +
	"h = PG_EXCEPTION_HINT, c = PG_EXCEPTION_CONTEXT;\n" +
	"RAISE NOTICE '% % % %', SQLERRM, d, h, c;\nEND;\n"

// TestNonInterferenceOfRoutines is TestNonInterference for what protocol version 4 adds: routines,
// triggers, signed calls, ranges, exclusion constraints, writes through views, sizes, and plans as
// JSON.
func TestNonInterferenceOfRoutines(t *testing.T) {
	longtest.Require(t, "runs two networks")
	var pair [2]*twin
	for k := range pair {
		w := newTwin(t, *twinSeed, uint64(k+1))
		w.exec(t, strings.NewReplacer("!", marker, "#", fmt.Sprint(9*k+1)).Replace(routineTwinSchema))
		if got := w.script(strings.Join(aliceRoutines, "; ")); strings.Contains(got, "error ") {
			t.Fatal(got)
		}
		pair[k] = w
	}
	probeTwins(t, *twinSeed, pair, *twinProbes/2, (*twinGen).routineProbe)
}

func (g *twinGen) routineProbe(i int) twinProbe {
	how, run := "session", (*twin).script
	text := g.pick(routineWrappers...) + "; TABLE mine; DELETE FROM mine"
	switch i % 6 {
	case 0:
		how, text, run = "signed call", g.pick("{W}", "DO $b$ {B} END $b$"), (*twin).call
	case 1, 2:
		text = routineReads[i/3%len(routineReads)]
	}
	write := g.pick(routineWrites...)
	inBody, _, _ := strings.Cut(write, " RETURNING")
	text = strings.NewReplacer("{B}", strings.ReplaceAll(reportingBody, "{W}", inBody),
		"{W}", write).Replace(text)
	text = g.fill(strings.NewReplacer("{S}", g.pick(spyConditions...), "{N}", fmt.Sprint(g.IntN(7)),
		"{U}", g.pick("filtered", "semi", "anti", "nullable", "looked_up"),
		"{X}", g.pick("slots", "booked"),
	).Replace(text))
	return twinProbe{how + ": " + text, func(w *twin) string { return run(w, text) }}
}

// call sends a statement as a signed call, and returns its outcome with all messages.
func (w *twin) call(text string) string {
	o, err := w.signer.ExecOutcome(w.t.Context(), text)
	if _, rejected := errors.AsType[*api.Error](err); o == nil || err != nil && !rejected {
		w.t.Errorf("%s: %v", text, err)
		return ""
	}
	o.Transaction, o.Hash, o.Height = nil, nil, 0
	out, _ := json.Marshal(o)
	if err != nil {
		out = fmt.Appendln(out, "error", o.SQLState)
	}
	return string(out) + w.script("TABLE mine; DELETE FROM mine")
}

package blockfuzz

import "strings"

// do returns an anonymous block.
func do(body string) string { return "DO $$ " + body + " $$" }

// function returns the statement that creates the PL/pgSQL function r$I.
func function(signature, body string) string {
	return "CREATE FUNCTION r$I" + signature + " LANGUAGE plpgsql AS $$ " + body + " $$;"
}

// pure is function for one that views can call. Its argument is n.
func pure(body string) string { return function("(n int) RETURNS int IMMUTABLE", body) }

// trigger returns the statements that create Count triggers on the step's relation.
func trigger(when, each, body string) string {
	return function("() RETURNS trigger", "BEGIN "+body+" RETURN coalesce(NEW, OLD); END") +
		"[;|CREATE TRIGGER g$I_# " + when + " ON $R " + each + " EXECUTE FUNCTION r$I()]"
}

const (
	anyWrite = " INSERT OR UPDATE OR DELETE"
	eachRow  = "FOR EACH ROW"
	// repeatedly begins a loop that outlasts any budget at the larger sizes.
	repeatedly = "FOR i IN 1 .. $N * $K LOOP "
	longSum    = "[ + |(i - i)]"
	callPure   = view + "SELECT id, r$I(a) AS c FROM $R"
)

// routines run procedural code that is slow or large for its price.
var routines = []kind{
	{"empty loop", do("BEGIN " + repeatedly + "FOR j IN 1 .. $W LOOP END LOOP; END LOOP; END")},
	{"assignments", do("DECLARE n int := 0; BEGIN " + repeatedly +
		"[ |n := n % 7 + #;] END LOOP; END")},
	{"routine expression", do("DECLARE n int := 0; BEGIN " + repeatedly + "n := " + longSum +
		"; END LOOP; END")},
	{"routine condition", do("DECLARE n bool; BEGIN " + repeatedly + "n := [ OR |n]; END LOOP; END")},
	{"growing variable", do("DECLARE s text := ''; BEGIN " + repeatedly +
		"s := s || repeat('x', $W); END LOOP; END")},
	{"growing array", do("DECLARE l text ARRAY; BEGIN " + repeatedly +
		"l := array_append(l, repeat('x', $W)); END LOOP; END")},
	{"array in parts", do("DECLARE l int ARRAY; n int; BEGIN " + repeatedly +
		"l := l || nullif(i, 2); IF i % (16 + $W) = 0 THEN n := cardinality(l); END IF; END LOOP; END")},
	{"large variables", do("DECLARE [ |s# text := repeat('#', 20 * $W);] BEGIN END")},
	{"many variables", function("() RETURNS int", "DECLARE [ |v# int;] BEGIN "+
		"IF false THEN DELETE FROM k; END IF; RETURN 1; END") +
		do("BEGIN "+repeatedly+"PERFORM r$I(); END LOOP; END")},
	{"unreached statements", function("() RETURNS int", "BEGIN RETURN 1; "+
		"[ |UPDATE $R SET a = # WHERE id = #;] END") + sink + "generate_series(1, $N) WHERE r$I() > 0"},
	{"record fields", do("DECLARE r $R; BEGIN r.x := repeat('x', $W); " + repeatedly +
		"r.a := i; r := r; END LOOP; END")},
	{"lookups in a loop", do("DECLARE r record; BEGIN " + repeatedly +
		"SELECT * INTO r FROM $R WHERE id = i; END LOOP; END")},
	{"joins in a loop", do("BEGIN " + repeatedly +
		"PERFORM count(*) FROM $R l [ |JOIN $O j# ON j#.id = l.id] WHERE l.id = -i; END LOOP; END")},
	{"updates in a loop", do("BEGIN " + repeatedly +
		"UPDATE $R SET a = i WHERE id = i % 2; END LOOP; END")},
	{"inserts in a loop", do("BEGIN FOR i IN $F .. $F + $N - 1 LOOP " + into +
		"VALUES (i, i % $K, i, repeat('x', $W), now()); END LOOP; END")},
	{"loop over rows", do("DECLARE r record; BEGIN FOR i IN 1 .. $K LOOP " +
		"FOR r IN SELECT * FROM $R LOOP END LOOP; END LOOP; END")},
	{"returned rows", function("() RETURNS SETOF text", "BEGIN "+repeatedly+
		"RETURN NEXT repeat('x', $W); END LOOP; END") + sink + "r$I()"},
	{"recursive routine", function("(n int) RETURNS int", "BEGIN IF n > 0 THEN PERFORM "+
		"r$I(n - 1), r$I(n - 1) FROM t WHERE false; RETURN r$I(n - 1) + r$I(n - 1); END IF; "+
		"RETURN 0; END") + sink + "generate_series(1, r$I($K))"},
	{"caught errors", do("BEGIN " + repeatedly + "BEGIN RAISE EXCEPTION '%', repeat('e', $W); " +
		"EXCEPTION WHEN OTHERS THEN NULL; END; END LOOP; END")},
	{"caught binding errors", do("BEGIN " + repeatedly + "BEGIN PERFORM [,|a + #], z FROM $R; " +
		"EXCEPTION WHEN OTHERS THEN NULL; END; END LOOP; END")},
	{"undone writes", do("BEGIN FOR i IN 1 .. $K LOOP BEGIN UPDATE $R SET a = i WHERE id < $N; " +
		"RAISE division_by_zero; EXCEPTION WHEN OTHERS THEN NULL; END; END LOOP; END")},
	{"savepoints over many tables", "[;|CREATE TABLE n$I_# (a int); INSERT INTO n$I_# VALUES (1)];" +
		do("BEGIN "+repeatedly+"BEGIN NULL; EXCEPTION WHEN OTHERS THEN NULL; END; END LOOP; END")},
	{"notices", do("BEGIN " + repeatedly + "RAISE NOTICE '%', repeat('n', $W); END LOOP; END")},
	{"routine notifications", do("BEGIN " + repeatedly +
		"PERFORM pg_notify('c', i || repeat('n', $W % 7900)); END LOOP; END")},
	{"routine locks", do("BEGIN " + repeatedly + "PERFORM pg_advisory_xact_lock(i); END LOOP; END")},
	{"routine appends", do("BEGIN " + repeatedly + "INSERT INTO s VALUES (i, i, i, " +
		"repeat('x', $W), now() - i * INTERVAL '1 second'); END LOOP; END")},
	{"row triggers", trigger("BEFORE"+anyWrite, eachRow, "")},
	{"changing triggers", trigger("BEFORE INSERT OR UPDATE", eachRow, "NEW.ts := now();")},
	{"skipped triggers", trigger("AFTER INSERT OR UPDATE", eachRow+" WHEN (NEW.a < 0)", "")},
	{"audit triggers", trigger("AFTER"+anyWrite, eachRow,
		"INSERT INTO s (x, ts) VALUES (to_jsonb(NEW)::text, now());")},
	{"triggers that write", trigger("AFTER"+anyWrite, eachRow,
		"UPDATE $O SET a = a + 1 WHERE id = NEW.id + 1;")},
	{"transition tables", trigger("AFTER INSERT", "REFERENCING NEW TABLE AS added FOR EACH ROW",
		"PERFORM count(*) FROM added;")},
	{"deferred triggers", function("() RETURNS trigger", "BEGIN RETURN NULL; END") +
		"[;|CREATE CONSTRAINT TRIGGER g$I_# AFTER" + anyWrite + " ON $R INITIALLY DEFERRED " + eachRow +
		" EXECUTE FUNCTION r$I()]"},
	{"pure loop", pure("BEGIN FOR i IN 1 .. $W LOOP [ |n := n % 7 + #;] END LOOP; RETURN n; END") +
		callPure},
	{"pure expression", pure("BEGIN FOR i IN 1 .. $W LOOP n := "+longSum+"; END LOOP; RETURN n; END") +
		callPure},
	{"pure condition", pure("DECLARE b bool; BEGIN FOR i IN 1 .. $W LOOP b := [ OR |b]; END LOOP; "+
		"RETURN n; END") + callPure},
	{"pure empty loop", pure("BEGIN FOR i IN 1 .. $W LOOP END LOOP; RETURN n; END") + callPure},
	{"pure variables", pure("DECLARE [ |v# int;] BEGIN RETURN n; END") + callPure},
	{"pure texts", pure("DECLARE s text := ''; BEGIN FOR i IN 1 .. $K LOOP "+
		"s := s || repeat('x', $W); END LOOP; RETURN length(s) + n; END") + callPure},
	{"pure errors", pure("BEGIN FOR i IN 1 .. $W LOOP BEGIN n := 1 / (n - n); "+
		"EXCEPTION WHEN OTHERS THEN NULL; END; END LOOP; RETURN n; END") + callPure},
	{"pure recursion", pure("BEGIN IF n > $K THEN RETURN 0; END IF; "+
		"RETURN r$I(n + 1) + r$I(n + 1); END") + sink + "$R WHERE r$I(a) > 0"},
}

// splitStatements splits a text at the semicolons outside the bodies of routines.
func splitStatements(text string) (out []string) {
	start, quoted := 0, false
	for i := range len(text) {
		switch {
		case strings.HasPrefix(text[i:], "$$"):
			quoted = !quoted
		case text[i] == ';' && !quoted:
			out, start = append(out, text[start:i]), i+1
		}
	}
	return append(out, text[start:])
}

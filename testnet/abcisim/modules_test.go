package abcisim

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"weir/app/ddl"
	"weir/protocol"
	"weir/stream/wasm"
	w "weir/stream/wasm/wasmtest"
)

func inWasm(what string, code []byte, export string) string {
	return fmt.Sprintf("CREATE %s LANGUAGE wasm AS '%s', '%s'", what,
		base64.StdEncoding.EncodeToString(code), export)
}

// intFunction returns a module with the function f(i32) -> i32, one page of memory and a global.
func intFunction(code string) []byte {
	return w.Module{
		Memories: []string{"\x00\x01"}, Globals: []string{w.I32 + "\x01\x41\x00\x0b"},
		Funcs: []w.Func{{Export: "f", Params: w.I32, Results: w.I32, Code: code}},
	}.Bytes()
}

const firstArgument = "\x20\x00"

func (x *Script) expectRows(query, want string) {
	x.t.Helper()
	out := regexp.MustCompile("(?m)^(NOTICE|HINT).*").ReplaceAllString(x.Command("query", query), "")
	if got := strings.Join(strings.Fields(out), " "); got != want {
		x.t.Errorf("%s\n got %s\nwant %s", query, got, want)
	}
}

func TestModulesNeedAVoteAndAPrivilege(t *testing.T) {
	create := inWasm("FUNCTION f(int) RETURNS int STRICT", intFunction(firstArgument), "f")
	x := votingAt(t, 2)
	x.ExecAndRestart(create, "0A000")
	x.ExecAndRestart(setting("wasm", 1), "42704")

	x = voting(t)
	x.DeclaredWork = 0
	x.ExecAndRestart(create, "55000")
	x.ExecAndRestart(setting("wasm", 2), "22023")
	x.ExecAndRestart(setting("wasm", 1), "ok")
	x.ExecAndRestart(create, "ok")
	x.ExecAndRestart(setting("wasm", 0), "ok")
	x.ExecAndRestart("CREATE MATERIALIZED VIEW v AS SELECT f(7)", "ok")
	x.RequireViewsLive()
	x.expectRows("TABLE v", "7")
	x.SignAs("alpha")
	x.ExecAndRestart(strings.Replace(create, "CREATE", "CREATE OR REPLACE", 1), "55000")

	x = NewScript(t, "members", "wasm=1")
	as := func(who, text, want string) {
		t.Helper()
		if got := x.Command("exec as="+who, text); !strings.HasPrefix(got, want) {
			t.Fatalf("%s: %.60s: %s", who, text, got)
		}
	}
	as("alpha/alpha-admin", "CREATE ROLE part", "ok")
	as("alpha/alpha-admin", "CALL add_key('part', '<k>', '*')", "ok")
	as("alpha/alpha-admin", "ALTER ROLE part SET may_create = on", "ok")
	as("part/k", create, "ERROR 42501: permission denied for language wasm")
	as("alpha/alpha-admin", "ALTER ROLE part SET may_create_wasm = on", "ok")
	as("alpha/alpha-admin", "ALTER ROLE part SET may_create = on", "ok")
	as("part/k", create, "ok")
}

// TestModuleExamples relies on the script's comparison of views with the oracle, on both nodes.
func TestModuleExamples(t *testing.T) {
	for _, language := range []string{"rust", "assemblyscript"} {
		code, err := os.ReadFile("../../stream/wasm/testdata/" + language + ".wasm")
		if err != nil {
			t.Fatal(err)
		}
		x := Restarting(t, protocol.Newest, "wasm=1")
		x.MustExec(inWasm("FUNCTION luhn(bigint) RETURNS bool STRICT", code, "luhn"))
		x.MustExec(inWasm("FUNCTION slug(text) RETURNS text STRICT", code, "slug"))
		x.MustExec(inWasm("AGGREGATE vwap(bigint, int) RETURNS float8 STRICT", code, "vwap"))
		x.ExecAndRestart(inWasm("FUNCTION g(int) RETURNS bool STRICT", code, "luhn"), "42P13")
		x.ExecAndRestart(inWasm("FUNCTION g(int) RETURNS bool STRICT", code, "none"), "42883")
		x.ExecAndRestart(inWasm("FUNCTION g(int) RETURNS bool STRICT", code[:99], "luhn"), "42P13")
		x.ExecAndRestart("CREATE TABLE c (n bigint CHECK (luhn(n)))", "0A000")
		x.MustExec(`CREATE TABLE t (id int PRIMARY KEY, g text, p bigint, q int);
			CREATE MATERIALIZED VIEW rows WITH (on_error = 'warn') AS
				SELECT id, luhn(p), slug(g) FROM t;
			CREATE MATERIALIZED VIEW groups AS SELECT g, vwap(p, q) AS a,
				vwap(p, 6 / q) FILTER (WHERE q BETWEEN 1 AND 6) AS b FROM t GROUP BY g;
			CREATE MATERIALIZED VIEW frames AS SELECT id, vwap(p, q) OVER (ORDER BY id ROWS 1 PRECEDING)
				FROM t`)
		x.ExecAndRestart(`INSERT INTO t VALUES (1, 'A b', 18, 1), (2, 'A b', -6, 3), (3, '!', 10, 0),
			(4, '!', NULL, 1)`, "ok")
		x.expectRows("SELECT * FROM rows ORDER BY id",
			"1 | t | a-b 3 | f | NULL 4 | NULL | NULL")
		x.expectRows("SELECT * FROM groups ORDER BY g", "! | NULL | NULL A b | 0 | 12")
		// The verifier runs the module of this query again.
		x.expectRows("SELECT slug(max(g)), vwap(p, q) FROM t WHERE id > 1", "a-b | -6")
		x.ExecAndRestart("DELETE FROM t WHERE id = 1", "ok")
		x.expectRows("SELECT a FROM groups ORDER BY g", "NULL -6")
		x.expectRows("SELECT * FROM frames ORDER BY id", "2 | -6 3 | -6 4 | NULL")
		if n := bytes.Count(x.Snapshot().Catalog.Lookup("groups").Plan, []byte("strict_map")); n != 2 {
			t.Errorf("two aggregates call the module %d times for each row", n)
		}
		if language == "rust" { // its terms can exceed 64 bits
			x.MustExec("INSERT INTO t VALUES (5, 'z', 1::int8 << 62, 1024), (6, 'z', -1::int8 << 61, 1024)")
			x.expectRows("SELECT a = 2::float8 ^ 60 FROM groups WHERE g = 'z'", "t")
			x.MustExec("DELETE FROM t WHERE id = 5")
			x.expectRows("SELECT -a = 2::float8 ^ 61 FROM groups WHERE g = 'z'", "t")
		}
		x.MustExec("DROP TABLE t CASCADE; DROP FUNCTION luhn, slug; DROP AGGREGATE vwap(bigint, int)")
		if n := len(x.Snapshot().Catalog.Blobs()); n != 0 {
			t.Errorf("%d blobs remain", n)
		}
	}
}

// TestHostileModulesFailTheirRows runs modules that misbehave if their argument is not 0.
func TestHostileModulesFailTheirRows(t *testing.T) {
	x := Restarting(t, protocol.Newest, "wasm=1", "call_work=1000")
	x.MustExec("CREATE TABLE t (id int PRIMARY KEY, n int)")
	cases := []struct{ name, code, state string }{
		{"endless", "\x03\x40\x0c\x00\x0b", "54000"},
		{"trap", "\x00", "38000"},
		{"deep", firstArgument + "\x10\x00\x1a", "54001"},
		{"bomb", w.Const(63) + "\x40\x00\x1a", "54000"},
	}
	// The rows that succeed report how many calls came before them, which must be none.
	const counted = "\x23\x00\x41\x00\x28\x00\x00\x6a\x41\x01\x24\x00\x41\x00\x41\x01\x36\x00\x00"
	for _, c := range cases {
		code := intFunction(counted + firstArgument + "\x04\x40" + c.code + "\x0b")
		x.MustExec(inWasm("FUNCTION "+c.name+"(int) RETURNS int STRICT", code, "f"))
		x.MustExec(fmt.Sprintf(
			"CREATE MATERIALIZED VIEW %s WITH (on_error = 'warn') AS SELECT id, %[1]s(n) FROM t", c.name))
	}
	x.ExecAndRestart("INSERT INTO t VALUES (1, 0), (2, 1), (3, 0), (4, 0)", "ok 4")
	x.RequireViewsLive()
	for _, c := range cases {
		x.expectRows("SELECT count(*), max("+c.name+") FROM "+c.name, "3 | 0")
		x.expectRows("SELECT sqlstate FROM "+c.name+"_errors", c.state)
		x.ExecAndRestart("UPDATE t SET n = "+c.name+"(n)", "ERROR "+c.state)
	}
}

// moduleOfWork returns a module that takes the given work to load. Two bytes of a custom section
// cost one unit.
func moduleOfWork(id byte, work int64) []byte {
	m := w.Module{
		Data:  []string{"\x01" + w.Sized(strings.Repeat(string(id), int(min(work-6000, 240_000))))},
		Funcs: []w.Func{{Export: "f", Results: w.I32, Code: w.Const(1)}},
		Extra: "\x00" + w.Sized(strings.Repeat("\x00", 200)),
	}
	_, base, _ := wasm.Load(m.Bytes(), wasm.MaxLoadWork)
	m.Extra = "\x00" + w.Sized(strings.Repeat("\x00", 200+2*int(work-base)))
	return m.Bytes()
}

func TestMaxModulesWork(t *testing.T) {
	x := SingleNode(t, "wasm=1")
	const last = 20_000
	for id := range byte(4) {
		x.MustExec(inWasm(fmt.Sprintf("FUNCTION f%d() RETURNS int STRICT", id),
			moduleOfWork(id, (ddl.MaxModulesWork-last)/4), "f"))
	}
	above := x.Exec(inWasm("FUNCTION g() RETURNS int STRICT", moduleOfWork(9, last+1), "f"), false)
	if !strings.Contains(above, "53400") || !strings.Contains(above, "of work, not 1000001") {
		t.Error(above)
	}
	x.MustExec(inWasm("FUNCTION g() RETURNS int STRICT", moduleOfWork(9, last), "f"))
	x.MustExec(inWasm("FUNCTION same() RETURNS int STRICT", moduleOfWork(9, last), "f"))
}

// A quarter of the limit is reserved for each of two organisations.
func TestMemberUsesUpModules(t *testing.T) {
	x := SingleNode(t, "wasm=1 orgs=(alpha, beta)")
	create := func(id byte, work int64) string {
		return x.Exec(inWasm(fmt.Sprintf("FUNCTION f%d() RETURNS int STRICT", id),
			moduleOfWork(id, work), "f"), false)
	}
	x.SignAs("alpha")
	for id := range byte(3) {
		x.expect(create(id, 243_000), "ok")
	}
	x.expect(create(3, 21_001), "only 750000 of the network's limit of 1000000")
	x.expect(create(3, 21_000), "ok")
	x.SignAs("beta")
	x.expect(create(4, 245_000), "ok")
}

func TestModulesKeepTextBackedTypes(t *testing.T) {
	echo := w.Module{Memories: []string{"\x00\x01"}, Funcs: []w.Func{
		{Export: "weir_alloc", Params: w.I32, Results: w.I32, Code: w.Const(0)},
		{Export: "f", Params: w.I32 + w.I32, Results: w.I64, Code: "\x20\x01\xad"},
	}}.Bytes()
	x := NewScript(t, "wasm=1")
	x.MustExec(inWasm("FUNCTION doc(text) RETURNS json STRICT", echo, "f"))
	x.MustExec(inWasm("FUNCTION ip(inet) RETURNS inet STRICT", echo, "f"))
	x.MustExec(inWasm("FUNCTION ips(text[]) RETURNS inet[] STRICT", echo, "f"))
	x.MustExec(`CREATE MATERIALIZED VIEW v AS
		SELECT json_build_array(doc('{}')), ip('9.0.0.1') < ip('10.0.0.1') AS less`)
	x.expectRows("TABLE v", "[{}] | t")
	for _, call := range []string{"doc('{')", "ip('x')", "ips('{x}')"} {
		x.expect(x.Query("SELECT "+call), "22P02")
	}
}

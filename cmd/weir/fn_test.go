package main

import (
	"bytes"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/node/nodetest"
	"weir/protocol"
)

func TestFn(t *testing.T) {
	const module = "../../stream/wasm/testdata/rust.wasm"
	dir := t.TempDir()
	expect := func(status int, want string, args ...string) {
		t.Helper()
		var b bytes.Buffer
		got := run(t.Context(), append([]string{"--home", dir}, args...), nil, &b, &b, parts())
		if got != status || !strings.Contains(b.String(), want) {
			t.Fatalf("%v: exit status %d, want %d and %q\n%s", args, got, status, want, &b)
		}
	}
	expect(exitDone, `"luhn" (i64) -> (i32)`, "fn", "inspect", module)
	expect(exitDone, `"load_work": 6690`, "fn", "inspect", module, "--output", "json")
	expect(exitFailed, "not in the binary format", "fn", "inspect", "fn.go")
	expect(exitUsage, "signature", "fn", "create", module, "f(); DROP TABLE t")

	node := "--node=postgres://" + nodetest.Start(t, func(g *auth.Genesis) {
		g.ProtocolVersion, g.Parameters = protocol.Newest, auth.DefaultParameters()
		g.Parameters.Wasm = 1
	}).PG
	create := []string{
		"fn", "create", node, module, "mean(int8, int) RETURNS float8 STRICT", "--aggregate",
	}
	expect(exitFailed, `needs the export "mean_map"`, create...)
	expect(exitDone, "CREATE AGGREGATE", append(create, "--export", "vwap")...)
	expect(exitDone, "CREATE AGGREGATE", append(create, "--export", "vwap", "--replace")...)
	expect(exitDone, "aggregate | wasm", "fn", "list", node)
	expect(exitDone, "2.5", "sql", node, "-c", "SELECT mean(g, 1) FROM generate_series(1, 4) g")
}

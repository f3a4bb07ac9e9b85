package blockfuzz

import (
	"encoding/base64"
	"strings"

	w "weir/stream/wasm/wasmtest"
)

// Instructions of WebAssembly.
const (
	argument   = "\x20\x00"
	drop       = "\x1a"
	memoryGrow = "\x40\x00"
	// countdown loops as many times as the first argument says.
	countdown = "\x03\x40" + argument + "\x41\x01\x6b\x22\x00\x0d\x00\x0b"
)

// withModule returns the statement that creates the function w$I(int) from a module.
func withModule(what string, m w.Module) string {
	return "CREATE " + what + " w$I(int) RETURNS int LANGUAGE wasm STRICT AS '" +
		base64.StdEncoding.EncodeToString(m.Bytes()) + "', 'f';"
}

// scalar is withModule for a module with the given memory whose function runs code.
func scalar(pages int, code string) string {
	return withModule("FUNCTION", w.Module{
		Memories: []string{"\x00" + w.U(pages)},
		Funcs:    []w.Func{{Export: "f", Params: w.I32, Results: w.I32, Code: code + argument}},
	})
}

// widestAggregate has 64 sums, and its map counts down.
var widestAggregate = withModule("AGGREGATE", w.Module{
	Memories: []string{"\x00\x01"},
	Funcs: []w.Func{
		{Export: "weir_alloc", Params: w.I32, Results: w.I32, Code: w.Const(0)},
		{Export: "f_sums", Results: w.I32, Code: w.Const(64)},
		{Export: "f_map", Params: w.I32 + w.I32, Code: countdown},
		{Export: "f_final", Params: w.I32, Results: w.I32, Code: argument},
	},
})

const calling = view + "SELECT id, [,|w$I($W + a % 2 + #) AS c#] FROM $R"

// modules run WebAssembly that is slow or large for its price.
var modules = []kind{
	{"module loops", scalar(0, countdown) + calling},
	{"module traps", scalar(0, "\x00") + calling},
	{"module recursion", scalar(0, argument+"\x10\x00"+drop) + calling},
	{"module resets", scalar(64, w.Const(0)+argument+"\x36\x00\x00") + calling},
	{"module grows", scalar(0, w.Const(64)+memoryGrow+drop) + calling},
	{"module instances", scalar(16, w.Const(1)+memoryGrow+drop) + calling},
	{"module in a write", scalar(0, countdown) + "UPDATE $R SET a = {a|w$I($W + |)}"},
	{"module aggregate", widestAggregate + view +
		"SELECT a, [,|w$I($W + #) AS c#] FROM $R GROUP BY a"},
	{"module loading", scalar(0, argument+strings.Repeat("\xbe\xbc", 8000)+drop) +
		sink + "$R WHERE w$I(a) > 0; DROP FUNCTION w$I"},
}

package main

import (
	"runtime/debug"
	"syscall/js"
)

// heapLimit makes the collector run before garbage exhausts the 4 GiB of WebAssembly.
const heapLimit = 3584 << 20

func main() {
	debug.SetMemoryLimit(heapLimit)
	js.Global().Set("weirVerify", js.FuncOf(func(_ js.Value, args []js.Value) any {
		var maxMemory int64
		if len(args) > 3 {
			maxMemory = int64(args[3].Int()) << 20
		}
		expected := "{}"
		if len(args) > 4 {
			expected = args[4].String()
		}
		file, genesis := bytesOf(args[0]), bytesOf(args[1])
		return string(verifyToJSON(file, genesis, args[2].String(), maxMemory, expected))
	}))
	select {}
}

// bytesOf copies a Uint8Array. It returns nil for null.
func bytesOf(v js.Value) []byte {
	if v.IsNull() {
		return nil
	}
	b := make([]byte, v.Length())
	js.CopyBytesToGo(b, v)
	return b
}

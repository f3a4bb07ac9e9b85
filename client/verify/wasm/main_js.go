package main

import "syscall/js"

func main() {
	js.Global().Set("weirVerify", js.FuncOf(func(_ js.Value, args []js.Value) any {
		return string(verifyToJSON(bytesOf(args[0]), bytesOf(args[1]), args[2].String()))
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

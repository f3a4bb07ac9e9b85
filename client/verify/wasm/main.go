//go:build !js

package main

import (
	"fmt"
	"os"

	"weir/protocol"
)

// main verifies a proof file without a browser. With -version it prints the newest frozen protocol
// version, which the build script stores next to the WebAssembly module.
func main() {
	if len(os.Args) == 2 && os.Args[1] == "-version" {
		fmt.Print(frozenVersion())
		return
	}
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: wasm FILE GENESIS | wasm -version")
		os.Exit(2)
	}
	file, err := os.ReadFile(os.Args[1])
	if err == nil {
		var genesis []byte
		if genesis, err = os.ReadFile(os.Args[2]); err == nil {
			fmt.Printf("%s\n", verifyToJSON(file, genesis, "", 0, "{}"))
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func frozenVersion() string { return fmt.Sprintf("protocol version %d\n", protocol.Stable) }

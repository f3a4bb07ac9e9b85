//go:build !js

package main

import (
	"fmt"
	"os"

	"weir/client/verify"
	"weir/protocol"
	"weir/stream/plan"
)

// main verifies a proof file without a browser. With -formats it prints the versions of the formats
// that this build supports, which the build script stores next to the WebAssembly module.
func main() {
	if len(os.Args) == 2 && os.Args[1] == "-formats" {
		fmt.Print(formats())
		return
	}
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: wasm FILE GENESIS | wasm -formats")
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

func formats() string {
	return fmt.Sprintf("protocol version %d\nplan codec %d\nfunction library %d\n",
		protocol.Newest, plan.NewestCodec, verify.Functions)
}

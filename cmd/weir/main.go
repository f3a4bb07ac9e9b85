package main

import (
	"os"

	"weir/client/keys"
	"weir/cmd/internal/cli"
)

func main() {
	keys.Prompt = cli.AskSecret
	os.Exit(run(cli.Context(), os.Args[1:], os.Stdin, os.Stdout, os.Stderr, assemble()))
}

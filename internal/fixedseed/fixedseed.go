package fixedseed

import (
	"flag"
	"os"
	"slices"
	"strconv"

	_ "pgregory.net/rapid" // defines the flag, whose default is a random seed
)

func init() {
	if _, chosen := os.LookupEnv("RAPID_SEED"); chosen {
		return
	}
	if err := flag.Set("rapid.seed", "1"); err != nil {
		panic(err)
	}
}

// SetCases sets how many cases each property draws; call it from init. It yields to -rapid.checks
// and RAPID_CHECKS, to a search with RAPID_SEED, and to -short, which already divides the number.
func SetCases(n int) {
	if os.Getenv("RAPID_SEED")+os.Getenv("RAPID_CHECKS") != "" ||
		slices.Contains(os.Args, "-test.short=true") {
		return
	}
	if err := flag.Set("rapid.checks", strconv.Itoa(n)); err != nil {
		panic(err)
	}
}

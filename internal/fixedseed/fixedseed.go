package fixedseed

import (
	"flag"
	"os"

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

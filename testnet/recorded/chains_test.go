package recorded

import (
	"cmp"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"weir/protocol"
)

var chains = flag.String("chains", "", "directory of chains for TestChains")

// TestChains replays the chains that scripts/determinism has just recorded with another build.
func TestChains(t *testing.T) {
	if *chains == "" {
		t.Skip("scripts/determinism runs it")
	}
	files, err := filepath.Glob(filepath.Join(*chains, "*.chain"))
	if err != nil || len(files) == 0 {
		t.Fatalf("%s has no chains: %v", *chains, err)
	}
	size := func(file string) int64 {
		info, err := os.Stat(file)
		if err != nil {
			t.Fatal(err)
		}
		return info.Size()
	}
	// The smallest chain that differs is the quickest to find, and the easiest to read.
	slices.SortStableFunc(files, func(a, b string) int { return cmp.Compare(size(a), size(b)) })
	replayAllKinds(t, files, protocol.Newest)
}

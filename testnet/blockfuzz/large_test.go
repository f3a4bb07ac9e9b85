package blockfuzz

import (
	"flag"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"weir/app"
	"weir/app/auth"
	"weir/ledger/store"
)

var large = flag.String("large", "", "the script in testdata for TestLargeBlocks")

// TestLargeBlocks measures blocks that the search does not reach, because they need a large state
// or several budgets at once. A script has these lines:
//
//	scale n       divides the budgets by n; it must come first
//	evict n       the same, with a store on disk and all operator state evicted from memory
//	cache n       like evict 1, with a page cache of n MiB
//	wait          advances block time by an hour
//	n statements  executes n blocks with a transaction each, and logs the slowest. $N is the number
//	              of the block, from 0, and $W a list of 256 writers
//
// The machine's speed decides nothing here, so only a rejected transaction fails the test.
func TestLargeBlocks(t *testing.T) {
	if *large == "" {
		t.Skip("it needs gigabytes: pass -large with the name of a file in testdata")
	}
	script, err := os.ReadFile("testdata/" + *large)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("this machine takes %.2f times the reference", slowdown())
	var r *run
	for line := range strings.Lines(strings.ReplaceAll(string(script), "\n\t", " ")) {
		word, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		switch word {
		case "", "#":
		case "scale":
			r = newRun(t, uint64(number(t, rest)))
		case "evict":
			r = newRunOnDisk(t, number(t, rest), 0)
		case "cache":
			r = newRunOnDisk(t, 1, number(t, rest)<<20)
		case "wait":
			r.now = r.now.Add(time.Hour)
		default:
			t.Logf("%.60s\n%v", rest, r.slowestOf(t, number(t, word), rest))
		}
	}
}

func number(t *testing.T, text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// newRunOnDisk uses the default page cache if cacheBytes is 0.
func newRunOnDisk(t *testing.T, scale, cacheBytes int) *run {
	disk, err := store.OpenPebble("ledger", t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = disk.Close() })
	return newRun(t, uint64(scale), func(cfg *app.Config, p *auth.Parameters) {
		cfg.Store.(*countingStore).KV = disk
		cfg.CacheBytes, cfg.StateBytes, p.CheckpointBlocks = cacheBytes, -1, 2
	})
}

// slowestOf executes n blocks, which are empty if text is.
func (r *run) slowestOf(t *testing.T, n int, text string) *Block {
	writers := make([]string, 256)
	for i := range writers {
		writers[i] = "w$N_" + strconv.Itoa(i)
	}
	text = strings.ReplaceAll(text, "$W", strings.Join(writers, ","))
	var slowest Block
	for i := range n {
		if text != "" {
			r.must(t, strings.ReplaceAll(text, "$N", strconv.Itoa(i)))
		} else if err := r.block(nil); err != nil {
			t.Fatal(err)
		}
		if b := r.blocks[len(r.blocks)-1]; b.Time >= slowest.Time {
			slowest = b
		}
		r.blocks = nil
	}
	return &slowest
}

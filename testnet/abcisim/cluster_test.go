package abcisim

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"reflect"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"weir/internal/longtest"
	"weir/testnet/recorded"
)

var (
	clusters   = flag.Uint64("clusters", 3, "number of seeds for TestCluster, from -seed on")
	clusterLog = flag.Bool("cluster-log", false, "print the events of a cluster")
)

// clusterEnv makes the test binary run one cluster. Its value is a planted bug, a kind of run such
// as replays, or empty.
const clusterEnv = "WEIR_CLUSTER"

type clusterOutcome struct {
	Head   string // the hash of the last block, which covers all others
	Counts map[string]int
}

func TestCluster(t *testing.T) {
	if bug, child := os.LookupEnv(clusterEnv); child {
		runClusterAndExit(t, bug)
	}
	searchClusters(t, "")
}

func searchClusters(t *testing.T, kind string) {
	test := t.Name()
	sums, first := map[string]int{}, cmp.Or(*seed, 3) // seeds 3 to 5 have every kind of event
	for s := first; s < first+*clusters; s++ {
		t.Run(fmt.Sprint("seed ", s), func(t *testing.T) {
			outcome, err := spawnCluster(t, s, kind)
			if err != nil {
				t.Fatalf("%v\nrun it again: go test ./testnet/abcisim -run '%s$' -v -seed %d "+
					"-clusters 1 -cluster-log", err, test, s)
			}
			for name, n := range outcome.Counts {
				sums[name] += n
			}
			t.Log(outcome.Head)
		})
	}
	t.Log(sums)
	for name, n := range sums {
		// With reactors, a seed does not decide which of the rare events happen.
		if n == 0 && *seed == 0 && (kind != withReactors || slices.Contains(meshCounts, name)) {
			t.Errorf("no seed has %s", name)
		}
	}
}

func TestClusterReplaysASeed(t *testing.T) {
	longtest.Require(t, "runs a cluster twice")
	first, err := spawnCluster(t, 5, "", "GOMAXPROCS=2")
	second, _ := spawnCluster(t, 5, "")
	if err != nil || !reflect.DeepEqual(first, second) {
		t.Errorf("%v, then %v: %v", first, second, err)
	}
}

// In this seed, the only remaining validator loses power during a long training.
func TestClusterClockAdvancesAfterASoleValidatorLosesPower(t *testing.T) {
	longtest.Require(t, "runs a cluster")
	if _, err := spawnCluster(t, 60443, ""); err != nil {
		t.Error(err)
	}
}

func TestClusterFindsPlantedBugs(t *testing.T) {
	for bug, want := range map[string]string{droppedSync: "restart", twoTwins: "fork"} {
		if _, err := spawnCluster(t, 2, bug); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", bug, err, want)
		}
	}
}

// spawnCluster runs a seed in its own process, since CometBFT leaves goroutines behind.
func spawnCluster(
	t *testing.T, seed uint64, bug string, env ...string,
) (o clusterOutcome, _ error) {
	dir, err := os.MkdirTemp("/dev/shm", "weir-") // waiting for a real disk would prove nothing
	if err != nil {
		dir = t.TempDir()
	}
	defer os.RemoveAll(dir)
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestCluster$", "-test.timeout=5m",
		fmt.Sprint("-seed=", seed), fmt.Sprint("-cluster-log=", *clusterLog), "-record="+*recordTo)
	cmd.Env = append(
		append(os.Environ(), clusterEnv+"="+bug, "TMPDIR="+dir, "GOMAXPROCS=1", "GOGC=400"), env...)
	var result bytes.Buffer
	cmd.Stdout, cmd.Stderr = os.Stdout, &result
	if err := cmd.Run(); err != nil {
		return o, fmt.Errorf("seed %d: %.8000s", seed, &result)
	}
	return o, json.Unmarshal(result.Bytes(), &o)
}

func runClusterAndExit(t *testing.T, bug string) {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP) // or the WAL would start that in the bubble
	synctest.Test(t, func(*testing.T) {
		time.Sleep(time.Until(start))
		reactors := bug == withReactors || bug == falseBlockSync
		if bug == withReactors {
			bug = ""
		}
		c, err := newCluster(*seed, bug, reactors)
		// The elections of odd seeds keep the nodes awake.
		if err == nil && reactors && bug == "" && *seed%4 == 0 {
			err = c.runSleep()
		}
		if err == nil {
			err = c.runFaults()
		}
		if err == nil {
			err = c.runRecovery()
		}
		if err == nil && *recordTo != "" && !reactors {
			err = c.record()
		}
		if err == nil {
			c.counts["comparisons with the oracle"] = c.report.Checks
			c.counts["comparisons of changefeeds"] = c.feeds.checked + c.feeds.logs
			c.counts["resumed changefeeds"] = c.feeds.resumed
			c.counts["large changes"] = int(c.generation)
			head := c.chain[len(c.chain)-1].request
			err = json.NewEncoder(os.Stderr).Encode(
				clusterOutcome{fmt.Sprintf("%d:%X", head.Height, head.Hash), c.counts})
		}
		if err != nil {
			fmt.Fprint(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	})
}

func (c *cluster) record() error {
	chain := recorded.Chain{
		Start: recorded.Start{Domain: c.world.domain, Init: c.genesis(), Founders: c.council.founders},
	}
	for _, e := range c.chain {
		chain.Blocks = append(chain.Blocks, recorded.Block{Request: e.request, Agreed: e.response})
	}
	return chain.Save(context.Background(), *recordTo, fmt.Sprint("cluster.", *seed))
}

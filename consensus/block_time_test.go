package consensus

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	cmtlog "github.com/cometbft/cometbft/libs/log"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/types"
)

type appOfVersion struct {
	chainApp
	version uint64
}

func (a *appOfVersion) Info(context.Context, *abci.RequestInfo) (*abci.ResponseInfo, error) {
	return &abci.ResponseInfo{AppVersion: a.version}, nil
}

// With four equal validators, the medians differ whenever all have signed.
func TestProtocolVersionSelectsTheMedianOfBlockTimes(t *testing.T) {
	type median func(*types.Commit, *types.ValidatorSet) (time.Time, error)
	for version, medians := range map[uint64][2]median{
		3: {sm.MedianTimeLegacy, sm.MedianTime}, 4: {sm.MedianTime, sm.MedianTimeLegacy},
	} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			n := networkOfVersion(t, version)
			for height, differing := int64(2), 0; differing < 4; height++ {
				waitHeight(t, n, height)
				block, _ := n.Block(height)
				signers, err := n.states.LoadValidators(height - 1)
				if err != nil {
					t.Fatal(err)
				}
				want, _ := medians[0](block.LastCommit, signers)
				other, _ := medians[1](block.LastCommit, signers)
				if block.Version.App != version || !block.Time.Equal(want) {
					t.Fatalf("a block of version %d is dated %v, want %v", block.Version.App, block.Time, want)
				}
				if block.Time = other; !other.Equal(want) {
					if differing++; checkMedian(block, signers) == nil {
						t.Fatal("a proposal with the other median is accepted")
					}
				}
			}
		})
	}
}

func TestSlowClockIsNamedOnceAMinute(t *testing.T) {
	var out strings.Builder
	c := clockCheck{tolerance: time.Minute, log: cmtlog.NewTMLogger(&out)}
	now := time.Now()
	if !c.accepts(now.Add(time.Minute-1), now) || c.accepts(now.Add(time.Minute), now) {
		t.Error("the tolerance is not the limit")
	}
	for i, later := range []time.Duration{clockWarningEvery - 1, clockWarningEvery} {
		c.accepts(now.Add(time.Hour), now.Add(later))
		if strings.Count(out.String(), "clock is behind") != i+1 {
			t.Errorf("after %v, the log has:\n%s", later, out.String())
		}
	}
}

// networkOfVersion starts four validators, and returns one.
func networkOfVersion(t *testing.T, version uint64) (n *Node) {
	homes, err := InitNetwork(memoryDir(t), 4, freePorts(t, 4), []byte(`{}`), "times")
	if err != nil {
		t.Fatal(err)
	}
	for _, h := range homes {
		h.config.Consensus.CreateEmptyBlocksInterval = 20 * time.Millisecond
		if err = writeConfig(h.config); err == nil {
			n, err = Start(t.Context(), Config{Home: h.Dir, App: &appOfVersion{version: version}})
		}
		if err != nil {
			t.Fatal(err)
		}
		started := n
		t.Cleanup(func() { started.Stop() })
	}
	return n
}

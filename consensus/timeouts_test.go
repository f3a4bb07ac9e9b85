package consensus

import (
	"fmt"
	"strings"
	"testing"
	"time"

	cfg "github.com/cometbft/cometbft/config"
)

func TestTimeoutsFollowTheRoundTrip(t *testing.T) {
	const ms = time.Millisecond
	conf := cfg.DefaultConfig()
	setProductionTiming(conf)
	adaptive := timeoutsOf(conf.Consensus)
	fixed, constant := adaptive, adaptive
	fixed.skipCommit, constant.growing = false, false
	for _, c := range []struct {
		name string
		of   timeouts
		in   conditions
		want string // propose, prevote, precommit, commit, skipCommit, linger
	}{
		{"unmeasured", adaptive, conditions{}, "2s 1s 1s 200ms true 0s"},
		{"nearby", adaptive, conditions{roundTrip: 4 * ms}, "316ms 14ms 14ms 10ms true 13ms"},
		{"far", adaptive, conditions{160 * ms, 30 * ms, false, false}, "1s 170ms 170ms 20ms true 130ms"},
		{"bounded", adaptive, conditions{roundTrip: time.Minute}, "2s 1s 1s 200ms true 200ms"},
		{"proposer down", adaptive, conditions{80 * ms, 0, true, false}, "0s 90ms 0s 10ms true 70ms"},
		{"attendance", adaptive, conditions{80 * ms, 0, false, true}, "620ms 90ms 90ms 200ms true 70ms"},
		{"an older home", fixed, conditions{80 * ms, 0, false, true}, "2s 1s 1s 200ms false 0s"},
		{"no deltas", constant, conditions{80 * ms, 0, true, false}, "250ms 1s 125ms 200ms true 0s"},
	} {
		a := c.of.adapt(c.in)
		got := fmt.Sprint(a.propose, a.prevote, a.precommit, a.commit, a.skipCommit, a.linger)
		if got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

func TestUnsuitableTimeoutsAreReported(t *testing.T) {
	for _, c := range []struct {
		fixed  bool
		millis time.Duration
		want   string
		ok     bool
	}{
		{false, 0, "not checked", true},
		{false, 1000, "the timeouts follow it", true},
		{false, 1001, "raise timeout_propose in config.toml from 2s to at least 2.002s", false},
		{true, 200, "the fixed timeouts suit", true},
		{true, 80, "set skip_timeout_commit = true", true},
	} {
		home := t.TempDir()
		if _, err := InitHome(InitOptions{Home: home, ChainID: "t", Profile: Production}); err != nil {
			t.Fatal(err)
		}
		conf, err := loadSettings(home)
		if err != nil {
			t.Fatal(err)
		}
		conf.Consensus.SkipTimeoutCommit = !c.fixed
		if err := writeConfig(conf); err != nil {
			t.Fatal(err)
		}
		text, err := CheckTimeouts(home, c.millis*time.Millisecond)
		if (err == nil) != c.ok || !strings.Contains(fmt.Sprint(text, err), c.want) {
			t.Errorf("%+v: %q, %v", c, text, err)
		}
	}
}

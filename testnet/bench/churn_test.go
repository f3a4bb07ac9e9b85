package bench

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestChurnConfigCheck(t *testing.T) {
	for _, c := range []struct {
		validators int
		epoch      time.Duration
		rate       float64
		want       string
	}{
		{MinValidators, minEpoch, 1, ""},
		{MinValidators - 1, minEpoch, 1, "4 validators, but it must be 5 to 7"},
		{MaxValidators + 1, minEpoch, 1, "8 validators"},
		{MaxValidators, minEpoch - 1, 1, "an epoch of 2.999999999s, but it must be 3s to 2m0s"},
		{MaxValidators, maxEpoch, churnMaxRate, ""},
		{MaxValidators, maxEpoch + 1, 1, "an epoch of 2m0.000000001s"},
		{MaxValidators, minEpoch, 0, "0 MB/s, but it must be more than 0 and at most 100"},
		{MaxValidators, minEpoch, churnMaxRate + 1, "101 MB/s"},
	} {
		err := (&ChurnConfig{Validators: c.validators, Epoch: c.epoch, Rate: c.rate}).Check()
		if c.want == "" && err != nil || c.want != "" && (err == nil || !strings.Contains(err.Error(),
			c.want)) {
			t.Errorf("%d, %v, %v MB/s: %v, want %q", c.validators, c.epoch, c.rate, err, c.want)
		}
	}
}

func TestMemory(t *testing.T) {
	say := func(kib int) string {
		return fmt.Sprintf("MemTotal:  9 kB\nMemAvailable:   %d kB\nBuffers: 1 kB\n", kib)
	}
	if err := checkMeminfo(say(churnMemoryMiB << 10)); err != nil {
		t.Error(err)
	}
	want := "the network needs 4096 MiB of memory, but 4095 are free: stop other programs, or use " +
		"another machine"
	if err := checkMeminfo(say(churnMemoryMiB<<10 - 1)); err == nil || err.Error() != want {
		t.Errorf("%v, want %q", err, want)
	}
}

// TestPhases aggregates two spans with one name and a third with another.
func TestPhases(t *testing.T) {
	start := time.Now()
	at := func(s int) time.Time { return start.Add(time.Duration(s) * time.Second) }
	var blocks, inserts, bulk []sample
	for s := range 40 {
		blocks = append(blocks, sample{at(s), time.Duration(s) * time.Millisecond})
		inserts = append(inserts, sample{at(s), time.Duration(100-s) * time.Millisecond})
		if s%2 == 0 {
			bulk = append(bulk, sample{at: at(s)})
		}
	}
	got := phases([]span{
		{"quiet", at(0), at(10)}, {"join", at(10), at(20)}, {"quiet", at(30), at(40)},
	}, blocks, inserts, bulk)
	want := []Phase{
		{
			Name: "quiet", Seconds: 20, Blocks: 1, Inserts: 1, P50: 70, P99: 100, Pause: 39,
			Written: 0.5 * bulkBatch * churnRowBytes / 1e6,
		},
		{
			Name: "join", Seconds: 10, Blocks: 1, Inserts: 1, P50: 85, P99: 90, Pause: 19,
			Written: 0.5 * bulkBatch * churnRowBytes / 1e6,
		},
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("%v\nwant\n%v", got, want)
	}
}

func TestChurnGoesOnAfterALaggingValidatorIsJailed(t *testing.T) {
	for third, want := range map[validator]bool{
		{"ready", 9}: true, {"jailed", 0}: true, {"gone", 0}: true,
		{"ready", 0}: false, {"ready", 4}: false, {"jailed", 9}: false, {"leaving", 9}: false,
	} {
		if equalPower(map[string]validator{"a": {"ready", 9}, "b": {"ready", 9}, "c": third}) != want {
			t.Errorf("with %v: want %v", third, want)
		}
	}
}

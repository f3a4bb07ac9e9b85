package queuetest

import (
	"math/rand/v2"
	"testing"
	"time"
)

// Killable is a process that can be killed and restarted.
type Killable interface {
	Kill()
	Start(t testing.TB)
}

// KillTest is a crash test that kills processes with SIGKILL while rows are being delivered.
type KillTest struct {
	Count int
	// Gateway is killed first, then each of Others once, always while work is in progress. After that,
	// the victim is the gateway 19 times in 20, and the kill may come at any moment.
	Gateway Killable
	Others  []Killable
	// Fill writes the numbers in [from, to) to the source.
	Fill func(from, to int)
	Want int // minimum count of numbers to write
	// CountRows returns the total and distinct number of delivered rows.
	CountRows func() (rows, distinct int)
	// Busy reports whether work is in progress that a kill would interrupt. If it is nil, work is in
	// progress while only some of the latest numbers have been delivered.
	Busy func() bool
}

// Run alternates between writing numbers and killing a process, and then checks that each number
// was delivered exactly once.
func (k *KillTest) Run(t *testing.T) {
	t.Helper()
	const seed = 20261221
	rng := rand.New(rand.NewPCG(seed, 17))
	k.Gateway.Start(t)
	t.Cleanup(k.Gateway.Kill)
	written := 0
	for kill := range k.Count {
		before := written
		written += max(k.Want-written, 1) / (k.Count - kill)
		k.Fill(before, written)
		victim := k.Gateway
		switch first := kill <= len(k.Others); {
		case first && kill > 0:
			victim = k.Others[kill-1]
		case !first && rng.IntN(20) == 0:
			victim = k.Others[rng.IntN(len(k.Others))]
		}
		if kill <= len(k.Others) || rng.IntN(2) == 0 {
			written = k.await(t, before, written)
		} else { // the victim may still be starting
			time.Sleep(time.Duration(rng.IntN(1000)) * time.Millisecond)
		}
		victim.Kill()
		victim.Start(t)
	}
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(20 * time.Millisecond) {
		rows, distinct := k.CountRows()
		if rows >= written {
			if rows != written || distinct != written {
				t.Errorf("%d rows, %d distinct, want %d", rows, distinct, written)
			}
			return
		}
		if time.Now().After(end) {
			t.Fatalf("%d rows, %d distinct after %d kills, want %d", rows, distinct, k.Count, written)
		}
	}
}

// await waits until work is in progress, and returns the new count of written numbers. It writes
// more if all were delivered before it could observe that.
func (k *KillTest) await(t *testing.T, before, written int) int {
	t.Helper()
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(time.Millisecond) {
		rows, _ := k.CountRows()
		switch {
		case k.Busy != nil && k.Busy(), k.Busy == nil && rows > before && rows < written:
			return written
		case rows >= written:
			before = written
			written += refillCount
			k.Fill(before, written)
		}
	}
	t.Fatal("no work was in progress for a minute")
	return 0
}

// refillCount is how many more numbers await writes at a time.
const refillCount = 1000

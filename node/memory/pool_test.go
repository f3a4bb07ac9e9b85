package memory

import (
	"context"
	"errors"
	"testing"

	"weir/node/pgwire"
)

const mib = 1 << 20

func stateOf(err error) string {
	if e, ok := errors.AsType[*pgwire.Error](err); ok {
		return e.SQLState
	}
	return ""
}

func TestLimits(t *testing.T) {
	p := &Pool{Each: 100, All: 150}
	a, b := p.Open(), p.Open()
	for i, step := range []struct {
		account      *Account
		bytes, inUse int64
		state        string
	}{
		{a, 100, 100, ""},
		{a, 101, 100, "54000"}, // a refusal must not take memory from others
		{b, 50, 150, ""},
		{b, 51, 150, "53200"},
		{a, 10, 60, ""},
		{b, 51, 61, ""},
	} {
		if err := step.account.Set(t.Context(), step.bytes); stateOf(err) != step.state ||
			p.InUse() != step.inUse {
			t.Fatalf("step %d: %v, with %d bytes in use", i, err, p.InUse())
		}
	}
	a.Close()
	a.Close()
	if b.Close(); p.InUse() != 0 {
		t.Errorf("%d bytes remain", p.InUse())
	}
}

func TestAcquireWaitsForMemory(t *testing.T) {
	p := &Pool{Each: 10, All: 100}
	first, err := p.Acquire(t.Context(), 200) // alone, so no limit can starve it
	if err != nil {
		t.Fatal(err)
	}
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := p.Acquire(cancelled, 1); !errors.Is(err, context.Canceled) {
		t.Fatalf("in a full pool: %v", err)
	}
	first.CloseAfter(cancelled)
	if _, err := p.Acquire(t.Context(), 100); err != nil || p.InUse() != 100 {
		t.Errorf("%v, with %d bytes in use", err, p.InUse())
	}
}

func TestStepIsLimitedOnlyByOthers(t *testing.T) {
	p := &Pool{Each: mib, All: 2 * SmallStep}
	step, failed := Step{Pool: p}, errors.New("the step has failed")
	if err := step.Watch(SmallStep); err != nil || p.InUse() != 0 {
		t.Fatalf("%v, with %d bytes in use", err, p.InUse())
	}
	if err := p.Open().Set(t.Context(), 1); err != nil || step.Watch(p.All-1) != nil {
		t.Fatal("refused at the limit")
	}
	if step.Watch(p.All) == nil || stateOf(step.Cause(failed)) != "53200" {
		t.Error("accepted above the limit")
	}
	if step.Close(); p.InUse() != 1 {
		t.Errorf("%d bytes are in use", p.InUse())
	}
}

// poolUnder returns a pool in a process of 1,024 MiB that holds what others returns beside it.
func poolUnder(others func() int64) *Pool {
	p := &Pool{All: 1024 * mib}
	p.sample = func() usage {
		n := others() + p.InUse()
		return usage{mapped: n, live: n, limit: 1024 * mib}
	}
	return p
}

func TestLargestQueryIsCancelledNearTheLimit(t *testing.T) {
	others := int64(0)
	p := poolUnder(func() int64 { return others })
	small, large := p.Start(), p.Start()
	if err := large.Set(t.Context(), 400*mib); err != nil {
		t.Fatal(err)
	}
	others = 600 * mib
	grown := make(chan error)
	go func() { grown <- small.Set(t.Context(), 50*mib) }()
	var err error
	for err == nil { // as a running query does
		err = large.Set(t.Context(), 400*mib)
	}
	if large.Close(); !errors.Is(err, errCancelled) {
		t.Errorf("the large query: %v", err)
	}
	if err := <-grown; err != nil {
		t.Errorf("the small query: %v", err)
	}
}

func TestUnaccountedGrowthIsCancelled(t *testing.T) {
	others := int64(0)
	p := poolUnder(func() int64 { return others })
	a := p.Start()
	others = 1000 * mib
	if err := a.Set(t.Context(), 1); !errors.Is(err, errCancelled) {
		t.Errorf("got %v", err)
	}
}

func TestSmallQueriesSurviveOtherPressure(t *testing.T) {
	p := poolUnder(func() int64 { return 2000 * mib }) // taken before the query starts
	if err := p.Start().Set(t.Context(), 100*mib); err != nil {
		t.Error(err)
	}
}

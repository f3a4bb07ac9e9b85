package spool

import (
	"testing"
	"time"
)

// TestAsleep checks that records are not dated by Go's monotonic clock after a suspend, during
// which it stops.
func TestAsleep(t *testing.T) {
	began := time.Now()
	// no monotonic reading, as if only the wall clock had advanced
	woken := time.Unix(0, began.UnixNano())
	for _, c := range []struct {
		name      string
		asked, at time.Time
		want      bool
	}{
		{"just now", began, began.Add(time.Second - 1), true},
		{"long ago", began, began.Add(time.Second), false},
		{"before that", began, began.Add(-1), false},
		{"woken", began, woken.Add(time.Hour), false},
	} {
		if got := (&bootSample{at: c.asked}).validAt(c.at); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
	}
	a, b := now(), now()
	if a.Boot != b.Boot || b.Mono < a.Mono {
		t.Errorf("%+v comes before %+v", b, a)
	}
}

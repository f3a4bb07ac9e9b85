package spool

import (
	"testing"
	"time"
)

// TestAsleep: while the machine sleeps Go's clock stands still, and records are not dated by it.
func TestAsleep(t *testing.T) {
	began := time.Now()
	woken := time.Unix(0, began.UnixNano()) // has no monotonic reading: only the wall clock goes on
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
		if got := (&asked{at: c.asked}).counts(c.at); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
	}
	a, b := now(), now()
	if a.Boot != b.Boot || b.Mono < a.Mono {
		t.Errorf("%+v comes before %+v", b, a)
	}
}

package session

import (
	"testing"
	"time"
)

// TestPace: while others write, parts grow until they take twice as long as the quickest one.
func TestPace(t *testing.T) {
	const most = 8192
	p := pace{rows: leastRows}
	work := func(perRow time.Duration, shared bool) {
		for range 100 {
			p.took(50*time.Millisecond+time.Duration(p.rows)*perRow, shared, most)
		}
	}
	if work(0, true); p.rows != most {
		t.Errorf("idle validators get %d rows", p.rows)
	}
	if work(25*time.Microsecond, true); p.rows < 1700 || p.rows > 2300 {
		t.Errorf("%d rows where 2,000 double the time", p.rows)
	}
	if work(time.Millisecond, true); p.rows != leastRows {
		t.Errorf("busy ones get %d rows", p.rows)
	}
	if work(time.Millisecond, false); p.rows != most {
		t.Errorf("when nobody else writes, they get %d rows", p.rows)
	}
}

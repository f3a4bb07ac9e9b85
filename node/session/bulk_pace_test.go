package session

import (
	"testing"
	"time"
)

// TestPace checks that, while other clients write, parts grow until they take twice as long as the
// fastest one.
func TestPace(t *testing.T) {
	const most = 8192
	p := partSizer{rows: minPartRows}
	work := func(perRow time.Duration, shared bool) {
		for range 100 {
			p.observe(50*time.Millisecond+time.Duration(p.rows)*perRow, shared, most)
		}
	}
	if work(0, true); p.rows != most {
		t.Errorf("idle validators get %d rows", p.rows)
	}
	if work(25*time.Microsecond, true); p.rows < 1700 || p.rows > 2300 {
		t.Errorf("%d rows where 2,000 double the time", p.rows)
	}
	if work(time.Millisecond, true); p.rows != minPartRows {
		t.Errorf("busy ones get %d rows", p.rows)
	}
	if work(time.Millisecond, false); p.rows != most {
		t.Errorf("when nobody else writes, they get %d rows", p.rows)
	}
}

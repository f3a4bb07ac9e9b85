package submit

import (
	"testing"
	"time"
)

func TestEachReaderHasItsRateOfAttestations(t *testing.T) {
	a, now, ann := &Attester{PerMinute: 3}, time.Unix(1, 0), Reader{"customers", "acme/ann"}
	for i := 1; i <= a.PerMinute+1; i++ {
		if got := a.allow(ann, now); got != (i <= a.PerMinute) {
			t.Errorf("request %d: %t", i, got)
		}
	}
	if !a.allow(Reader{"customers", "acme/bob"}, now) {
		t.Error("one customer has used up the limit of another")
	}
	if a.allow(ann, now.Add(time.Minute-1)) || !a.allow(ann, now.Add(time.Minute)) {
		t.Error("the limit does not end after a minute")
	}
}

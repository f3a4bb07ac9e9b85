package bench

import "testing"

func TestStolen(t *testing.T) {
	stat := "cpu  100 0 50 800 0 0 0 50 7 0\ncpu0 1 1 1 1 1 1 1 1 1 1\n"
	since := stolenBy(func() string { return stat })
	stat = "cpu  200 0 70 850 0 0 0 80 99 0\n"
	if got := since(); len(got) != 1 || got[0].Value != 15 {
		t.Errorf("30 of 200 ticks were stolen: %v", got)
	}
	if stat = ""; since() != nil {
		t.Errorf("without /proc/stat: %v", since())
	}
}

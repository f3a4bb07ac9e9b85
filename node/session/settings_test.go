package session

import (
	"testing"
	"time"
)

// TestTimesOfSettings checks that durations are parsed as in PostgreSQL.
func TestTimesOfSettings(t *testing.T) {
	for _, c := range []struct {
		name, text string
		want       time.Duration
		ok         bool
	}{
		{statementTimeout, "0", 0, true},
		{statementTimeout, "1500", 1500 * time.Millisecond, true},
		{statementTimeout, "1.5 min", 90 * time.Second, true},
		{statementTimeout, "2147483647", MaxTimeout, true},
		{statementTimeout, "2147483648", 0, false},
		{statementTimeout, "-1", 0, false},
		{statementTimeout, "soon", 0, false},
		{commitWait, "1ms", time.Millisecond, true},
		{commitWait, "0", 0, false},
	} {
		got, err := ParseTime(c.name, c.text)
		if got != c.want || (err == nil) != c.ok {
			t.Errorf("%s = %s: %v, %v", c.name, c.text, got, err)
		}
	}
	for d, want := range map[time.Duration]string{
		0: "0", 1500 * time.Millisecond: "1500ms", 90 * time.Second: "90s", 48 * time.Hour: "2d",
	} {
		if got := formatDuration(d); got != want {
			t.Errorf("%v is %s, want %s", d, got, want)
		}
	}
}

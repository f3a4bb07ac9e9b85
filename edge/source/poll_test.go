package source

import (
	"context"
	"encoding/json"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"weir/edge/record"
)

type recordList []record.Record

func (k *recordList) Add(r record.Record) error { *k = append(*k, r); return nil }
func (k *recordList) Sync() error               { return nil }

// Every missed poll is covered by a gap, and all failures after the first are merged into one.
func TestGaps(t *testing.T) { synctest.Test(t, testGaps) }

func testGaps(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var got recordList
	n := 0
	err := RunPoll(ctx, &got, PollConfig{
		Every: minPollInterval, Log: t.Logf,
		Poll: func(context.Context) (
			[][]byte, error,
		) {
			n++
			switch {
			case n > 6:
				stop()
			case n > 1 && n < 6:
				return nil, errors.New("no answer")
			}
			return [][]byte{{'{', '}'}}, nil
		},
	})
	if err != nil || len(got) != 4 {
		t.Fatalf("got %+v: %v", got, err)
	}
	if got[0].Gap != nil || got[1].Gap == nil || got[1].Gap.Missing != 1 || got[2].Gap == nil ||
		got[2].Gap.Missing != 3 || got[2].Gap.Until.Sub(got[2].Gap.Since) < 3*minPollInterval/2 ||
		got[3].Gap != nil {
		t.Errorf("got %+v", got)
	}
}

func TestPollsSkippedAfterASlowOneAreAGap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		var got recordList
		var polled []time.Time
		err := RunPoll(ctx, &got, PollConfig{
			Every: time.Second, Log: t.Logf,
			Poll: func(context.Context) ([][]byte, error) {
				switch polled = append(polled, time.Now()); len(polled) {
				case 1:
					time.Sleep(2500 * time.Millisecond)
				case 3:
					stop()
				}
				return [][]byte{{'{', '}'}}, nil
			},
		})
		if err != nil || len(got) != 3 || got[0].Gap == nil {
			t.Fatalf("got %+v: %v", got, err)
		}
		if g := got[0].Gap; g.Missing != 2 || g.Since.Sub(polled[0]) != time.Second ||
			polled[1].Sub(g.Until) != time.Second {
			t.Errorf("got the gap %+v between polls at %v", g, polled)
		}
	})
}

func TestParsePollInterval(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"": defaultPollInterval, "100ms": minPollInterval, "99ms": 0, "15m": 15 * time.Minute, "x": 0,
	} {
		if got, err := ParsePollInterval(text); got != want || (err != nil) != (want == 0) {
			t.Errorf("%q: %v, %v", text, got, err)
		}
	}
}

func TestScaled(t *testing.T) {
	for _, c := range []struct {
		digits string
		scale  int
		want   string
	}{
		{"1234", -2, "12.34"},
		{"-5", -2, "-0.05"},
		{"0", -1, "0.0"},
		{"0", 3, "0"},
		{"12", 3, "12000"},
		{"12", 0, "12"},
		{"12", -2, "0.12"},
	} {
		if got := Scaled(c.digits, c.scale); got != c.want {
			t.Errorf("%s by %d: %s, want %s", c.digits, c.scale, got, c.want)
		}
	}
}

func FuzzObject(f *testing.F) {
	f.Add("a\"\\\n\x00", "ü")
	f.Fuzz(func(t *testing.T, name, text string) {
		var o Object
		o.Text(name, text)
		o.Number("n", "")
		if !json.Valid(o.Bytes()) {
			t.Errorf("%q: %q gives %s", name, text, o.Bytes())
		}
	})
}

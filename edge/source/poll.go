package source

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"weir/edge/record"
)

// FORMER PACKAGE poll asks devices for their values at fixed times.
//
//	Config.Every --> Ask: a record of JSON for each device --> source.Receiver
//	                  '-- fails --> a gap, one for as long as it lasts
//
// Times are those of the clock: every 15 minutes is at 10:00, 10:15 and so on, and not as it was
// started. A device that is slow is asked again at the next time that has not passed.

const (
	// defaultEvery is how often a device is asked.
	defaultEvery = time.Minute
	// leastEvery is how often it can be.
	leastEvery = 100 * time.Millisecond
	// longGap is how long a gap may grow before it is written down, though it still lasts.
	longGap = time.Hour
)

// Every reads how often a device is asked.
func Every(text string) (time.Duration, error) {
	if text == "" {
		return defaultEvery, nil
	}
	d, err := time.ParseDuration(text)
	if err != nil || d < leastEvery {
		return 0, fmt.Errorf("every must be a time of at least %v, such as 10s or 15m, not %q",
			leastEvery, text)
	}
	return d, nil
}

// PollConfig says what to ask, and when.
type PollConfig struct {
	Every time.Duration
	// Ask asks once, each device that there is. What has answered is given also where others fail.
	Ask func(ctx context.Context) ([][]byte, error)
	Log func(format string, args ...any)
}

// RunPoll asks until ctx ends.
func RunPoll(ctx context.Context, to Receiver, cfg PollConfig) error {
	var gap *record.Gap // what is missing and not yet written down
	told := ""
	write := func() error {
		if gap == nil {
			return nil
		}
		g := gap
		gap = nil
		return add(to, record.Record{Gap: g})
	}
	for {
		at, err := next(ctx, cfg.Every)
		if err != nil {
			return write()
		}
		answers, err := cfg.Ask(ctx)
		if ctx.Err() != nil {
			return write()
		}
		if err == nil {
			if told != "" {
				cfg.Log("the device answers again")
			}
			told = ""
			if err := write(); err != nil {
				return err
			}
		}
		for _, body := range answers {
			if err := add(to, record.Record{Body: body}); err != nil {
				return err
			}
		}
		if err == nil {
			continue
		}
		first, text := told == "", strings.ReplaceAll(err.Error(), "\n", "; ")
		if text != told {
			cfg.Log("%s", text)
			told = text
		}
		if gap == nil {
			gap = &record.Gap{Since: at}
		}
		gap.Until, gap.Cause = at, text
		gap.Missing++
		if first || at.Sub(gap.Since) >= longGap { // the first at once, so that it is seen
			if err := write(); err != nil {
				return err
			}
		}
	}
}

// add leaves out what there is no room for: the spool counts it.
func add(to Receiver, r record.Record) error {
	if err := to.Add(r); !errors.Is(err, ErrFull) {
		return err
	}
	return nil
}

// next waits for the next time.
func next(ctx context.Context, every time.Duration) (time.Time, error) {
	now := time.Now()
	wait := now.Truncate(every).Add(every).Sub(now)
	at := now.Add(wait) // which stays right when the clock is set
	timer := time.NewTimer(wait)
	defer timer.Stop()
	select {
	case <-timer.C:
		return at, nil
	case <-ctx.Done():
		return at, ctx.Err()
	}
}

// Object writes an object of JSON. Values are texts of numbers; others are strings.
type Object struct{ text []byte }

// Number adds a number; an empty one is null.
func (o *Object) Number(name, text string) {
	if text == "" {
		text = "null"
	}
	o.name(name)
	o.text = append(o.text, text...)
}

// Text adds a text.
func (o *Object) Text(name, text string) {
	o.name(name)
	o.text = appendText(o.text, text)
}

func (o *Object) name(name string) {
	o.text = append(o.text, ',')
	o.text = append(appendText(o.text, name), ':')
}

// Bytes returns the object.
func (o *Object) Bytes() []byte {
	if len(o.text) == 0 {
		return []byte("{}")
	}
	o.text[0] = '{'
	return append(o.text, '}')
}

// appendText writes a string of JSON. What is no character becomes U+FFFD.
func appendText(to []byte, text string) []byte {
	to = append(to, '"')
	for _, r := range text {
		switch {
		case r == '"' || r == '\\':
			to = append(to, '\\', byte(r))
		case r < ' ':
			to = append(to, `\u00`...)
			to = append(to, "0123456789abcdef"[r>>4], "0123456789abcdef"[r&15])
		default:
			to = append(to, string(r)...)
		}
	}
	return append(to, '"')
}

// Scaled writes digits with their point moved: -2 makes 1234 12.34.
func Scaled(digits string, scale int) string {
	sign := ""
	if digits != "" && digits[0] == '-' {
		sign, digits = "-", digits[1:]
	}
	if scale >= 0 {
		if digits != "0" {
			digits += strings.Repeat("0", scale)
		}
		return sign + digits
	}
	if missing := 1 - scale - len(digits); missing > 0 {
		digits = strings.Repeat("0", missing) + digits
	}
	point := len(digits) + scale
	return sign + digits[:point] + "." + digits[point:]
}

package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"weir/edge/record"
)

const (
	// defaultPollInterval is the default interval between polls.
	defaultPollInterval = time.Minute
	// minPollInterval is the shortest allowed interval between polls.
	minPollInterval = 100 * time.Millisecond
	// maxOpenGap is the duration after which an ongoing gap is recorded although it has not ended.
	maxOpenGap = time.Hour
)

// ParsePollInterval parses the option every.
func ParsePollInterval(text string) (time.Duration, error) {
	if text == "" {
		return defaultPollInterval, nil
	}
	d, err := time.ParseDuration(text)
	if err != nil || d < minPollInterval {
		return 0, fmt.Errorf("every must be a time of at least %v, such as 10s or 15m, not %q",
			minPollInterval, text)
	}
	return d, nil
}

// PollConfig specifies what RunPoll polls, and how often.
type PollConfig struct {
	Every time.Duration
	// Poll polls every device once, and returns one JSON record per device that responded. It may
	// return both records and an error.
	Poll func(ctx context.Context) ([][]byte, error)
	Log  func(format string, args ...any)
}

// RunPoll polls devices at fixed times until ctx is done, and passes their records to a Receiver.
//
// The times are aligned to the clock rather than to the start: an interval of 15 minutes polls at
// 10:00, 10:15 and so on. After a slow poll, the next one is at the first such time that has not
// passed. Failed and skipped polls become gaps, and consecutive ones after the first are merged.
func RunPoll(ctx context.Context, to Receiver, cfg PollConfig) error {
	missed := missedPolls{to: to, log: cfg.Log}
	for now := time.Now(); ; {
		at, err := awaitNextPoll(ctx, now, cfg.Every)
		if err != nil {
			return missed.flush()
		}
		answers, failed := cfg.Poll(ctx)
		if ctx.Err() != nil {
			return missed.flush()
		}
		now = time.Now()
		if failed != nil {
			missed.add(at, at, 1)
		}
		if skipped := now.Sub(at) / cfg.Every; skipped > 0 {
			missed.add(at.Add(cfg.Every), at.Add(skipped*cfg.Every), int64(skipped))
			failed = errors.Join(failed, fmt.Errorf("a poll took longer than the interval of %v",
				cfg.Every))
		}
		if err := missed.report(failed); err != nil {
			return err
		}
		for _, body := range answers {
			if err := addOrDrop(to, record.Record{Body: body}); err != nil {
				return err
			}
		}
	}
}

// missedPolls merges consecutive missed polls into gaps.
type missedPolls struct {
	to     Receiver
	log    func(format string, args ...any)
	gap    *record.Gap // not recorded yet
	logged string      // cause of the last miss; empty after a success
}

func (m *missedPolls) add(since, until time.Time, polls int64) {
	if m.gap == nil {
		m.gap = &record.Gap{Since: since}
	}
	m.gap.Until = until
	m.gap.Missing += polls
}

// report logs a change of the cause, and records the gap if it has just begun, has ended or is old.
func (m *missedPolls) report(cause error) error {
	if cause == nil {
		if m.logged != "" {
			m.log("the device answers again")
		}
		m.logged = ""
		return m.flush()
	}
	first := m.logged == ""
	if m.gap.Cause = strings.ReplaceAll(cause.Error(), "\n", "; "); m.gap.Cause != m.logged {
		m.logged = m.gap.Cause
		m.log("%s", m.logged)
	}
	if first || m.gap.Until.Sub(m.gap.Since) >= maxOpenGap {
		return m.flush()
	}
	return nil
}

func (m *missedPolls) flush() error {
	g := m.gap
	if m.gap = nil; g == nil {
		return nil
	}
	return addOrDrop(m.to, record.Record{Gap: g})
}

// addOrDrop adds a record, and ignores a full spool, which counts the dropped records itself.
func addOrDrop(to Receiver, r record.Record) error {
	if err := to.Add(r); !errors.Is(err, ErrFull) {
		return err
	}
	return nil
}

// awaitNextPoll sleeps until the first multiple of the interval after now, and returns that time.
func awaitNextPoll(ctx context.Context, now time.Time, every time.Duration) (time.Time, error) {
	wait := now.Truncate(every).Add(every).Sub(now)
	at := now.Add(wait) // keeps the monotonic reading, in case the clock is set
	select {
	case <-time.After(time.Until(at)):
		return at, nil
	case <-ctx.Done():
		return at, ctx.Err()
	}
}

// Object builds a JSON object of numbers and strings.
type Object struct{ text []byte }

// Number adds a number that is given as text. An empty text becomes null.
func (o *Object) Number(name, text string) {
	o.name(name)
	o.text = append(o.text, cmp.Or(text, "null")...)
}

// Text adds a string.
func (o *Object) Text(name, text string) {
	o.name(name)
	o.text = appendText(o.text, text)
}

func (o *Object) name(name string) {
	o.text = append(o.text, ',')
	o.text = append(appendText(o.text, name), ':')
}

// Bytes returns the encoded object.
func (o *Object) Bytes() []byte {
	if len(o.text) == 0 {
		return []byte("{}")
	}
	o.text[0] = '{'
	return append(o.text, '}')
}

// appendText appends a JSON string. Invalid UTF-8 becomes U+FFFD.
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

// Scaled multiplies a decimal integer by 10 to the power of scale, without rounding. A scale of -2
// turns 1234 into 12.34.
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

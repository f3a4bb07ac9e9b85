package consensus

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"

	cmtlog "github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/libs/service"
)

// FORMER PACKAGE alarm finds in CometBFT's log that consensus has failed for good, or cannot write
// its write-ahead log: CometBFT goes on serving after that and offers no other sign. Lines of its
// log go in, one error comes out.

// failureMessage is what CometBFT's consensus logs when it has recovered a panic and stopped.
const failureMessage = "CONSENSUS FAILURE"

// joinMessage is what its state sync logs when it has given up; the node would stand still.
const joinMessage = "State sync failed"

// Alarm turns the first consensus failure into a closed channel.
type Alarm struct {
	once   sync.Once
	failed chan struct{}
	err    error       // written before failed is closed
	joined func() bool // tells whether state sync is needed no more
}

// NewAlarm returns an Alarm that ignores the failure of a state sync once joined reports true.
func NewAlarm(joined func() bool) *Alarm {
	return &Alarm{failed: make(chan struct{}), joined: joined}
}

// Raise notes why consensus has failed. Only the first reason counts.
func (a *Alarm) Raise(err error) {
	a.once.Do(func() {
		a.err = err
		close(a.failed)
	})
}

// Failed is closed when consensus has failed for good.
func (a *Alarm) Failed() <-chan struct{} { return a.failed }

// Err is the reason behind Failed, nil before.
func (a *Alarm) Err() error {
	select {
	case <-a.failed:
		return a.err
	default:
		return nil
	}
}

// Logger passes CometBFT's log to slog and watches it for the failure.
type Logger struct {
	To    *slog.Logger
	Alarm *Alarm
	with  []any
}

var _ cmtlog.Logger = Logger{}

// Debug implements log.Logger.
func (l Logger) Debug(msg string, kv ...any) { l.log(slog.LevelDebug, msg, kv) }

// Info implements log.Logger. Some lines come for each block, so they are for debugging.
func (l Logger) Info(msg string, kv ...any) { l.log(slog.LevelDebug, msg, kv) }

// Warn implements log.Logger.
func (l Logger) Warn(msg string, kv ...any) { l.log(slog.LevelWarn, msg, kv) }

// Error implements log.Logger.
func (l Logger) Error(msg string, kv ...any) {
	if closed(msg, kv) {
		l.log(slog.LevelDebug, msg, kv)
		return
	}
	l.log(slog.LevelError, msg, kv)
	var reason any = "unknown reason"
	for i := 0; i+1 < len(kv); i += 2 {
		if kv[i] == "err" {
			reason = kv[i+1]
		}
	}
	switch {
	case strings.HasPrefix(msg, failureMessage) || msg == joinMessage && !l.Alarm.joined():
		l.Alarm.Raise(fmt.Errorf("consensus: %v", reason))
	case msg == flushMessage:
		l.Alarm.Raise(errors.New("consensus: cannot flush the write-ahead log: is the disk full?"))
	case walFailed(msg, reason):
		l.Alarm.Raise(fmt.Errorf("consensus: cannot write the write-ahead log: %v", reason))
	}
}

// closed reports whether a line says only that something ended because the node was told to stop.
func closed(msg string, kv []any) bool {
	switch msg {
	case "Stopped accept routine, as transport is closed":
		return true
	case "Error serving server", "Error stopping pool":
		return slices.ContainsFunc(kv, func(v any) bool {
			err, _ := v.(error)
			return errors.Is(err, net.ErrClosed) || errors.Is(err, service.ErrAlreadyStopped)
		})
	}
	return false
}

// With implements log.Logger. CometBFT calls it for each vote that it might send, and logs nothing
// then, so the values are formatted only for a line.
func (l Logger) With(kv ...any) cmtlog.Logger {
	l.with = slices.Concat(l.with, kv)
	return l
}

func (l Logger) log(level slog.Level, msg string, kv []any) {
	if ctx := context.Background(); l.To.Enabled(ctx, level) {
		l.To.Log(ctx, level, msg, slices.Concat(l.with, kv)...)
	}
}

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

// This file detects, from CometBFT's log, that consensus has failed permanently or cannot write its
// write-ahead log (WAL). CometBFT keeps serving after such a failure and reports it in no other
// way. The matched strings are CometBFT's log messages, which upstream_test.go checks.

// failureMessage is logged by CometBFT when its consensus routine has recovered from a panic and
// stopped.
const failureMessage = "CONSENSUS FAILURE"

// joinMessage is logged by CometBFT when state sync gives up, after which the node would make no
// progress.
const joinMessage = "State sync failed"

// evidenceMessage is logged by CometBFT for each item that evidenceStore refuses.
const evidenceMessage = "Evidence has not been added"

// Alarm records the first consensus failure and signals it by closing a channel.
type Alarm struct {
	once   sync.Once
	failed chan struct{}
	err    error       // written before failed is closed
	joined func() bool // reports whether state sync is no longer needed
}

// NewAlarm returns an Alarm that ignores state sync failures once joined returns true.
func NewAlarm(joined func() bool) *Alarm {
	return &Alarm{failed: make(chan struct{}), joined: joined}
}

// Raise records why consensus has failed. Only the first call has an effect.
func (a *Alarm) Raise(err error) {
	a.once.Do(func() {
		a.err = err
		close(a.failed)
	})
}

// Failed returns a channel that is closed when consensus has failed permanently.
func (a *Alarm) Failed() <-chan struct{} { return a.failed }

// Err returns the cause of the failure, or nil if consensus has not failed.
func (a *Alarm) Err() error {
	select {
	case <-a.failed:
		return a.err
	default:
		return nil
	}
}

// Logger forwards CometBFT's log to slog and raises the alarm when a message reports a failure.
type Logger struct {
	To    *slog.Logger
	Alarm *Alarm
	with  []any
}

var _ cmtlog.Logger = Logger{}

// Debug implements log.Logger.
func (l Logger) Debug(msg string, kv ...any) { l.log(slog.LevelDebug, msg, kv) }

// Info implements log.Logger. It logs at debug level, because CometBFT writes several info messages
// for every block.
func (l Logger) Info(msg string, kv ...any) { l.log(slog.LevelDebug, msg, kv) }

// Warn implements log.Logger.
func (l Logger) Warn(msg string, kv ...any) { l.log(slog.LevelWarn, msg, kv) }

// Error implements log.Logger.
func (l Logger) Error(msg string, kv ...any) {
	kv = withoutPayloads(kv)
	if causedByShutdown(msg, kv) || slices.Contains(kv, any(errSignerAway)) || msg == evidenceMessage {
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

// withoutPayloads replaces the messages of peers, which can have megabytes, with their types.
func withoutPayloads(kv []any) []any {
	kv = slices.Clone(kv)
	for i := 0; i+1 < len(kv); i += 2 {
		if kv[i] == "msg" || kv[i] == "evidence" {
			kv[i+1] = fmt.Sprintf("%T", kv[i+1])
		}
	}
	return kv
}

// causedByShutdown reports whether an error message is an expected consequence of stopping the
// node.
func causedByShutdown(msg string, kv []any) bool {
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

// With implements log.Logger. CometBFT calls it for every vote that it might send, usually without
// logging anything, so the values are formatted only when a message is written.
func (l Logger) With(kv ...any) cmtlog.Logger {
	l.with = slices.Concat(l.with, kv)
	return l
}

func (l Logger) log(level slog.Level, msg string, kv []any) {
	if ctx := context.Background(); l.To.Enabled(ctx, level) {
		l.To.Log(ctx, level, msg, slices.Concat(l.with, kv)...)
	}
}

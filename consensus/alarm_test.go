package consensus_test

import (
	"bytes"
	"errors"
	"io/fs"
	"log/slog"
	"net"
	"strings"
	"syscall"
	"testing"

	"weir/consensus"
)

// TestStopIsNoError checks that the errors that CometBFT logs when a stopping node closes its ports
// are suppressed.
func TestStopIsNoError(t *testing.T) {
	var out bytes.Buffer
	log := consensus.Logger{
		To:    slog.New(slog.NewTextHandler(&out, nil)),
		Alarm: consensus.NewAlarm(nil),
	}
	log.Error("Stopped accept routine, as transport is closed", "numPeers", 0)
	log.Error("Error serving server", "err", &net.OpError{Op: "accept", Err: net.ErrClosed})
	if out.Len() > 0 {
		t.Errorf("a stop logs\n%s", out.String())
	}
	log.Error("Error serving server", "err", errors.New("too many open files"))
	if !strings.Contains(out.String(), "too many open files") {
		t.Error("an error is not logged")
	}
}

func TestLoggerWithAddsAttributes(t *testing.T) {
	var out strings.Builder
	log := consensus.Logger{To: slog.New(slog.NewTextHandler(&out, nil))}.With("module", "p2p")
	log.With("peer", 1).Info("quiet")
	log.With("peer", 2).Warn("slow", "ms", 7)
	if got := out.String(); !strings.HasSuffix(got, "msg=slow module=p2p peer=2 ms=7\n") ||
		strings.Count(got, "\n") != 1 {
		t.Errorf("the log has %q", got)
	}
}

func TestOnlyFileErrorsOfTheWALRaise(t *testing.T) {
	full := &fs.PathError{Op: "write", Path: "cs.wal/wal", Err: syscall.ENOSPC}
	for _, c := range []struct {
		msg    string
		err    error
		raises bool
	}{
		{"failed writing to WAL", full, true},
		{"failed signing vote", full, true},
		{"Periodic WAL flush failed", full, true},
		{"failed flushing WAL to disk", nil, true},
		{"failed writing to WAL", errors.New("msg is too big"), false},
		{"failed signing vote", errors.New("height regression"), false},
		{"Failed to save AddrBook to file", full, false},
	} {
		a := consensus.NewAlarm(nil)
		consensus.Logger{To: slog.New(slog.DiscardHandler), Alarm: a}.Error(c.msg, "err", c.err)
		if (a.Err() != nil) != c.raises {
			t.Errorf("%s, %v: %v", c.msg, c.err, a.Err())
		}
	}
}

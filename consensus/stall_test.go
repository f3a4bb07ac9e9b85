package consensus

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
)

// lines forwards log output to a channel while a receiver is listening.
type lines chan string

func (l lines) Write(b []byte) (int, error) {
	select {
	case l <- string(b):
	default:
	}
	return len(b), nil
}

// faulty is an application that calls a function in its second transaction or after the last one.
type faulty struct {
	abci.BaseApplication
	m         *StallMonitor
	in, after func()
}

func (f *faulty) FinalizeBlock(_ context.Context, r *abci.RequestFinalizeBlock) (
	*abci.ResponseFinalizeBlock, error,
) {
	for i, raw := range r.Txs {
		if f.m.Executing(raw); i == 1 && f.in != nil {
			f.in()
		}
		f.m.Executing(nil)
	}
	if f.after != nil {
		f.after()
	}
	return &abci.ResponseFinalizeBlock{}, nil
}

func (f *faulty) execute(t *testing.T) (panicked any) {
	defer func() { panicked = recover() }()
	_, err := f.m.Watch(f).FinalizeBlock(t.Context(), &abci.RequestFinalizeBlock{
		Height: 7, Txs: [][]byte{[]byte("a"), []byte("b"), []byte("c")},
	})
	if err != nil {
		t.Error(err)
	}
	return nil
}

var second = fmt.Sprintf("height=7 transaction=1 hash=%x", sha256.Sum256([]byte("b")))

func monitor() (*StallMonitor, lines) {
	log := make(lines, 16)
	m := NewStallMonitor(slog.New(slog.NewTextHandler(log, nil)))
	m.slow = time.Hour
	return m, log
}

func TestPanicIsLocated(t *testing.T) {
	fail := func() { panic("broken") }
	for want, f := range map[string]*faulty{
		second: {in: fail}, "height=7 transaction=none": {after: fail},
	} {
		var log lines
		if f.m, log = monitor(); f.execute(t) != "broken" {
			t.Error("the panic does not pass")
		}
		if line := <-log; !strings.Contains(line, `could not be executed" `+want) {
			t.Errorf("the log has %s", line)
		}
	}
}

func TestEndlessBlockIsLocated(t *testing.T) {
	m, log := monitor()
	m.slow = time.Millisecond
	(&faulty{m: m, in: func() {
		for seen := 0; seen < 2; {
			if strings.Contains(<-log, `still being executed" `+second) {
				seen++
			}
		}
	}}).execute(t)
}

func TestOrdinaryBlockLogsNothing(t *testing.T) {
	m, log := monitor()
	m.Interrupted(6)
	if (&faulty{m: m}).execute(t); len(log) > 0 {
		t.Error(<-log)
	}
}

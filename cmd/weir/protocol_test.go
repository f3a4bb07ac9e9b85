package main

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"weir/client/api"
	"weir/testnet"
)

// TestDevMovesToVersion2 runs weir dev on a network of version 1, then without a flag: idle as it
// is, it runs by version 2 soon after, and refuses to go back. It moves to version 3 when asked.
func TestDevMovesToVersion2(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	ports, err := testnet.FreePortsFrom(14_500+10*(os.Getpid()%50), 1)
	if err != nil {
		t.Fatal(err)
	}
	dev := &developed{
		t: t, node: "http://" + loopback(ports.HTTP),
		args: []string{
			"dev", "--home", filepath.Join(t.TempDir(), "weir"),
			"--pg", loopback(ports.PG), "--http", loopback(ports.HTTP),
		},
	}
	if status, out := dev.until("connect:", "--protocol", "1"); status != exitDone {
		t.Fatalf("weir dev ends with %d: %s", status, out)
	}
	status, out := dev.until("since block")
	if status != exitDone || !strings.Contains(out, "protocol: version 2 since block") {
		t.Errorf("the next start ends with %d: %s", status, out)
	}
	status, out = dev.until("never", "--protocol", "1")
	if status != exitFailed || !strings.Contains(out, "cannot go back to version 1") {
		t.Errorf("--protocol 1 ends with %d: %s", status, out)
	}
	status, out = dev.until("is a draft", "--protocol", "3")
	if status != exitDone || !strings.Contains(out, "protocol: version 3 since block") {
		t.Errorf("--protocol 3 ends with %d: %s", status, out)
	}
	if status, out = dev.until("connect:"); status != exitDone || strings.Contains(out, "protocol:") {
		t.Errorf("the start after that ends with %d: %s", status, out)
	}
	status, out = dev.until("never", "--protocol", "99")
	if status != exitUsage || !strings.Contains(out, "this release supports protocol versions 1 to") {
		t.Errorf("--protocol 99 ends with %d: %s", status, out)
	}
}

// developed is a network of weir dev.
type developed struct {
	t    *testing.T
	node string
	args []string
}

// until runs the command until its node answers and it has printed a text, or it ends by itself.
func (d *developed) until(text string, flags ...string) (status int, out string) {
	d.t.Helper()
	ctx, stop := context.WithTimeout(d.t.Context(), time.Minute)
	defer stop()
	var printed shared
	done := make(chan int, 1)
	go func() { done <- run(ctx, append(d.args, flags...), nil, &printed, &printed, assemble()) }()
	for {
		select {
		case status := <-done:
			return status, printed.String()
		case <-time.After(50 * time.Millisecond):
		}
		var st api.Status
		o := operated{t: d.t}
		if o.read(&st, "status", "--node", d.node) == nil && strings.Contains(printed.String(), text) {
			stop()
		}
	}
}

// shared is a buffer that one reads while others write.
type shared struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (s *shared) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(p)
}

func (s *shared) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.String()
}

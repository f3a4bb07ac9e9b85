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

// TestDevUpgradesItsNetwork restarts an idle network of version 1. It upgrades to the version that
// --protocol names, or else to the newest frozen one, and refuses to downgrade.
func TestDevUpgradesItsNetwork(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	ports, err := testnet.FreePortsFrom(14_500+10*(os.Getpid()%50), 1)
	if err != nil {
		t.Fatal(err)
	}
	dev := &devNetwork{
		t: t, node: "http://" + loopback(ports.HTTP),
		args: []string{
			"dev", "--home", filepath.Join(t.TempDir(), "weir"),
			"--pg", loopback(ports.PG), "--http", loopback(ports.HTTP),
		},
	}
	if status, out := dev.until("connect:", "--protocol", "1"); status != exitDone {
		t.Fatalf("weir dev ends with %d: %s", status, out)
	}
	status, out := dev.until("since block", "--protocol", "2")
	if status != exitDone || !strings.Contains(out, "protocol: version 2 since block") {
		t.Errorf("--protocol 2 ends with %d: %s", status, out)
	}
	status, out = dev.until("never", "--protocol", "1")
	if status != exitFailed || !strings.Contains(out, "cannot go back to version 1") {
		t.Errorf("--protocol 1 ends with %d: %s", status, out)
	}
	status, out = dev.until("existing views")
	if status != exitDone || !strings.Contains(out, "protocol: version 3 since block") ||
		!strings.Contains(out, "protocol: version 4 since block") {
		t.Errorf("a start without --protocol ends with %d: %s", status, out)
	}
	if status, out = dev.until("connect:"); status != exitDone || strings.Contains(out, "protocol:") {
		t.Errorf("the start after that ends with %d: %s", status, out)
	}
	status, out = dev.until("never", "--protocol", "99")
	if status != exitUsage || !strings.Contains(out, "this release supports protocol versions 1 to") {
		t.Errorf("--protocol 99 ends with %d: %s", status, out)
	}
}

// devNetwork is a network run by weir dev.
type devNetwork struct {
	t    *testing.T
	node string
	args []string
}

// until runs the command until its node responds and it has printed text, or until it exits.
func (d *devNetwork) until(text string, flags ...string) (status int, out string) {
	d.t.Helper()
	ctx, stop := context.WithTimeout(d.t.Context(), time.Minute)
	defer stop()
	var printed syncBuffer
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

// syncBuffer is a buffer that is safe for concurrent use.
type syncBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (s *syncBuffer) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(p)
}

func (s *syncBuffer) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.String()
}

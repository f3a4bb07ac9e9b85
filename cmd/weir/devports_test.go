package main

import (
	"bytes"
	"context"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"weir/client/api"
	"weir/testnet"
)

// TestASecondDevNetworkTakesFreePorts checks that weir dev can run next to another network, that it
// reuses its ports after a restart, and that commands with its home find its node.
func TestASecondDevNetworkTakesFreePorts(t *testing.T) {
	sh := &shell{parts: assemble(), home: t.TempDir()}
	usual := testnet.DefaultPorts().HTTP
	if l, err := net.Listen("tcp", loopback(usual)); err == nil { // otherwise it is already in use
		defer l.Close()
	}
	o := testnet.Options{Dir: filepath.Join(sh.home, "dev"), ChainID: "t", Homes: sh.parts.homes}
	made, err := testnet.OpenSingle(o, 0, 0)
	if err != nil || made.HTTP == usual || testnet.Taken(made.HTTP) {
		t.Fatalf("%+v, %v", made, err)
	}
	again, err := testnet.OpenSingle(o, 0, 0)
	if err != nil || again != made {
		t.Errorf("the same network has %+v, then %+v: %v", made, again, err)
	}
	l, err := net.Listen("tcp", loopback(made.HTTP))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	status := new(cobra.Command)
	sh.nodeFlag(status, new([]string))
	if err := sh.findNode(status); err != nil {
		t.Fatal(err)
	}
	if got := status.Flags().Lookup("node").Value.String(); got != "[http://"+loopback(made.HTTP)+"]" {
		t.Errorf("weir status asks %s", got)
	}
}

func TestDevStartsAlthoughAnInternalPortWasTaken(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	ports, err := testnet.FreePortsFrom(15_000+10*(os.Getpid()%50), 1)
	if err != nil {
		t.Fatal(err)
	}
	home := t.TempDir()
	if _, err := testnet.Single(filepath.Join(home, "dev"), "t", ports, nil); err != nil {
		t.Fatal(err)
	}
	dev := &devNetwork{
		t: t, node: "http://" + loopback(ports.HTTP), args: []string{"dev", "--home", home},
	}
	for _, port := range []*int{&ports.RPC, &ports.P2P, &ports.Metrics} {
		l, err := net.Listen("tcp", loopback(*port))
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		if status, out := dev.until("one was in use"); status != exitDone {
			t.Fatalf("weir dev ends with %d: %s", status, out)
		}
		if ports, err = testnet.OpenSingle(testnet.Options{Dir: home + "/dev"}, 0, 0); err != nil {
			t.Fatal(err)
		}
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

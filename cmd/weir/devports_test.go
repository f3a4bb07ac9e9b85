package main

import (
	"net"
	"os"
	"path/filepath"
	"testing"

	"github.com/spf13/cobra"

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

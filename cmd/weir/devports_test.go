package main

import (
	"net"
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

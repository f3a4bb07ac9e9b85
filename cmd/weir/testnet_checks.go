package main

import (
	"cmp"
	"fmt"
	"io"
	"os"

	"weir/consensus"
	"weir/internal/term"
	"weir/testnet"
	"weir/testnet/chaos"
)

// This file has what the commands that test a network share: chaos, corrupt, overload and soak.

// fourValidators describes a network with the production timeouts, named after its command.
func fourValidators(dir, command string, protocol uint32) testnet.Options {
	return testnet.Options{
		Dir: dir, ChainID: command, Nodes: 4, Protocol: protocol,
		Deployment: testnet.Deployment{Profile: consensus.Production},
	}
}

// createTested creates a network, in a temporary directory if o names none.
func createTested(o testnet.Options) (_ *testnet.Network, err error) {
	o.Ports, err = testnet.RandomPorts(o.Nodes)
	if err == nil && o.Dir == "" {
		o.Dir, err = os.MkdirTemp("", "weir-"+o.ChainID)
	}
	if err != nil {
		return nil, err
	}
	return testnet.Create(o)
}

// openTested opens the network of an earlier run of the same command, or creates it.
func openTested(o testnet.Options) (*testnet.Network, error) {
	net, err := testnet.Open(o.Dir)
	switch {
	case err != nil:
		return createTested(o)
	case net.ChainID != o.ChainID:
		return nil, usagef("the network in %s is not from weir testnet %s: choose another --dir", o.Dir,
			o.ChainID)
	}
	return net, nil
}

func printChecks(out io.Writer, checks []chaos.Check) {
	for _, c := range checks {
		if c.Passed() {
			fmt.Fprintf(out, "ok     %s (%d cases)\n", c.Name, c.Cases)
		} else {
			fmt.Fprintf(out, "WRONG  %s: %s\n", c.Name, term.Printable(cmp.Or(c.Violation, "not tested")))
		}
	}
}

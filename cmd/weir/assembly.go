package main

import (
	"context"

	"weir/light/deep"
	"weir/testnet"
)

// assembly is what the commands need from the floors that put a node together.
type assembly struct {
	// homes makes the home of every node of a network: configuration, validator and node keys,
	// and one genesis.json, byte for byte the same in all, with the given application state.
	homes testnet.HomesFunc
	// run runs the node of a home until ctx ends, and returns nil then, or why it could not.
	run func(ctx context.Context, home string, with runOptions) error
	// verify checks an evidence file offline.
	verify verifyFunc
	// findBench finds the program weir-bench, given this one.
	findBench func(weir string) (string, error)
}

// assemble returns the parts that this binary is built from.
func assemble() assembly {
	return assembly{
		homes:     testnet.MakeHomes,
		run:       runNode,
		verify:    deep.Verify,
		findBench: findBench,
	}
}

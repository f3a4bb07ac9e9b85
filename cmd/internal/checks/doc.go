// Package checks declares the commands that test a network: weir testnet chaos, corrupt, overload
// and soak. weir shows their help and forwards them to weir-bench, which runs them.
//
// It must never import testnet/chaos, so that weir does not link the injection of faults.
package checks

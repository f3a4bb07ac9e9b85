// Command weir-bench benchmarks the engine, the ledger and entire networks. "weir bench" runs it.
// It also runs weir testnet chaos, corrupt, overload and soak.
//
// It is a separate binary because validators need none of its dependencies, such as the plotting
// library, the Nexmark benchmark and the injection of faults.
package main

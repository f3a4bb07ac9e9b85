// Command weir-bench benchmarks the engine, the ledger and entire networks. "weir bench" runs it.
//
// It is a separate binary because validators need none of its dependencies, such as the plotting
// library and the Nexmark benchmark.
package main

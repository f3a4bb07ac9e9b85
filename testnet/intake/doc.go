// Package intake searches for rows that are lost, changed or doubled on their way into a network.
//
// Check draws rows, among them values that do not fit their columns, violations of constraints and
// duplicate keys. A program sends them into a table and into a stream, while Check kills it and the
// node. In the end, each valid row must be stored exactly, and each other one kept aside or
// reported as refused, exactly once. One seed gives the same rows to every program: weir load and
// the gateway here, and the libraries, Spark and Flink in the tests of their folders.
//
//	WEIR_LONG_TESTS=1 WEIR_ALL_TESTS=1 go test ./testnet/intake ./python ./java -run Intake -seed 7
//
// The seed determines the rows, and how many are stored before each kill. Check must never take a
// program's word for what is stored.
package intake

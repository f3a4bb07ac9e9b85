// Package longtest marks the tests that go test skips by default: those that build binaries or
// releases, run networks of processes or brokers, or compute for more than a few seconds.
//
// WEIR_LONG_TESTS=1 enables them, as .ci/run does. The slowest ones, and the full sizes of
// searches, do not fit into its time, and also need WEIR_ALL_TESTS=1. scripts/test-long sets both,
// and runs every package whose tests import this one.
package longtest

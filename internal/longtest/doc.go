// Package longtest marks the tests that go test skips by default: those that build binaries or
// releases, run networks of processes or brokers, or compute for more than a few seconds.
//
// WEIR_LONG_TESTS=1 enables them. The slowest ones, and the full sizes of searches, also need
// WEIR_ALL_TESTS=1. scripts/test-long sets both, and runs every package whose tests use this one.
//
// A number in WEIR_TEST_TURN selects a quarter of the long tests, by their names. To stay within
// its time on two slow cores, .ci/run takes that number from the commit.
package longtest

// Package longtest marks the tests that go test skips by default: those that build binaries or
// releases, run networks of processes or brokers, or compute for more than a few seconds.
//
// scripts/test-long sets WEIR_LONG_TESTS and runs every package whose tests import this one.
package longtest

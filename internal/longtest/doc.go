// Package longtest marks the tests that go test leaves out by default: those that build programs or
// releases, run networks of processes or brokers, or take more than about 15 seconds.
//
// scripts/test-long sets WEIR_LONG_TESTS and runs every package whose tests import this one.
package longtest

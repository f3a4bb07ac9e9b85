// Package suites tests that applications written for PostgreSQL run unchanged. It contains only
// tests:
//
//	isolation_test.go     concurrent sessions: each interleaving has the same outcome as on
//	                      PostgreSQL, or fails with 40001 (testdata/isolation)
//	public/               runs public test suites on PostgreSQL and on Weir: scripts/suites
package suites

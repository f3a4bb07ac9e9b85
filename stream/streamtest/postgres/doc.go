// Package postgres runs a private PostgreSQL for tests that compare with it, by default version 15.
//
// It must never use a server that is there already. Where the version is not installed, tests are
// skipped.
package postgres

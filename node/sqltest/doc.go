// Package sqltest tests what SQL statements return on a running node, mostly against PostgreSQL.
// Its tests use only a client's interfaces, and must never depend on how a node is assembled, which
// the tests of package node cover.
package sqltest

// Package sqldiff is a differential tester for entire SQL programs. It generates statements from a
// grammar, sends each to Weir and to PostgreSQL 15 over the wire protocol, and compares the
// outcome, the rows, and then every table and view.
//
//	grammar/*.txt + seed + current schema ─► statement ─► Weir, PostgreSQL ─► Difference ─► shrink
//
// A statement is a derivation tree, so shrinking needs no knowledge of SQL: it drops statements,
// optional parts and list items, and replaces a node by a descendant of the same rule.
//
// The grammar yields only programs whose result PostgreSQL defines or that applications rely on:
// rows are limited or numbered only under a total order, and a write whose join matches a row twice
// is skipped. An error that only Weir raises is visible to the user, so it is counted and reported
// but is not a difference. PostgreSQL gets a plain view wherever Weir has a materialized one.
//
// The search of views needs neither a node nor PostgreSQL; see views.go. It maintains each query as
// a materialized view while its tables change, and compares the view after every step with the
// oracle, with the evaluation of ad hoc queries, with SQLite, and with PostgreSQL if that is
// installed. It also checks laws that hold for every query. For a longer search:
//
//	go test ./testnet/sqldiff -timeout 0 -sqldiff.seed 1000000 -sqldiff.all \
//		-sqldiff.sqlite 200000 -sqldiff.postgres 50000 -sqldiff.laws 20000
//
// The other tests are in package node. TestProgramsEqualPostgres runs a few programs on a node,
// TestSearchPrograms runs for as long as its flags specify, and TestCombinationsEqualPostgres
// crosses types with constructs. TestSearchSessions compares the state of sessions; see session.go.
// TestSearchPolicies compares what several roles read and write under policies; see policies.go.
// With -sqldiff.restore, programs continue on a restored dump after each change of the schema.
// TestSearchRestores compares a network with its restored dump, for what PostgreSQL lacks; see
// restore.go. TestTenantsEqualPostgres compares policies that read settings; see tenants.go.
// TestSearchRoutines compares functions, procedures and triggers; see routines.go.
// TestSearchInterleavings compares concurrent transactions; see node/interleavings_test.go.
// TestSearchInvalidArguments and TestSearchInvalidObjects compare which statements fail.
package sqldiff

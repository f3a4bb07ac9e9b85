// Package wirediff is a differential tester for PostgreSQL's wire protocol. It sends the same
// sequence of messages to Weir and to PostgreSQL 15, and compares every reply. After each
// ReadyForQuery it also compares what another connection sees of the tables.
//
// A program has one step on each line. The name _ stands for the unnamed statement or portal.
//
//	parse STATEMENT: SQL
//	bind PORTAL STATEMENT text|binary: PARAMETER...     the format is that of the result
//	describe S|P NAME
//	execute PORTAL LIMIT
//	close S|P NAME
//	flush                                               waits for the replies so far
//	sync
//	query: SQL
//	run LIMIT: SQL                                      parse, bind, describe and execute
//	copy query|run done|fail: LINE...                   COPY FROM STDIN, and how its data end
//	cancel query|run                                    a statement that a CancelRequest ends
//
// The statements are few and simple, because package sqldiff compares SQL. The tester must never
// decide by elapsed time whether a reply is missing, except by the deadline of a whole program.
//
//	go test ./testnet/wirediff -run TestSearch -v -timeout 0 -seed 5000 -time 1h
//
// The texts of errors are not compared. The programs avoid what Weir does differently with row
// limits, and errors that PostgreSQL raises after some rows or at Bind. A program ends early if
// PostgreSQL alone refuses a savepoint, AND CHAIN or an isolation level.
package wirediff

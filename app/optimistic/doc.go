// Package optimistic implements the session's side of Weir's optimistic concurrency control (OCC).
//
// A PostgreSQL client expects each statement of a transaction to return its rows and errors at
// once, but validators execute only complete, signed transactions, in the order that consensus
// chooses. No lock spans nodes. A transaction therefore runs twice: first on one node, and then on
// every validator, which checks that the results are the same.
//
// # Execution on a snapshot
//
// [Begin] starts a [Txn] on a [ReadSnapshot], the immutable state after some block. [Txn.Run]
// executes each statement with the validators' own code (packages dml, ddl and members) in a
// private write set (package writeset). The client sees its own writes, and nobody else does. A
// statement that fails is rolled back. Savepoints use [Txn.Mark] and [Txn.Undo].
//
// Each [Result] includes a result digest: a hash of the rows and the row count that the client saw
// (see table.ResultDigest).
//
// # Conflict detection
//
// At COMMIT, the session discards the write set. It signs a transaction with the text and the
// result digest of each statement. Validators execute the statements again at the transaction's
// position in the block, and compare the digests (package execute). If one differs, they reject the
// entire transaction with SQLSTATE 40001, and the client can retry.
//
// COMMIT thus applies exactly the results that the client saw, or nothing. Validation is by value:
// there are no read sets or row versions, and a concurrent write that changes no result is not a
// conflict.
//
// The isolation level determines what is compared:
//
//   - READ COMMITTED: row counts, the rows of RETURNING and FOR UPDATE, and queries after a lock.
//   - REPEATABLE READ: also the previous values of the rows that UPDATE and DELETE found, and the
//     results of queries if others have changed the tables of those rows since the snapshot.
//   - SERIALIZABLE: also the results of queries, including statements that a savepoint rolled back
//     and errors that it caught.
//
// [Txn.StillValid] is a conservative local check that nothing the transaction read has changed in a
// later snapshot. Sessions on the same node also wait for each other's row locks, which avoids most
// conflicts between them. [Result] names the rows to lock.
//
// # Reproducible inputs
//
// Both executions must get the same inputs. The transaction carries the value of now(). Sequence
// values come from ranges that the node has leased in advance, and random values derive from the
// transaction's signer, nonce and salt (see [VolatileSource]). Temporary tables exist only in the
// session, so a statement that reads one is sent with those rows inlined.
//
// This package must never change replicated state. A Txn belongs to one session, and is not safe
// for concurrent use.
package optimistic

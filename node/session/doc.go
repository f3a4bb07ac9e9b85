// Package session executes the SQL statements of clients. It is the layer between the protocol
// endpoints (node/pgwire, node/httpapi) and the replicated state.
//
// A session reads from immutable snapshots of the replicated state, and never modifies that state
// itself. To write, it has a transaction signed and submitted, and waits until a block has decided
// it. Validators execute the statement's text again, and only their execution counts. Most of this
// package exists to provide PostgreSQL's interactive behaviour on top of that model.
//
// In this package, a "block" is always a consensus block. The statements between BEGIN and COMMIT
// are an explicit transaction, which pgwire.TxBlock and PostgreSQL's messages call a transaction
// block.
//
// # Main types
//
// [Sessions] holds everything that the sessions of one node share, and implements pgwire.Backend.
// It depends on two interfaces. A [Node] provides read snapshots, each of which is a [State]. A
// [Sender] signs and submits a [Write], and returns its [Outcome]. Package node implements both
// over the application, and a light node implements them over rows whose proofs it has verified.
//
// The unexported type session is one connection, and transaction is its open transaction. Callers
// without a connection, such as the HTTP API and the prover, use [Sessions.BindQuery] and
// [Sessions.Answer]. All of them share the code that parses, chooses a state and binds, so every
// endpoint returns the same result for the same text.
//
// # The life of a statement
//
//	text ─> Parse ─> Prepare ─> Execute ─> chooseMode ─┬─ read ──> QueryRunner ─> rows
//	                                                   └─ write ─> Sender ─> consensus ─> Outcome
//
// A statement passes through these steps:
//
//  1. Parse splits the query string into statements. The plan cache (node/plancache) skips parsing,
//     and later binding, for a statement that differs from an earlier one only in its values.
//  2. Prepare chooses a state and binds the statement against its catalog, to determine the types
//     of the parameters and of the result. For a query over pg_catalog, node/pgcatalog adds the
//     system relations.
//  3. Execute chooses a state again and rebinds the statement, because the catalog may have changed
//     and the parameter values are now known.
//  4. chooseMode selects an execution mode, and prepared.run dispatches on it.
//  5. A query is checked against the role's privileges and evaluated by the [QueryRunner]. A write
//     is rendered as self-contained text, with its parameters inlined and its settings attached,
//     and is either sent or buffered until COMMIT.
//  6. [ClientError] converts any error for the client. The open transaction is aborted when package
//     pgwire sends the error, and never by the statement itself.
//
// A statement with AS OF HEIGHT n reads the state after block n. Any other statement reads the
// state of its open transaction, or else the node's newest state. The session remembers the height
// of its last write and waits for that height, so it always reads its own writes. The settings
// weir.max_lag and weir.linearizable bound how far the state may lag behind the network; see
// [Freshness]. Without them, reads of the users' relations have a default bound.
//
// # Execution modes
//
// The type execMode in mode.go lists every way in which a statement can be executed, with a table
// of their properties. The most important modes are:
//
//   - Read evaluates a query on a snapshot. Nothing is sent.
//   - Direct sends a write outside a transaction as a transaction of its own, and returns the
//     validators' result. The client has seen nothing before, so the write cannot conflict.
//   - Append evaluates the rows of an INSERT into a stream on this node, and sends them as a batch.
//   - Optimistic runs a statement of an open transaction locally, as described below.
//   - ImplicitTxn wraps a single write in an optimistic transaction, because it depends on
//     something that only this node has. It retries after a conflict.
//
// On a network whose protocol version is not writable, sessions serve reads, send the statements of
// an upgrade in mode Direct, and refuse all other writes.
//
// The statements of one protocol message, or of a pipeline up to Sync, form an implicit
// transaction. If they are all INSERT, UPDATE or DELETE and none needs a local run, they are sent
// together without one.
//
// # Explicit transactions
//
// A client expects the result of each statement before it sends the next, but validators receive a
// transaction only as a unit, at COMMIT. Sessions therefore use optimistic concurrency control:
//
//  1. Each statement runs at once in a [LocalTxn], which is a read snapshot overlaid with the
//     transaction's write set. It runs the code that validators use (app/optimistic), so the client
//     gets the real rows, counts and errors.
//  2. The statement's text is buffered together with a result digest, which is a hash of the result
//     that the client saw.
//  3. COMMIT sends the buffered statements and their digests as one signed transaction. A
//     transaction that has written nothing sends nothing.
//  4. Validators execute the statements again, at the transaction's position in the block. This is
//     conflict detection: if any digest differs, they reject the transaction with SQLSTATE 40001.
//
// A transaction thus commits with the results that were validated, or not at all. To report
// conflicts early, the node checks before sending whether the data that the transaction read has
// changed. If so, it replays the transaction on its newest state and compares the digests itself.
//
// The isolation level determines what is validated:
//
//   - READ COMMITTED validates the results of writes, the rows selected FOR UPDATE, and all
//     queries after the first lock. Each statement reads the newest state, on which the
//     transaction is replayed; see txn_locked_reads.go.
//   - REPEATABLE READ keeps one snapshot. Its digests also cover the rows that UPDATE and DELETE
//     matched. Where that is not enough, its queries are validated; see txn_snapshot_reads.go.
//   - SERIALIZABLE also sends and validates queries, statements that were rolled back to a
//     savepoint, and errors that a savepoint caught.
//
// Streams and materialized views reflect a transaction's writes only after it has committed,
// so it cannot read those that it has changed. An implicit transaction commits early for such a
// query if no write can follow.
//
// Temporary relations exist only on this node, and statements that involve nothing else are not
// sent.
//
// # Row locks
//
// With conflict detection alone, the second of two transactions that update a row would fail, where
// PostgreSQL makes it wait. Each node therefore has a [RowLockTable]. A statement first runs, and
// then locks the rows that it wrote. If another session holds one of those locks, the statement is
// undone, waits, and runs again. Locks are held until the transaction ends or rolls back to an
// earlier savepoint, except that COMMIT passes on those of its last additions before it is decided.
// Deadlocks are detected in the wait-for graph (SQLSTATE 40P01).
//
// Row locks are local to a node, and correctness never depends on them. Transactions on different
// nodes do not wait for each other, and conflict detection decides between them. Advisory locks,
// in contrast, are part of the replicated state and exclude the sessions of all nodes; see
// [AdvisoryLocks].
//
// # Sequences
//
// Inside a transaction, nextval must return a value before anything is sent, and validators must
// later use the same value. The node therefore leases ranges of values from the validators, and
// keeps them in its [SequenceCache]. Each statement takes its values through a [VolatileSource],
// which records them. They are sent with the statement and are reused when it is replayed. Random
// values are derived from the transaction ID, so they are reproducible too.
//
// For a write outside a transaction, validators generate the values themselves, unless the node has
// cached values that it should use first. Either way, the values from one node ascend. Unused parts
// of leases leave gaps.
//
// # Memory limits
//
// The [QueryRunner] accounts for the memory of each query until the client has received its last
// row. It enforces query_mib for one query (SQLSTATE 54000) and queries_mib for all of them
// (53200). [TxnMemory] limits the write set of one transaction to 256 MiB, and those of all open
// transactions to 1 GiB (53200). The buffer of a transaction must also fit the protocol's limits on
// operations and bytes (54000). A write that exceeds them, or the work of a block, is staged over
// several blocks and attached atomically; bulk.go chooses how. Three things only resemble that, and
// stage nothing: a small COPY is sent as INSERT statements, a large text is parsed in pieces, and a
// write that changes few of the rows that it reads is narrowed to those.
//
// # Files
//
//	session.go, node.go, state.go     Sessions and session; the interfaces Node, Sender and State
//	statement.go, mode.go             Parse, Prepare and Execute; the execution modes
//	large_text.go                     query strings that are parsed and executed in pieces
//	statement_kind.go, describe.go,   classifying and describing statements
//	  readonly.go
//	query.go, query_runner.go,        reads; cancellation and memory limits; cursors;
//	  cursor.go, freshness.go         replication lag
//	write.go, append.go, pipeline.go  writes: to tables, to streams, and several in one message
//	outgoing.go, returning.go         the text sent to validators; their RETURNING rows
//	txn.go, txn_run.go                the open transaction: local runs, replay, conflict detection
//	txn_control.go, txn_implicit.go,  BEGIN, COMMIT and ROLLBACK; implicit transactions;
//	  txn_session.go                  the session's side of a transaction
//	txn_*.go (the others)             the buffer, savepoints, FOR UPDATE, temporary relations, memory
//	xactid.go                         pg_current_xact_id and pg_xact_status
//	rowlock.go, skip_locked.go        the lock table and deadlock detection; SKIP LOCKED in writes
//	txn_commute.go, rowlock_pass.go   early lock release for statements that commute
//	sequence*.go                      the sequence cache, volatile values and setval
//	copy*.go, bulk*.go                COPY FROM; writes that take several blocks
//	functions*.go, resources.go       functions with side effects, such as pg_notify and pg_sleep
//	advisory_*.go, notify_*.go        advisory locks; LISTEN and NOTIFY
//	settings*.go                      SET, SHOW and set_config
//	explain*.go, erasures.go          EXPLAIN; SHOW ERASURES and checks for erased rows
//	activity.go, errors.go            pg_stat_activity and the slow statement log; client errors
//	host.go, anonymous.go             entry points for other packages and for HTTP requests
//	do.go                             DO blocks that read system catalogs or temporary tables
//	continuous.go                     INSERT ... SELECT from a stream, and statement sets
//
// # Invariants
//
// Nothing in this package is part of the replicated state. The package must never import
// package app itself or the ledger, so that a light node can serve the same endpoints with it.
package session

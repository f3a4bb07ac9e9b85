// Package write signs and submits the writes of a light node's sessions with the user's key. It
// implements session.Sender, as a full node does, so psql and drivers can write to either in the
// same way.
//
// # Submitting
//
// A write is assigned its lane positions and nonce, signed, recorded in a local journal, and then
// sent to one node after another. No node's response is trusted. A write succeeds only when the
// network's record of it is proven under the app hash, and fails when its rejection is.
//
// A transaction that a client has signed itself also counts as rejected if two nodes, or the only
// configured one, give the same reason. BLOCK_WORK, STAMP and NONCE_USED make clients sign again or
// report success, so they are passed on only if the verified state confirms them.
//
// Each lane has one transaction in flight at a time, and writes that arrive meanwhile are batched
// into the next. The journal is synced before a transaction is sent. After a crash, a batch
// therefore cannot be confused with another that has identical rows, and pg_xact_status can still
// report the transaction's status.
//
// # Statement results
//
// Results are computed before submission, by running the validators' own execution code over the
// verified state and fetching each row that it reads with a proof. The transaction carries a digest
// of these results, so validators either reproduce them or reject it (optimistic concurrency).
//
// Nothing in this package is replicated state.
package write

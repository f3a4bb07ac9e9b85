// Package writepath contains the parts of the write path that a node (node/submit) and a light node
// (light/write) have in common. Both implement session.Sender; they differ in the key that signs,
// in how many transactions they keep in flight, and in how they learn the outcome.
//
//	session ──> Request ──> Batcher (one per lane) ──> sender: signs and submits
//	               ^                                      │
//	               '────────── Finish or Retry ───────────'
//
// A [Request] is one write of a session. It synchronises cancellation with signing, so that a write
// reported as cancelled is never applied later. A [Batcher] implements group commit: inserts that
// arrive for a lane while the sender is busy are combined into one batch. An [IDGenerator] issues
// transaction IDs. A [LocalTxn] runs the statements of a transaction on a snapshot before they are
// sent, which is the first phase of optimistic concurrency control.
//
// The package holds no keys and performs no input or output. It must not import consensus, which a
// light node does not run.
package writepath

// Package tx has the transaction: envelope, header, signature, limits, and the table of every
// reason for which one is refused.
//
//	raw bytes --Decode--> *Tx (framed, canonical, within limits, payloads match their hashes)
//	*Tx --Verify--> signed by Header.Signer for this chain
//	raw bytes --Verifier.Open--> both, remembered by the hash of the whole bytes
//	header + payloads --Sign--> raw bytes
//	rows --Spec.Pack--> a frame, where it pays --Batch.Unpack--> rows, when their block is executed
//
// Decode and Verify depend on their arguments alone, so every replica judges alike. What needs
// agreed state (rights, sequence numbers, nonces, relation ids) is judged by app/auth, app/lane
// and app/execute.
//
// It must never marshal a decoded header for hashing, accept two encodings of one header, hold a
// second signature verifier, let a library judge a frame (see app/zstd), or allocate more than in
// proportion to its input and to what that declares, within the limits, to unpack to.
//
// Formats: docs/spec/envelope.md, header.md and frames.md, vectors in docs/spec/vectors.
package tx

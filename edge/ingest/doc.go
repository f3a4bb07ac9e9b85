// Package ingest writes the records of a source to a relation exactly once.
//
//	Reader --> records --> Decoder --> rows --> client.Writer --> network
//	   ^                      '--> Config.DeadLetter                 |
//	   '---------------- resume from weir_positions <----------------'
//
// The source position is stored in the network, in the same transaction as the rows that it covers.
// No local state is needed to resume, and a crash at any point neither loses nor duplicates a
// record.
//
// Each producer's lane must have a single writer. If another process writes to it, such as a cloned
// gateway, Run fails with ErrProducerInUse. If both continued, they would keep displacing each
// other.
package ingest

// Package recovery founds a successor network after a third or more of the voting power is lost.
//
//	backup ─► checkpoint ─► its later blocks ─► recovery block ─► genesis file and ledger
//
// Each surviving organisation does this on its own. The result depends only on the old chain's last
// header and on the organisations' files, so equal fingerprints mean equal states. See
// docs/spec/recovery.md.
//
// It must never delete a node's blocks, or let a validator sign for one chain with a fresh signing
// state twice.
package recovery

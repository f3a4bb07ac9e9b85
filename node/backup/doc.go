// Package backup keeps snapshots of a node in a folder, and makes a node's data from them.
//
//	DIR/genesis.json            of the network
//	DIR/parts/ab/NAME           parts by what is in them, shared by all snapshots
//	DIR/HEIGHT.consensus        what CometBFT has to know to go on from that height
//	DIR/HEIGHT.validators       the changes of the validator set, which are parts too
//	DIR/HEIGHT.manifest         written last: a snapshot is whole if it is there
//	DIR/blocks/HEIGHT.blocks    in an archive: signed blocks from that height on
//	DIR/archive.json            in an archive: its states, files of blocks and erasures
//	DIR/last-erasure.json       the tombstone: the latest ERASE, if one is known
//
// A backup writes only the parts that the folder has not. A restore verifies every part, and
// builds new data beside the old: what it has built becomes the node's data by renaming. An audit
// executes the blocks between two snapshots of an archive again.
//
// A repository holds the same files encrypted, in a bucket or a directory. Fetch turns one of its
// backups into a folder again.
//
//	repository.json             format and age recipient; the only object in plain text
//	chunks/HMAC                 a part, or a piece of another file, shared by all backups
//	backups/BLOCK-HEIGHT-TIME   the record of a backup's files and their chunks, written last
//	last-erasure.json           the tombstone, written first
//	locks/ID                    the lease of a writer
//
// What it must never do: open the stores of a node that runs; take a part for what its name says
// before it has been verified; touch a validator's signing state; restore a backup that predates a
// known ERASE unless it is told to; delete a backup before a newer one is complete.
package backup

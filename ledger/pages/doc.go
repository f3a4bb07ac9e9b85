// Package pages has the canonical encodings of what a checkpoint stores: tree pages with their
// ids, and operator state (docs/spec/pages.md).
//
// A root hash does not commit to the cuts between pages, but the cuts decide how later batches
// split pages. So a page's id is the hash of its Merkle root, of the keys by which its children are
// found, and of their cuts: the id of a root page commits to every entry and every cut below it.
// The keys follow from the leaves, and are in the id all the same: with a flipped bit in one, a
// search would go to another child and miss an entry that is there.
//
//	tree page ── SetIDs ──> id, AppendStored ──> bytes     Open verifies and decodes
//	State     ── Apply(net changes) ──> State     puts the pages that changed, orphans the old
//
// What it must never do: accept a second encoding of a page; trust stored bytes before their
// hash was checked; touch a disk.
//
// A State is one operator's state in packed pages: packed.go has their encoding,
// packedstate.go opens and scans, packedread.go reads leaves side by side, packedrun.go cuts
// leaves, packedapply.go rewrites the tree.
//
// Invariants: encode(decode(b)) == b; the id of a page is computed once; a State cuts the same
// pages whether it was opened again or not.
package pages

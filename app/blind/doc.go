// Package blind defines blinded trees, whose range proofs reveal nothing of neighbouring rows. See
// docs/spec/blinding.md.
//
// A blinded tree is a second copy of a relation's rows. Rows with the same leading key column form
// a group. Each key begins with the tag of its group, a keyed hash that only members can compute,
// so the hashes and the order of other groups say nothing about their content. Two fences enclose
// the group of each possible reader, even if it is empty. The boundaries of a reader's proof are
// therefore its own fences or rows, and they show the verifier that the tag belongs to its key.
//
// The package must never return a proof with a boundary in another group. It does not check
// privileges.
package blind

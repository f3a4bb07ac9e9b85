// Package deep follows a row of a view through links into the networks that its inputs came from.
//
// A deep proof is a proof of a lineage, the proven state of the network's links, and a deep proof
// of the imported rows from each source that the prover may read. The links supply the trust roots
// of the sources, so a verifier needs only that of the first network. docs/spec/links.md has the
// format.
//
// A source that the file leaves out must always be named in the verdict.
package deep

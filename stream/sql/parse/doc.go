// Package parse turns SQL text into syntax trees.
//
// The grammar is PostgreSQL's, by the parser of multigres. The streaming clauses that it does not
// know are found on the parser's own tokens, taken out and overwritten with spaces of equal
// length, so that every position in what remains is still a position in the text:
//
//	text ─ limits ─ tokens ─ split at ; ─ depth ─ cut streaming clauses ─ grammar ─ locate ─ Raw
//
// Before the text is split, the syntax of Flink and RisingWave that has an equivalent in Weir is
// translated to it (flink.go). Errors still point into the text as written. QUALIFY and TRY_CAST
// are spliced into forms that the grammar knows (splice.go).
//
// The grammar's trees carry no positions; the last stage walks them in source order beside the
// tokens and gives every node the byte offset of its first own token.
//
// Raw.Tree has the grammar's types. The binder reads it, and so does other code that inspects a
// statement without binding it, such as sessions. Nothing here knows a catalog.
//
// protocol.Rules selects the syntax. Stored checks and the bodies of scalar functions keep that of
// version 2 (PlainQuery and FunctionBody).
//
// Invariants: limits hold before the grammar sees a byte; equal token sequences give equal trees
// and equal canonical text; no input panics.
package parse

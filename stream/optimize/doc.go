// Package optimize is the cost-based optimizer of ad hoc queries.
//
// Statistics are local to a node, so the package must never be used for views, writes or proofs, or
// for anything else that validators compute.
package optimize

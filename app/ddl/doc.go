// Package ddl runs the statements that define: relations, functions, indexes, schemas, rights,
// and what views do.
//
//	bound statement, staged.State ─> judged, in the staged catalog ─> steps ─> Block, once accepted
//
// Statements see the definitions before them in their body. Steps run in their order too; views
// that they begin are filled after the rows of the body, so that they read them once.
//
// Invariants: a refused statement changes nothing but staged state; steps cannot fail, and those of
// a session's transaction block never run.
package ddl

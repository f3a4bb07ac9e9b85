// Package routine executes stored routines and triggers in a write set.
//
//	statement ─> call or trigger ─> stream/routine.Run ─> host ─> bound fragment ─> dml, ddl
//	                  ▲                                                               │
//	                  └───────────────────────────────────────────────────────────────┘
//
// [Attach] gives a write set the executor for one statement of a transaction. Blocks and sessions
// use the same code, so a client in an explicit transaction sees what validators will compute.
//
// As in PostgreSQL, the statements of a body are bound when they are first reached. Their plans
// have placeholders for the variables, and are cached until the catalog changes; see cache.go. One
// that needs no circuit runs as a template.Program, and any other as a copy with the values. What a
// nested statement leaves to be applied is a writeset.Effect, whose value is a *dml.Change or a
// [*Definition].
//
// A routine that a policy calls can only read; see policy.go.
//
// The statements of EXECUTE are bound each time, with the values of their parameters.
//
// Of what a session has, routines get custom settings (settings.go), notifications and locks
// (builtin.go), and enough of the system catalogs to test whether an object exists (catalogs.go).
//
// A routine must never see temporary relations, which validators lack. A SECURITY DEFINER routine
// or a trigger must never resolve a name through its caller's search path. Charges must never
// depend on what a node has cached.
package routine

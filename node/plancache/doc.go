// Package plancache implements a session's plan cache, which avoids parsing and binding queries
// that are repeated with different values.
//
//	text ─► key, without the literals ─► cached? ─► the cached plan, with the new values
//	                                        └ no ─► parse and bind ─► cache it if possible
//
// The cache has two levels. A query template, keyed by the text with its literals removed, saves
// parsing. Templates are evicted in LRU order. Each template holds a few bound plans, which save
// binding. The syntax trees of BEGIN, COMMIT and ROLLBACK are kept too.
//
// The plan cache accepts queries over one relation whose WHERE clause is a conjunction that
// compares columns with literals or parameters. For such a query, the structure of the plan does
// not depend on the values. The binder reads only the statement, the catalog and its options, so a
// plan is reused only with the same catalog and equal options. The options include the role, the
// search path, the protocol version's rules and the parameter types. Privileges are not part of a
// plan, and are checked at every execution.
//
// Short writes and calls have the generic plans of package stream/sql/template instead.
//
// The package must never return a different statement or a different error than sql.Bind would.
package plancache

// Package plancache spares a session parsing and binding the queries that it repeats with other
// values.
//
//	text ─► its shape, without the literals ─► known? ─► its plan, with these values in the filter
//	                                             └ no ─► parse, bind ─► kept if only values vary
//
// Kept are queries over one relation whose WHERE compares columns with literals or parameters,
// under AND. What the binder makes of these does not depend on the values. It reads nothing but a
// statement, a catalog and options, so a plan is used again only with the same catalog and equal
// options: role, search path, rules and types of parameters are among them. Rights are no part of a
// plan, and are asked for at each execution.
//
// What it must never do: give another statement, or another error, than sql.Bind.
package plancache

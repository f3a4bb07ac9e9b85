// Package sysunits decodes the system units of the replicated state: definitions and statuses of
// relations, roles and grants, watermarks, log segments and erasures. It also decides from them
// whether a query may read a relation.
//
// The application passes in entries from its ledger, and a light node passes in copies that it has
// verified. Both therefore reject the same queries with the same messages.
//
// The package must never fetch a unit itself, or write to one.
package sysunits

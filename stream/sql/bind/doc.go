// Package bind turns syntax trees into typed statements over a catalog.
//
//	Raw ─ names, types, overloads ─> Statement{plan.Node, catalog.Relation, ...}
//
// It picks the room for each kind of statement: write, define, or query; transactions, settings and
// EXPLAIN are bound here. Each room stands on those after it:
//
//	bind ─> alter ─> write ─> define ─> query ─> from ─> call ─> expression ─> unnest ─> scope
//
// What Weir does not do yet is refused with 0A000 and a hint, never accepted with another meaning.
//
// Invariants: binding changes nothing and reads nothing but its arguments; equal texts over equal
// catalogs give equal plans; every plan passes plan.Check; no input panics, but that
// Options.Meter does when its budget is gone.
package bind

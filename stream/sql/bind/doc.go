// Package bind is the top layer of the binder, which turns syntax trees into typed statements over
// a catalog.
//
//	Raw ─ names, types, overloads ─> Statement{plan.Node, catalog.Relation, ...}
//
// It dispatches each kind of statement to the layer that binds it, and binds transaction control,
// settings and EXPLAIN itself. The Binder of each layer embeds that of the next:
//
//	bind > govern > alter > dml > ddl > query > from > call > expression > unnest > scope
//
// A feature that Weir does not support is rejected with 0A000 and a hint. It must never be accepted
// with a different meaning.
//
// Binding reads nothing but its arguments and modifies nothing. Equal texts over equal catalogs
// produce equal plans, and every plan passes plan.Check. No input causes a panic, except that
// Options.Meter panics when its budget is exhausted.
package bind

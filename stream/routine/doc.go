// Package routine interprets the control flow of stored routines.
//
// Package stream/sql/plpgsql compiles a body to a [Program]: flat bytecode over numbered variables,
// cursors and fragments. A fragment is an SQL expression or statement, of which this package knows
// only the number. A [Host] evaluates it. There are two main hosts: package expr for routines that
// only compute a value, and package app/routine for those that execute statements.
//
// The interpreter must never do work that it has not charged to its host, or let a handler catch an
// exhausted limit.
package routine

// Package dml executes INSERT, UPDATE, DELETE and MERGE on tables, enforces UNIQUE, EXCLUDE and
// FOREIGN KEY constraints, and stages bulk loads.
//
// [Run] takes a bound statement and a write set. It finds, validates and writes the rows, and
// returns a [Change] with the row count, the RETURNING rows and the deltas. During block execution,
// the deltas of an accepted transaction are passed to the views. When a session runs a transaction
// on a snapshot, they are discarded. This package does not know which of the two it serves.
//
// Constraints are described at [Checker], bulk loads at [Load], and statements that take several
// blocks at [Job].
//
// A rejected statement may leave writes in the write set, which the caller must roll back.
package dml

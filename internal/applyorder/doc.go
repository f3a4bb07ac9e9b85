// Package applyorder orders the updates of a block for a receiver that checks its unique
// constraints after each row, as PostgreSQL does. Logical replication and the PostgreSQL sink use
// it.
//
// A changefeed has the net changes of a block in key order. They lead from one valid state to
// another, but the states in between may have duplicates. If deletes go first and inserts last,
// only updates can conflict: one that takes a value must follow the one that gives it up. Sort
// sorts these dependencies topologically, and names the updates that must be split to break cycles.
//
// The order must never depend on anything but the arguments, because it determines the positions
// of logical replication.
package applyorder

// Package ddl executes DDL statements: those that define relations, functions, indexes, schemas and
// privileges, or control views.
//
// Execution has two phases. A [Runner] validates each bound statement and applies it to the catalog
// of the transaction's write set, so that later statements see it. It also returns a list of
// [Step]s, which the caller applies in order to the [Block] once the entire transaction has been
// accepted. Views that the steps start are backfilled after the transaction's rows have been
// applied, so that they read those rows exactly once.
//
// A rejected statement must never change anything but the write set. Steps cannot fail. The steps
// of a transaction that a session executes on a snapshot are never run.
package ddl

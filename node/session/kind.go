package session

import (
	"fmt"

	"weir/stream/sql"
)

// FORMER PACKAGE kind tells what statements do, by their kind alone: whether they change the
// network, what their command tags are, and what they return.

// changes reports whether a statement changes the network's state.
func changes(stmt sql.Statement) bool {
	switch st := stmt.(type) {
	case *sql.CreateSchema:
		return !st.Exists
	case *sql.Select:
		return st.Sets
	case *sql.Insert, *sql.Update, *sql.Delete, *sql.CreateStream, *sql.CreateTable,
		*sql.CreateView, *sql.CreatePlainView, *sql.CreateEnum, *sql.Alter, *sql.RenameIndex,
		*sql.Truncate, *sql.Attach,
		*sql.CreateTableAs, *sql.AlterTable, *sql.CreateFunction, *sql.DropFunction, *sql.CreateIndex,
		*sql.DropIndex, *sql.Drop, *sql.Grant, *sql.AlterView, *sql.Erase,
		*sql.CreateRole, *sql.AlterRole, *sql.DropRole, *sql.AlterSystem, *sql.Call,
		*sql.DropSchema, *sql.GrantSchema, *sql.SetConstraints, *sql.CreateSequence,
		*sql.AlterSequence:
		return true
	}
	return false
}

// defines reports whether a statement changes more than rows.
func defines(stmt sql.Statement) bool {
	switch stmt.(type) {
	case *sql.Insert, *sql.Update, *sql.Delete, *sql.Select:
		return false
	default:
		return true
	}
}

// Tag is the command tag with its count; in a block the count is not known yet.
func Tag(stmt sql.Statement, n int64) string {
	switch stmt.(type) {
	case *sql.Insert:
		return fmt.Sprintf("INSERT 0 %d", max(n, 0))
	case *sql.Update, *sql.Delete, *sql.CreateTableAs, *sql.Select:
		return fmt.Sprintf("%s %d", stmt.Tag(), max(n, 0))
	default:
		return stmt.Tag()
	}
}

// returning is what a statement gives back, nil if nothing.
func returning(stmt sql.Statement) *sql.Returning {
	switch st := stmt.(type) {
	case *sql.Insert:
		return st.Returning
	case *sql.Update:
		return st.Returning
	case *sql.Delete:
		return st.Returning
	}
	return nil
}

// statementTemporary reports whether a statement changes temporary relations alone.
func statementTemporary(stmt sql.Statement) bool {
	all, _ := sql.Temporary(nil, stmt)
	return all
}

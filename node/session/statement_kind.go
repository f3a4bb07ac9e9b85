package session

import (
	"fmt"

	"weir/stream/sql"
)

// This file classifies bound statements by their type.

// isWrite reports whether a statement changes the replicated state.
func isWrite(stmt sql.Statement) bool {
	switch st := stmt.(type) {
	case *sql.CreateSchema:
		return !st.Exists
	case *sql.Select:
		return st.Sets
	case *sql.Insert, *sql.Update, *sql.Delete, *sql.Merge, *sql.CreateStream, *sql.CreateTable,
		*sql.CreateView, *sql.CreatePlainView, *sql.CreateEnum, *sql.Alter, *sql.RenameIndex,
		*sql.Truncate, *sql.Attach, *sql.Server, *sql.AlterLink,
		*sql.CreateTableAs, *sql.AlterTable, *sql.CreateFunction, *sql.DropFunction, *sql.CreateIndex,
		*sql.DropIndex, *sql.Drop, *sql.Grant, *sql.AlterView, *sql.Erase, *sql.Correction,
		*sql.CreateRole, *sql.AlterRole, *sql.DropRole, *sql.GrantRole, *sql.AlterSystem, *sql.Call,
		*sql.DropSchema, *sql.GrantSchema, *sql.AlterOwner, *sql.SetConstraints, *sql.CreateSequence,
		*sql.AlterSequence, *sql.UploadBlob, *sql.CreateModel, *sql.DropModel, *sql.CreateDatabase,
		*sql.AlterDatabase, *sql.DropDatabase:
		return true
	}
	return false
}

// isTxnControl reports whether a statement begins or ends a transaction.
func isTxnControl(stmt sql.Statement) bool {
	switch stmt.(type) {
	case *sql.Begin, *sql.Commit, *sql.Rollback:
		return true
	}
	return false
}

// isDDL reports whether a write changes anything other than rows.
func isDDL(stmt sql.Statement) bool {
	switch stmt.(type) {
	case *sql.Insert, *sql.Update, *sql.Delete, *sql.Merge, *sql.Select:
		return false
	default:
		return true
	}
}

// commandTag returns the command tag of a statement that affected n rows. A negative n is reported
// as 0.
func commandTag(stmt sql.Statement, n int64) string {
	if st, ok := stmt.(*sql.CreateTableAs); ok && st.Source == nil {
		return st.Tag()
	}
	if st, ok := stmt.(*sql.Select); ok && st.Command != "" {
		return st.Command
	}
	switch stmt.(type) {
	case *sql.Insert:
		return fmt.Sprintf("INSERT 0 %d", max(n, 0))
	case *sql.Update, *sql.Delete, *sql.Merge, *sql.CreateTableAs, *sql.Select, *sql.Correction:
		return fmt.Sprintf("%s %d", stmt.Tag(), max(n, 0))
	default:
		return stmt.Tag()
	}
}

// onlyTemporary reports whether a statement changes only temporary relations.
func onlyTemporary(stmt sql.Statement) bool {
	all, _ := sql.Temporary(nil, stmt)
	return all
}

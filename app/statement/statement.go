package statement

import (
	"errors"

	"weir/app/table"
	"weir/app/tx"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/engine"
	"weir/stream/sql"
	"weir/stream/value"
)

// Bind parses and binds a text that must contain exactly one statement. If o has no meter, the work
// is unlimited, as under legacy.UnmeteredPlanning.
func Bind(text string, cat *catalog.Catalog, o sql.Options) (sql.Statement, *tx.Reject) {
	if o.Meter == nil {
		o.Meter = cost.Off
	}
	raws, err := sql.ParseAs(text, o)
	if err != nil {
		return nil, Refused(err)
	}
	if len(raws) != 1 {
		return nil, tx.RejectSQL("42601", "a transaction's statement must be exactly one statement")
	}
	stmt, err := sql.Bind(raws[0], cat, o)
	if err != nil {
		return nil, Refused(err)
	}
	if stmt.Common().Unbound {
		return nil, tx.RejectSQL("08P01", "a transaction's statement may not have parameters")
	}
	return stmt, nil
}

// stateInternal is the SQLSTATE of internal errors, which have their own rejection code.
const stateInternal = "XX000"

// Refused converts an error of the SQL front end into a rejection.
func Refused(err error) *tx.Reject {
	if e, ok := errors.AsType[*sql.Error](err); ok {
		if e.SQLState == stateInternal {
			return tx.Rejectf(tx.CodeInternal, "%s", e.Message)
		}
		rej := tx.RejectSQL(e.SQLState, e.Message)
		rej.Detail, rej.Hint, rej.Context = e.Detail, e.Hint, e.Context
		return rej
	}
	if e, ok := errors.AsType[*catalog.Error](err); ok {
		rej := tx.RejectSQL(e.SQLState, e.Message)
		rej.Hint = e.Hint
		return rej
	}
	return tx.Rejectf(tx.CodeInternal, "internal error in the statement")
}

// QueryRefused converts the error of an ad hoc query into a rejection.
func QueryRefused(err error) *tx.Reject {
	if e, ok := errors.AsType[*value.Error](err); ok {
		if e.SQLState == stateInternal && !e.GetFields().Raised {
			return tx.Rejectf(tx.CodeInternal, "%s", e.Msg)
		}
		return tx.RejectError(e)
	}
	if why, ok := engine.IsUnsupported(err); ok {
		return tx.RejectSQL("0A000", why)
	}
	if errors.Is(err, engine.ErrTooManyRows) {
		return table.TooManyRows()
	}
	if errors.Is(err, engine.ErrTooManyRounds) {
		return tx.RejectSQL("54001", err.Error())
	}
	return tx.Rejectf(tx.CodeInternal, "internal error in the statement")
}

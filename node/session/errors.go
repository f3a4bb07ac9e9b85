package session

import (
	"context"
	"errors"
	"strings"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/engine"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// ClientError converts a rejection by validators, a binder error, a value error or a cancellation
// to the *pgwire.Error that the client sees. It must return internal errors unchanged, so that
// package pgwire logs them and does not reveal their details.
func ClientError(err error) error {
	if err == nil {
		return nil
	}
	if e, ok := errors.AsType[*sql.Error](err); ok {
		return &pgwire.Error{
			SQLState: e.SQLState, Message: e.Message, Detail: e.Detail, Hint: e.Hint,
			Position: e.Position, Where: e.Context,
		}
	}
	if e, ok := errors.AsType[*value.Error](err); ok {
		err = tx.RejectError(namingMissingObject(e))
	}
	if e := tx.AsReject(err); e != nil {
		return &pgwire.Error{
			SQLState: e.SQLState, Message: e.Message, Detail: e.Detail, Hint: e.Hint,
			Schema: e.Schema, Table: e.Table, Column: e.Column, DataType: e.DataType,
			Constraint: e.Constraint, Where: e.Context,
		}
	}
	if errors.Is(err, context.Canceled) {
		return &pgwire.Error{SQLState: "57014", Message: "canceling statement due to user request"}
	}
	return err
}

// withExample adds the tx.Example of a rejection as its detail, if the client may read it.
func withExample(err error, mayRead func(plan.Node) error) error {
	rej := tx.AsReject(err)
	if rej != nil && rej.Example != nil && mayRead(&plan.Scan{Relation: rej.Example.Relation}) == nil {
		rej.Detail = rej.Example.Detail
	}
	return err
}

// evaluationError converts an error of the query engine to the error that the client sees.
func evaluationError(err error) error {
	if errors.Is(err, engine.ErrTooManyRows) {
		return &pgwire.Error{
			SQLState: "54000", Message: engine.ErrTooManyRows.Error(),
			Hint: "This part of the query cannot spill to disk, and is limited to 5,000,000 rows. " +
				"Narrow the query, or use a materialized view.",
		}
	}
	if errors.Is(err, engine.ErrTooManyRounds) {
		return &pgwire.Error{SQLState: "54001", Message: err.Error()}
	}
	if why, ok := engine.IsUnsupported(err); ok {
		return &pgwire.Error{SQLState: "0A000", Message: why}
	}
	return err
}

// Notices converts notices of the application to messages of the PostgreSQL protocol.
func Notices(list []tx.Notice) (out []*pgwire.Error) {
	for _, n := range list {
		out = append(out, &pgwire.Error{
			Severity: n.Severity(), SQLState: n.SQLState, Message: n.Message, Hint: n.Hint,
			Detail: n.Detail,
		})
	}
	return out
}

// namingMissingObject rewords the error of an expression that names an unknown object. The engine
// has no message for these SQLSTATEs, and cannot get one without changing what routines catch.
func namingMissingObject(e *value.Error) *value.Error {
	object := map[string]string{
		"3F000": "schema", "42703": "column", "42704": "object", "42883": "function",
		"42P01": "relation",
	}[e.SQLState]
	where, generic := strings.CutPrefix(e.Msg, value.StateMessage(e.SQLState))
	if object == "" || !generic {
		return e
	}
	return value.Errorf(e.SQLState, "%s does not exist%s", object, where)
}

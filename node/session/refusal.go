package session

import (
	"context"
	"errors"

	"weir/app/tx"
	"weir/node/pgwire"
	"weir/stream/engine"
	"weir/stream/sql"
	"weir/stream/value"
)

// FORMER PACKAGE refusal says what clients of the PostgreSQL wire see of errors.
//
//	a refusal of validators, of the binder or of a value, an end ─> *pgwire.Error
//
// It must never change an error of the node itself: package pgwire logs it and tells no details.

// refusalOf turns a refusal into what a client sees; other errors stay as they are.
func refusalOf(err error) error {
	if e, ok := errors.AsType[*sql.Error](err); ok {
		return &pgwire.Error{
			SQLState: e.SQLState, Message: e.Message, Detail: e.Detail, Hint: e.Hint,
			Position: e.Position,
		}
	}
	if e, ok := errors.AsType[*value.Error](err); ok {
		return &pgwire.Error{SQLState: e.SQLState, Message: e.Msg}
	}
	if e := tx.AsReject(err); e != nil {
		return &pgwire.Error{
			SQLState: e.SQLState, Message: e.Message, Detail: e.Detail, Hint: e.Hint,
			Schema: e.Schema, Table: e.Table, Column: e.Column, DataType: e.DataType,
			Constraint: e.Constraint,
		}
	}
	if errors.Is(err, context.Canceled) {
		return &pgwire.Error{SQLState: "57014", Message: "canceling statement due to user request"}
	}
	return err
}

// ofQuery turns a failure of an evaluation into what a client sees.
func ofQuery(err error) error {
	if errors.Is(err, engine.ErrTooManyRows) {
		return &pgwire.Error{SQLState: "54000", Message: engine.ErrTooManyRows.Error()}
	}
	if errors.Is(err, engine.ErrTooManyRounds) {
		return &pgwire.Error{SQLState: "54001", Message: engine.ErrTooManyRounds.Error()}
	}
	if why, ok := engine.IsUnsupported(err); ok {
		return &pgwire.Error{SQLState: "0A000", Message: why}
	}
	return err
}

package httpquery

import (
	"weir/app/tx"
	"weir/client/api"
)

// ReadCall decodes a signed call, without checking its signature.
func ReadCall(raw []byte, lim tx.Limits) (*tx.Tx, error) {
	t, err := tx.Decode(raw, lim)
	if err == nil && !t.IsCall() {
		rej := tx.Rejectf(tx.CodeMalformed, "the transaction is not a call")
		rej.Hint = "Send it to /v1/tx."
		return nil, rej
	}
	return t, err
}

// Notice converts a notice for the HTTP API.
func Notice(n tx.Notice) api.Notice {
	return api.Notice{
		Severity: n.Level, SQLState: n.SQLState, Message: n.Message, Detail: n.Detail, Hint: n.Hint,
	}
}

// routineError is an error of a query whose routines have begun to run. A session would fare no
// better, whatever the SQLSTATE.
type routineError struct{ error }

func (e routineError) Unwrap() error { return e.error }

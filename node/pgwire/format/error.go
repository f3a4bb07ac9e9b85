package format

import "fmt"

// The SQLSTATEs for invalid input.
const (
	stateProtocol     = "08P01" // protocol_violation
	stateUnsupported  = "0A000" // feature_not_supported
	stateBadParameter = "22023" // invalid_parameter_value
	stateBadBinary    = "22P03" // invalid_binary_representation
	stateBadCopy      = "22P04" // bad_copy_file_format
)

// Error is the content of an ErrorResponse or, with a severity of NOTICE or WARNING, of a
// NoticeResponse. Position is a 1-based character offset in the query string, or 0 for none. An
// empty Severity means ERROR.
type Error struct {
	Severity, SQLState, Message, Detail, Hint string
	Position                                  int
	// shown as CONTEXT by psql, such as the line of a COPY
	Where string

	// The names of the objects involved. Clients use them to identify a violated constraint.
	Schema, Table, Column, DataType, Constraint string
}

func (e *Error) Error() string { return e.Message + " (SQLSTATE " + e.SQLState + ")" }

// Errorf returns an Error with the given SQLSTATE and a formatted message.
func Errorf(state, text string, args ...any) *Error {
	return &Error{SQLState: state, Message: fmt.Sprintf(text, args...)}
}

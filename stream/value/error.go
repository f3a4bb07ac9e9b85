package value

import "weir/internal/txt"

// Error is a scalar error: what PostgreSQL would raise for one value. In a view it is data (the
// row moves to the error relation), in a statement it rejects. Msg enters hashed bytes only if
// a routine catches the error and stores it.
type Error struct {
	SQLState, Msg string
	Fields        *ErrorFields // nil unless it has a hint, or has passed through a routine or domain
}

// ErrorFields are the optional fields of PostgreSQL's errors.
type ErrorFields struct {
	Detail, Hint string
	// Context has a line for each routine that the error has left, innermost first.
	Context                                     string
	Schema, Table, Column, DataType, Constraint string
	// Raised is set if RAISE chose the SQLSTATE, which then says nothing about limits or the node.
	Raised bool
}

// GetFields returns a copy of the optional fields.
func (e *Error) GetFields() (f ErrorFields) {
	if e.Fields != nil {
		f = *e.Fields
	}
	return f
}

// WithHint returns a copy of e with a hint. A query reports such an error in its own words, and not
// by StateMessage.
func (e *Error) WithHint(hint string) *Error {
	fields := e.GetFields()
	fields.Hint = hint
	return &Error{SQLState: e.SQLState, Msg: e.Msg, Fields: &fields}
}

// Error implements error.
func (e *Error) Error() string { return e.Msg + " (SQLSTATE " + e.SQLState + ")" }

// Errorf makes an Error.
func Errorf(sqlState, format string, args ...any) *Error {
	return &Error{SQLState: sqlState, Msg: txt.Sprintf(format, args...)}
}

// SQLSTATEs that values, expressions and encodings raise.
const (
	StateTooLong          = "22001" // string_data_right_truncation
	StateOutOfRange       = "22003" // numeric_value_out_of_range
	StateBadDatetime      = "22007" // invalid_datetime_format
	StateDatetimeOverflow = "22008" // datetime_field_overflow
	StateSubstring        = "22011" // substring_error
	StateDivisionByZero   = "22012" // division_by_zero
	StateBadIntervalSize  = "22015" // interval_field_overflow
	StateBadParameter     = "22023" // invalid_parameter_value
	StateBadEscape        = "22025" // invalid_escape_sequence
	StateBadUTF8          = "22021" // character_not_in_repertoire
	StateBadText          = "22P02" // invalid_text_representation
	StateBadBinary        = "22P03" // invalid_binary_representation
	StateUnsupported      = "0A000" // feature_not_supported
	StateUndefined        = "42883" // undefined_function
	StateAmbiguous        = "42725" // ambiguous_function
	StateCannotCoerce     = "42846" // cannot_coerce
	StateMismatch         = "42804" // datatype_mismatch
	StateTooLarge         = "54000" // program_limit_exceeded
	StateTooDeep          = "54001" // statement_too_complex
)

// Errors whose text PostgreSQL fixes. They are values, so that a kernel can raise one for many
// rows without allocating.
var (
	ErrDivisionByZero  = &Error{SQLState: StateDivisionByZero, Msg: "division by zero"}
	ErrInt2Range       = &Error{SQLState: StateOutOfRange, Msg: "smallint out of range"}
	ErrInt4Range       = &Error{SQLState: StateOutOfRange, Msg: "integer out of range"}
	ErrInt8Range       = &Error{SQLState: StateOutOfRange, Msg: "bigint out of range"}
	ErrNumericRange    = &Error{SQLState: StateOutOfRange, Msg: "value overflows numeric format"}
	ErrFloatOverflow   = &Error{SQLState: StateOutOfRange, Msg: "value out of range: overflow"}
	ErrFloatUnderflow  = &Error{SQLState: StateOutOfRange, Msg: "value out of range: underflow"}
	ErrDateRange       = &Error{SQLState: StateDatetimeOverflow, Msg: "date out of range"}
	ErrTimestampRange  = &Error{SQLState: StateDatetimeOverflow, Msg: "timestamp out of range"}
	ErrIntervalRange   = &Error{SQLState: StateDatetimeOverflow, Msg: "interval out of range"}
	ErrTimeRange       = &Error{SQLState: StateDatetimeOverflow, Msg: "time out of range"}
	ErrTextInvalidUTF8 = &Error{
		SQLState: StateBadUTF8, Msg: "invalid byte sequence for encoding \"UTF8\"",
	}
	ErrTextNUL = &Error{
		SQLState: StateBadUTF8, Msg: "invalid byte sequence for encoding \"UTF8\": 0x00",
	}
	ErrRequestedTooLong = &Error{SQLState: StateTooLarge, Msg: "requested length too large"}
)

// IntRangeError returns the out-of-range error of an integer kind.
func IntRangeError(k Kind) *Error {
	switch k {
	case Int2:
		return ErrInt2Range
	case Int4:
		return ErrInt4Range
	default:
		return ErrInt8Range
	}
}

// stateMessages are in PostgreSQL's words, or say what it says of several causes at once.
var stateMessages = map[string]string{
	"0A000": "a value or a pattern is not supported",
	"21000": "more than one row returned by a subquery used as an expression",
	"22000": "data exception",
	"22001": "value too long",
	"22003": "numeric value out of range",
	"22004": "null value not allowed",
	"22007": "invalid format of a date or time",
	"22008": "date or time out of range",
	"2200F": "zero-length character string",
	"22009": "invalid time zone displacement",
	"22011": "negative substring length not allowed",
	"22012": "division by zero",
	"22013": "invalid preceding or following size in window function",
	"22014": "argument of ntile must be greater than zero",
	"22016": "argument of nth_value must be greater than zero",
	"2200C": "invalid use of escape character",
	"22015": "interval field overflow",
	"22019": "invalid escape string",
	"2201B": "invalid regular expression",
	"2201E": "cannot take logarithm of zero or a negative number",
	"2201F": "cannot take root of a negative number, or a power of zero or a negative number",
	"2201G": "invalid argument of width_bucket",
	"22021": "invalid byte sequence for encoding \"UTF8\"",
	"22023": "invalid value of an argument",
	"22025": "invalid escape sequence",
	"2202E": "wrong number of array subscripts",
	"22030": "duplicate JSON object key value",
	"22032": "invalid JSON text",
	"22033": "jsonpath array subscript is out of bounds",
	"22034": "JSON path expression should return one item",
	"22036": "non-numeric SQL/JSON item",
	"22038": "singleton SQL/JSON item required",
	"22039": "SQL/JSON array not found",
	"2203A": "SQL/JSON member not found",
	"2203B": "SQL/JSON number not found",
	"2203C": "SQL/JSON object not found",
	"22P02": "invalid input syntax",
	"22P05": "character has no equivalent in the encoding",
	"23502": "a domain does not allow null values",
	"23514": "a value violates a check constraint of its domain",
	"54000": "a value is too large, or a function call takes too much work",
	"54001": "a value is nested too deeply",
	"72000": "the history of the table does not cover the time",
}

// StateNotCovered is PostgreSQL's snapshot_too_old: a history cannot tell what a table held then.
const StateNotCovered = "72000"

// StateMessage is a sentence for an SQLSTATE of a scalar error, which is all that is left of the
// error once its row has been taken out.
func StateMessage(state string) string {
	if m, ok := stateMessages[state]; ok {
		return m
	}
	return "a scalar expression failed"
}

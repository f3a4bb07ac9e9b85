package value

import "strings"

// Limits on the number of elements of an array; exceeding them is SQLSTATE 54000.
const (
	// MaxArrayLen applies inside the blocks of protocol versions 1 and 2.
	MaxArrayLen = 32768
	// MaxStoredArrayLen applies inside the blocks of later versions, and to literals and parameters.
	MaxStoredArrayLen = 1 << 18
	// MaxQueryArrayLen applies to all arrays, as in PostgreSQL.
	MaxQueryArrayLen = 1<<27 - 1
)

// ErrArrayTooLong is the error for an array of more than MaxArrayLen elements.
var ErrArrayTooLong = ArrayTooLong(MaxArrayLen)

// ArrayTooLong returns the error for an array of more than limit elements.
func ArrayTooLong(limit int) *Error {
	return Errorf(StateTooLarge, "an array may not have more than %d elements", limit)
}

// CheckArrayInput returns an error if t is an array type and text has more than limit elements
// before its first syntax error. It leaves all other errors to the parser.
func CheckArrayInput(text string, t Type, limit int) *Error {
	if t.Kind != Array || len(text) <= limit || strings.Count(text, ",") < limit {
		return nil
	}
	p := shapeParser{arrayParser: arrayParser{text: text}, limit: limit}
	if _, err := p.bounds(); err != nil {
		return nil
	}
	if p.space(); p.peek() == '{' && p.level(0) != nil && p.full {
		return ArrayTooLong(limit)
	}
	return nil
}

// HasLongArray reports whether the column has an array of more than limit elements.
func (v *Vec) HasLongArray(limit int) bool {
	if v.Type.Kind != Array {
		return false
	}
	for i := range v.Len() {
		// A NULL element takes one bit.
		if len(v.Text(i)) > limit/8 && ArrayLen(v.Datum(i)) > limit {
			return true
		}
	}
	return false
}

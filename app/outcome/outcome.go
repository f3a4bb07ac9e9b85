package outcome

import (
	"encoding/binary"
	"errors"
)

// Marker begins the only statement of a transaction that asks for its outcome to be recorded.
const Marker = "/* weir:outcome */ "

// MaxBytes limits an encoded outcome.
const MaxBytes = 256 << 10

// Success is the SQLSTATE of a transaction that was applied.
const Success = "00000"

// Outcome is the final result of a transaction.
type Outcome struct {
	Tx       [32]byte // SHA-256 of the transaction
	SQLState string
	Columns  []Column
	Rows     [][]*string // in PostgreSQL's text format; nil is NULL
}

// Column is a column of the returned rows.
type Column struct{ Name, Type string }

// Encode returns the canonical encoding. Rows without columns are omitted.
func (o *Outcome) Encode() []byte {
	b := append(append([]byte(nil), o.Tx[:]...), o.SQLState...)
	b = binary.BigEndian.AppendUint16(b, uint16(len(o.Columns)))
	for i := range o.Columns {
		b = AppendText(AppendText(b, &o.Columns[i].Name), &o.Columns[i].Type)
	}
	for _, row := range o.Rows {
		for _, text := range row {
			b = AppendText(b, text)
		}
	}
	return b
}

// null is the length that stands for NULL.
const null = 1<<32 - 1

// TextOverhead is what a value takes in the encoding beside its text.
const TextOverhead = 4

// AppendText appends a text with its length. nil is NULL.
func AppendText(b []byte, text *string) []byte {
	if text == nil {
		return binary.BigEndian.AppendUint32(b, null)
	}
	return append(binary.BigEndian.AppendUint32(b, uint32(len(*text))), *text...)
}

// ErrMalformed reports bytes that Encode cannot have returned.
var ErrMalformed = errors.New("the outcome is malformed")

// Decode is the inverse of Encode.
func Decode(b []byte) (*Outcome, error) {
	const stateAt, countAt, textsAt = 32, 37, 39
	if len(b) < textsAt || len(b) > MaxBytes {
		return nil, ErrMalformed
	}
	o := &Outcome{Tx: [32]byte(b), SQLState: string(b[stateAt:countAt])}
	n := int(binary.BigEndian.Uint16(b[countAt:]))
	texts, ok := decodeTexts(b[textsAt:])
	if !ok || len(texts) < 2*n || len(texts) > 0 && (n == 0 || len(texts)%n != 0) {
		return nil, ErrMalformed
	}
	for range n {
		if texts[0] == nil || texts[1] == nil {
			return nil, ErrMalformed
		}
		o.Columns, texts = append(o.Columns, Column{*texts[0], *texts[1]}), texts[2:]
	}
	for ; len(texts) > 0; texts = texts[n:] {
		o.Rows = append(o.Rows, texts[:n:n])
	}
	return o, nil
}

func decodeTexts(b []byte) (texts []*string, ok bool) {
	for len(b) > 0 {
		var text *string
		if text, b, ok = CutText(b); !ok {
			return nil, false
		}
		texts = append(texts, text)
	}
	return texts, true
}

// CutText is the inverse of AppendText, and also returns the bytes that follow.
func CutText(b []byte) (text *string, rest []byte, ok bool) {
	if len(b) < TextOverhead {
		return nil, nil, false
	}
	switch size, rest := binary.BigEndian.Uint32(b), b[TextOverhead:]; {
	case size == null:
		return nil, rest, true
	case uint64(size) > uint64(len(rest)):
		return nil, nil, false
	default:
		return new(string(rest[:size])), rest[size:], true
	}
}

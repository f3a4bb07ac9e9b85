package sealed

import (
	"bytes"
	"errors"

	"weir/stream/row"
	"weir/stream/value"
)

// padTo is the size to a multiple of which plaintexts are padded, so that their length reveals
// little about the value.
const padTo = 16

// padding is the non-zero first byte of the padding, which marks the end of the value.
const padding = 0x80

var errPlain = errors.New("the decrypted data is not a valid value")

// appendPlain appends the plaintext for value i: its type, the value (possibly NULL) encoded as a
// one-column row, and padding.
func appendPlain(dst []byte, col []*value.Vec, i int) []byte {
	base, t := len(dst), col[0].Type
	dst = t.AppendHead(dst)
	if t.Kind == value.Array {
		dst = append(dst, byte(t.Elem))
	}
	dst = append(row.AppendRow(dst, col, i), padding)
	for (len(dst)-base)%padTo != 0 {
		dst = append(dst, 0)
	}
	return dst
}

// readPlain returns the type and the encoded row of a plaintext. It accepts only the framing that
// appendPlain produces; the row decoder validates the row itself.
func readPlain(b []byte) (t value.Type, row []byte, err error) {
	end := bytes.TrimRight(b, "\x00")
	if len(b)%padTo != 0 || len(b)-len(end) >= padTo || len(end) < 5 || end[len(end)-1] != padding {
		return t, nil, errPlain
	}
	at := 0
	next := func() byte { at++; return b[at-1] } // b has at least padTo bytes
	if t = value.ReadTypeHead(next); t.Kind == value.Array {
		t.Elem = value.Kind(next())
	}
	if at >= len(end) || t.Kind == value.Record || t.Validate() != nil {
		return t, nil, errPlain
	}
	return t, end[at : len(end)-1], nil
}

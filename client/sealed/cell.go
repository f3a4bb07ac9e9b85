package sealed

import (
	"crypto/rand"
	"errors"
	"fmt"

	"golang.org/x/crypto/chacha20poly1305"

	"weir/stream/row"
	"weir/stream/value"
)

// A cell consists of a format byte, the ID of its key, a nonce, and the ciphertext with its
// authentication tag.
const (
	format = 0xe2
	// legacyFormat is that of releases up to 0.3.0, in which a column has several possible numbers.
	legacyFormat = 0xe1

	nonceSize = chacha20poly1305.NonceSizeX
	headSize  = 1 + len(KeyID{}) + nonceSize
	// Overhead is the size of a cell in bytes, excluding the padded value.
	Overhead = headSize + chacha20poly1305.Overhead
)

// MaxCell is the maximum size of a cell in bytes, which is the maximum size of a row.
const MaxCell = row.MaxRowBytes

var (
	errNoCell  = errors.New("it is not a sealed value")
	errAltered = errors.New("it was altered, or sealed for another column")
)

// SealColumn seals every value of a column. It seals NULLs too, to hide which values are missing.
// It fails if a value is too long.
func (k *Key) SealColumn(loc Location, col *value.Vec) (*value.Vec, error) {
	rows := col.Len()
	nonces := make([]byte, nonceSize*rows)
	rand.Read(nonces) // never returns an error; it crashes the program instead
	return k.seal(loc, col, nonces)
}

func (k *Key) seal(loc Location, col *value.Vec, nonces []byte) (*value.Vec, error) {
	out := value.NewVec(value.Of(value.Bytea), col.Len())
	additionalData, cols := loc.bytes(format), []*value.Vec{col}
	var plain []byte
	for i := range col.Len() {
		plain = appendPlain(plain[:0], cols, i)
		if n := Overhead + len(plain); n > MaxCell {
			return nil, fmt.Errorf("a value is too long: sealed it has %d bytes, and the fixed limit is %d",
				n, MaxCell)
		}
		nonce := nonces[i*nonceSize : (i+1)*nonceSize]
		out.Bytes = append(out.Bytes, format)
		out.Bytes = append(out.Bytes, k.id[:]...)
		out.Bytes = append(out.Bytes, nonce...)
		out.Bytes = k.aead.Seal(out.Bytes, nonce, plain, additionalData)
		out.EndBytes()
	}
	return out, nil
}

// keyIn returns the ID of the key that sealed a cell.
func keyIn(cell []byte) (id KeyID, err error) {
	if len(cell) < Overhead+padTo || len(cell) > MaxCell ||
		cell[0] != format && cell[0] != legacyFormat {
		return id, errNoCell
	}
	return KeyID(cell[1:]), nil
}

// reader decrypts the cells of one column.
type reader struct {
	additionalData map[byte][][]byte // what a cell of each format may be bound to
	plain          []byte
	one            []*value.Vec // the value that was opened last
}

func newReader(loc Location) *reader {
	return &reader{additionalData: map[byte][][]byte{
		format: {loc.bytes(format)}, legacyFormat: loc.legacyBytes(),
	}}
}

// open decrypts a cell with its key, and leaves the value in r.one.
func (r *reader) open(k *Key, cell []byte) (err error) {
	nonce, candidates := cell[headSize-nonceSize:headSize], r.additionalData[cell[0]]
	for i, data := range candidates {
		if r.plain, err = k.aead.Open(r.plain[:0], nonce, cell[headSize:], data); err == nil {
			// The one that fits moves to the front, since the next cell probably has the same writer.
			candidates[0], candidates[i] = data, candidates[0]
			return r.read()
		}
	}
	return errAltered
}

// read decodes the plaintext.
func (r *reader) read() error {
	t, b, err := readPlain(r.plain)
	if err != nil {
		return err
	}
	if r.one == nil || r.one[0].Type != t {
		r.one = []*value.Vec{value.NewVec(t, 1)}
	}
	r.one[0].Reset()
	if row.DecodeRowInto(r.one, b) != nil {
		r.one = nil
		return errPlain
	}
	return nil
}

// appendTo appends the value to a column, provided that it fits the column's type without loss.
func (r *reader) appendTo(to *value.Vec) error {
	from := r.one[0]
	switch {
	case from.Type == to.Type, from.IsNull(0):
		to.AppendFrom(from, 0)
		return nil
	case from.Type.Kind != to.Type.Kind || from.Type.Elem != to.Type.Elem:
	case to.Type == plainType(to.Type):
		to.AppendFrom(from, 0)
		return nil
	case to.Type.Kind == value.Numeric:
		d := from.Decs[0]
		as, err := to.Type.FitNumeric(d)
		if err == nil && as.Cmp(d) == 0 {
			to.AppendDecimal(as)
			return nil
		}
	}
	return fmt.Errorf("it was sealed as %s, not as %s", from.Type, to.Type)
}

// plainType returns a type without its modifier.
func plainType(t value.Type) value.Type { return value.Type{Kind: t.Kind, Elem: t.Elem} }

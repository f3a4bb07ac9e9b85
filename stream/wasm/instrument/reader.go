package instrument

import (
	"encoding/binary"
	"unicode/utf8"

	"weir/internal/txt"
	"weir/stream/value"
)

// StateInvalid is the SQLSTATE of a malformed or invalid module: invalid_function_definition.
const StateInvalid = "42P13"

// refusal is the panic that carries an error from any depth of the decoder to Rewrite.
type refusal struct{ err *value.Error }

// reader decodes the bytes of a module from pos up to the end of buf. Nested readers shorten buf
// and keep pos, so that errors name an offset in the file.
type reader struct {
	buf []byte
	pos int
}

func (r *reader) refuse(state, problem, format string, args ...any) {
	panic(refusal{value.Errorf(state, "WebAssembly module %s: %s (at byte %d)",
		problem, txt.Sprintf(format, args...), r.pos)})
}

func (r *reader) invalid(format string, args ...any) {
	r.refuse(StateInvalid, "is invalid", format, args...)
}

func (r *reader) unsupported(format string, args ...any) {
	r.refuse(value.StateUnsupported, "uses an unsupported feature", format, args...)
}

// atMost enforces a limit. n is 64 bits wide so that the outcome does not depend on int's size.
func (r *reader) atMost(n int64, limit int, what string) int {
	if n > int64(limit) {
		r.refuse(value.StateTooLarge, "exceeds a limit", "%d %s, at most %d", n, what, limit)
	}
	return int(n)
}

func (r *reader) done() bool { return r.pos == len(r.buf) }

func (r *reader) peek() byte {
	if r.done() {
		r.invalid("unexpected end")
	}
	return r.buf[r.pos]
}

func (r *reader) byte() byte {
	b := r.peek()
	r.pos++
	return b
}

func (r *reader) bytes(n uint32) []byte {
	if int64(n) > int64(len(r.buf)-r.pos) {
		r.invalid("unexpected end")
	}
	r.pos += int(n)
	return r.buf[r.pos-int(n) : r.pos]
}

// sized returns a reader for the next length-prefixed part, and skips that part.
func (r *reader) sized() *reader {
	n := len(r.bytes(r.u32()))
	return &reader{r.buf[:r.pos], r.pos - n}
}

func (r *reader) u32() (v uint32) {
	for shift := 0; ; shift += 7 {
		b := r.byte()
		if shift == 28 && b > 0x0f {
			r.invalid("integer too large")
		}
		v |= uint32(b&0x7f) << shift
		if b < 0x80 {
			return v
		}
	}
}

// signed reads a signed LEB128 integer of the given width.
func (r *reader) signed(width int) (v int64) {
	for shift := 0; ; shift += 7 {
		b := r.byte()
		low := int64(int8(b<<1) >> 1)
		if left := width - shift; left <= 7 {
			if sign := low >> (left - 1); b >= 0x80 || sign != 0 && sign != -1 {
				r.invalid("integer too large")
			}
		}
		if b < 0x80 {
			return v | low<<shift
		}
		v |= int64(b&0x7f) << shift
	}
}

func (r *reader) count(limit int, what string) int { return r.atMost(int64(r.u32()), limit, what) }

// index reads an index into a space of n entries.
func (r *reader) index(n int, what string) int {
	i := r.u32()
	if int64(i) >= int64(n) {
		r.invalid("unknown %s %d", what, i)
	}
	return int(i)
}

func (r *reader) name(limit int) string {
	b := r.bytes(uint32(r.count(limit, "bytes in a name")))
	if !utf8.Valid(b) {
		r.invalid("name is not UTF-8")
	}
	return string(b)
}

func (r *reader) valueType() ValueType {
	t := ValueType(r.byte())
	switch {
	case t == 0x7b:
		r.unsupported("SIMD")
	case t == 0x63 || t == 0x64:
		r.unsupported("typed references")
	case t == 0x69:
		r.unsupported("exception handling")
	case !t.isReference() && (t < F64 || t > I32):
		r.invalid("unknown value type %#02x", byte(t))
	}
	return t
}

func (r *reader) referenceType() ValueType {
	t := r.valueType()
	if !t.isReference() {
		r.invalid("expected a reference type, found %s", t)
	}
	return t
}

func appendUnsigned(dst []byte, v int) []byte { return binary.AppendUvarint(dst, uint64(v)) }

func appendSigned(dst []byte, v int64) []byte {
	for v < -64 || v > 63 {
		dst = append(dst, byte(v)|0x80)
		v >>= 7
	}
	return append(dst, byte(v)&0x7f)
}

func appendSized[B ~[]byte | ~string](dst []byte, b B) []byte {
	return append(appendUnsigned(dst, len(b)), b...)
}

package volatile

import (
	"encoding/binary"

	"weir/stream/fn"
	"weir/stream/value"
)

// The IDs by which plans and column defaults refer to the functions.
const (
	Next      fn.Func = "nextval(int8)"
	Last      fn.Func = "currval(int8)" // with the argument 0: lastval()
	Set       fn.Func = "setval(int8,int8,bool)"
	LastValue fn.Func = "sequence_last(int8)"   // last_value of a sequence
	Called    fn.Func = "sequence_called(int8)" // is_called of a sequence
	Random    fn.Func = "random()"
	UUID      fn.Func = "gen_random_uuid()"
	Ask       fn.Func = "ask(text,text,text)" // calls a session function by name; see fn.SessionCaller

	// Let and LetValue are evaluated by package expr itself (see expr.NewLet).
	Let      fn.Func = "let()"
	LetValue fn.Func = "let_value(int8)"
)

type datums = []value.Datum

// Functions returns the volatile functions. They are hidden: the binder refers to them by ID.
func Functions() []*fn.Form {
	return []*fn.Form{
		define("nextval", value.Int8, func(d fn.VolatileSource, a datums) (value.Datum, *value.Error) {
			n, err := d.Next(uint32(a[0].I))
			return value.NewInt8(n), err
		}, value.Int8),
		define("currval", value.Int8, func(d fn.VolatileSource, a datums) (value.Datum, *value.Error) {
			n, err := d.Last(uint32(a[0].I))
			return value.NewInt8(n), err
		}, value.Int8),
		define("setval", value.Int8, func(d fn.VolatileSource, a datums) (value.Datum, *value.Error) {
			return a[1], d.Set(uint32(a[0].I), a[1].I, a[2].Bool())
		}, value.Int8, value.Int8, value.Bool),
		define("sequence_last", value.Int8,
			func(d fn.VolatileSource, a datums) (value.Datum, *value.Error) {
				n, _, err := d.Counter(uint32(a[0].I))
				return value.NewInt8(n), err
			}, value.Int8),
		define("sequence_called", value.Bool,
			func(d fn.VolatileSource, a datums) (value.Datum, *value.Error) {
				_, called, err := d.Counter(uint32(a[0].I))
				return value.NewBool(called), err
			}, value.Int8),
		define("random", value.Float8, func(d fn.VolatileSource, _ datums) (value.Datum, *value.Error) {
			if guard, ok := d.(fn.RandomGuard); ok {
				if err := guard.CheckRandom(); err != nil {
					return value.NullDatum, err
				}
			}
			bits, err := d.Random()
			n := binary.BigEndian.Uint64(bits[:]) >> 11 // the 53 bits that fit in a float8 mantissa
			return value.NewFloat(value.Float8, float64(float64(n)/(1<<53))), err
		}),
		define("gen_random_uuid", value.UUID,
			func(d fn.VolatileSource, _ datums) (value.Datum, *value.Error) {
				bits, err := d.Random()
				bits[6] = bits[6]&0x0f | 0x40 // version 4
				bits[8] = bits[8]&0x3f | 0x80 // RFC 4122 variant
				return value.NewBytes(value.UUID, bits[:]), err
			}),
		define("gen_random_bytes", value.Bytea, randomBytes, value.Int4).Costs(fn.Work{Bytes: 32}),
		define("ask", value.Text, func(d fn.VolatileSource, a datums) (value.Datum, *value.Error) {
			s, ok := d.(fn.SessionCaller)
			if !ok {
				return value.NullDatum, unsupported(a[0].S)
			}
			out, err := s.Ask(a[0].S, a[1].S, a[2].S)
			return value.NewText(out), err
		}, value.Text, value.Text, value.Text),
		define("let", value.Text, unbound),
		define("let_value", value.Text, unbound, value.Int8),
	}
}

// MaxRandomBytes limits gen_random_bytes, as in PostgreSQL.
const MaxRandomBytes = 1024

func randomBytes(d fn.VolatileSource, a datums) (value.Datum, *value.Error) {
	n := int(a[0].I)
	if n < 1 || n > MaxRandomBytes {
		return value.NullDatum, value.Errorf("39000", "Length not in range")
	}
	var out []byte
	for len(out) < n {
		bits, err := d.Random()
		if err != nil {
			return value.NullDatum, err
		}
		out = append(out, bits[:]...)
	}
	return value.NewBytea(out[:n]), nil
}

// define declares a volatile function that is implemented by calling the Env's volatile source.
func define(
	name string, result fn.Shape, call func(fn.VolatileSource, datums) (value.Datum, *value.Error),
	args ...fn.Shape,
) *fn.Form {
	return fn.Define(name, result, func(x *fn.Context, a datums) (value.Datum, *value.Error) {
		if x.Env.Draws == nil {
			return value.NullDatum, unsupported(name)
		}
		d, err := call(x.Env.Draws, a)
		if err != nil {
			return value.NullDatum, err
		}
		return d, nil
	}, args...).MarkVolatile()
}

func unsupported(name string) *value.Error {
	return value.Errorf(value.StateUnsupported, "%s() is not supported here", name)
}

// unbound is the placeholder implementation of the forms that only expr.EvalRow can evaluate.
func unbound(fn.VolatileSource, datums) (value.Datum, *value.Error) {
	return value.NullDatum, unsupported("let")
}

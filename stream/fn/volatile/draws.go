package volatile

import (
	"encoding/binary"

	"weir/stream/fn"
	"weir/stream/value"
)

// The functions, as plans and defaults name them.
const (
	Next   fn.Func = "nextval(int8)"
	Last   fn.Func = "currval(int8)" // 0: lastval()
	Set    fn.Func = "setval(int8,int8,bool)"
	Stands fn.Func = "sequence_last(int8)"   // last_value of a sequence
	Called fn.Func = "sequence_called(int8)" // its is_called
	Random fn.Func = "random()"
	UUID   fn.Func = "gen_random_uuid()"
	Ask    fn.Func = "ask(text,text,text)" // a function of the session by its name, see fn.Asked

	// Let and LetValue are evaluated by package expr itself: see expr.NewLet.
	Let      fn.Func = "let()"
	LetValue fn.Func = "let_value(int8)"
)

type datums = []value.Datum

// Functions are the functions that draw. The binder finds them by their IDs alone.
func Functions() []*fn.Form {
	return []*fn.Form{
		draw("nextval", value.Int8, func(d fn.Draws, a datums) (value.Datum, *value.Error) {
			n, err := d.Next(uint32(a[0].I))
			return value.NewInt8(n), err
		}, value.Int8),
		draw("currval", value.Int8, func(d fn.Draws, a datums) (value.Datum, *value.Error) {
			n, err := d.Last(uint32(a[0].I))
			return value.NewInt8(n), err
		}, value.Int8),
		draw("setval", value.Int8, func(d fn.Draws, a datums) (value.Datum, *value.Error) {
			return a[1], d.Set(uint32(a[0].I), a[1].I, a[2].Bool())
		}, value.Int8, value.Int8, value.Bool),
		draw("sequence_last", value.Int8, func(d fn.Draws, a datums) (value.Datum, *value.Error) {
			n, _, err := d.Counter(uint32(a[0].I))
			return value.NewInt8(n), err
		}, value.Int8),
		draw("sequence_called", value.Bool, func(d fn.Draws, a datums) (value.Datum, *value.Error) {
			_, called, err := d.Counter(uint32(a[0].I))
			return value.NewBool(called), err
		}, value.Int8),
		draw("random", value.Float8, func(d fn.Draws, _ datums) (value.Datum, *value.Error) {
			bits, err := d.Random()
			n := binary.BigEndian.Uint64(bits[:]) >> 11 // what a float8 tells apart below 1
			return value.NewFloat(value.Float8, float64(float64(n)/(1<<53))), err
		}),
		draw("gen_random_uuid", value.UUID, func(d fn.Draws, _ datums) (value.Datum, *value.Error) {
			bits, err := d.Random()
			bits[6] = bits[6]&0x0f | 0x40 // version 4
			bits[8] = bits[8]&0x3f | 0x80 // of RFC 4122
			return value.NewBytes(value.UUID, bits[:]), err
		}),
		draw("ask", value.Text, func(d fn.Draws, a datums) (value.Datum, *value.Error) {
			s, ok := d.(fn.Asked)
			if !ok {
				return value.NullDatum, unsupported(a[0].S)
			}
			out, err := s.Ask(a[0].S, a[1].S, a[2].S)
			return value.NewText(out), err
		}, value.Text, value.Text, value.Text),
		draw("let", value.Text, unbound),
		draw("let_value", value.Text, unbound, value.Int8),
	}
}

// draw declares a function of what an Env draws from.
func draw(
	name string, result fn.Shape, call func(fn.Draws, datums) (value.Datum, *value.Error),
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

// unbound stands for the forms that only expr.EvalRow can evaluate.
func unbound(fn.Draws, datums) (value.Datum, *value.Error) {
	return value.NullDatum, unsupported("let")
}

package embedded

import (
	"encoding/binary"
	"strings"

	"weir/stream/blob"
	"weir/stream/fn"
	"weir/stream/value"
	"weir/stream/wasm"
)

// The functions of WebAssembly modules. After the blob, each takes the name of an export.
const (
	ModulePrefix = "wasm:"
	// moduleCall calls a scalar function with the remaining arguments.
	moduleCall = "call"
	// moduleMap takes the number of sums of an aggregate, and the arguments. It returns the terms of
	// the row in the form that Term reads.
	moduleMap = "map"
	// moduleFinal takes two numeric[], with the sums of the low and of the high halves of the terms,
	// and returns the result of an aggregate.
	moduleFinal = "final"
	// strictPrefix marks a call or map that is skipped if an argument is NULL.
	strictPrefix = "strict_"

	// Term takes the result of a map, and n. It returns the low half of term n/2 if n is even, and
	// else the high half. Both are signed, so sum(bigint) can add them exactly.
	Term fn.Func = ModulePrefix + "term(bytea,int4)"
)

// MaxCallWork limits a call of a module even where no meter does, as in a verifier. It is the
// greatest value that a vote can give the parameter call_work.
const MaxCallWork = 80_000

const halfBytes = 8

var numericArray = fn.ArrayOf(value.Numeric)

// ModuleCall returns the function that calls a scalar export with the given signature.
func ModuleCall(s wasm.Signature) fn.Func {
	return moduleID(moduleCall, s.Strict, fn.ShapeOf(s.Result), shapes(s.Args)...)
}

// ModuleMap returns the function that maps a row to the terms of an aggregate.
func ModuleMap(s wasm.Signature) fn.Func {
	args := append([]fn.Shape{value.Int4}, shapes(s.Args)...)
	return moduleID(moduleMap, s.Strict, value.Bytea, args...)
}

// ModuleFinal returns the function that computes the result of an aggregate.
func ModuleFinal(s wasm.Signature) fn.Func {
	return moduleID(moduleFinal, false, fn.ShapeOf(s.Result), numericArray, numericArray)
}

func shapes(types []value.Type) (out []fn.Shape) {
	for _, t := range types {
		out = append(out, fn.ShapeOf(t))
	}
	return out
}

// moduleID builds a name such as wasm:strict_call:bool(bytea,text,int8).
func moduleID(op string, strict bool, result fn.Shape, args ...fn.Shape) fn.Func {
	if strict {
		op = strictPrefix + op
	}
	resultName := fn.ElemOf(result).String()
	if fn.IsArray(result) {
		resultName += "[]"
	}
	f := fn.Form{Name: ModulePrefix + op + ":" + resultName}
	return f.ID(append([]fn.Shape{value.Bytea, value.Text}, args...))
}

func moduleForm(name string, kinds []fn.Shape) *fn.Form {
	f := &fn.Form{Name: name, Args: kinds, Hidden: true}
	if f.ID(kinds) == Term {
		f.Result, f.Scalar = value.Int8, term
		return f
	}
	op, resultName, _ := strings.Cut(strings.TrimPrefix(name, ModulePrefix), ":")
	op, strict := strings.CutPrefix(op, strictPrefix)
	result, ok := fn.ShapeByName(resultName)
	if !ok || len(kinds) < 2 || kinds[1] != value.Text {
		return nil
	}
	s := &site{op: op, signature: wasm.Signature{Result: fn.PlainType(result), Strict: strict}}
	args := kinds[2:]
	switch {
	case op == moduleCall:
	case op == moduleMap && result == value.Bytea && len(args) > 0 && args[0] == value.Int4:
		args = args[1:]
	case op == moduleFinal && len(args) == 2 && args[0] == numericArray && args[1] == numericArray:
		args = nil
	default:
		return nil
	}
	for _, k := range args {
		s.signature.Args = append(s.signature.Args, fn.PlainType(k))
	}
	f.Result, f.Nullable, f.Work, f.Scalar = result, !strict, fn.Work{Steps: true}, s.evaluate
	return f
}

// loaded is the outcome of loading a module. A failure is cached too, since only a forged proof
// can cause one, and it would otherwise be repeated for every row.
type loaded struct {
	module *wasm.Module
	err    *value.Error
}

func load(code []byte) (l loaded, _ error) {
	l.module, _, l.err = wasm.Load(code, wasm.MaxLoadWork)
	return l, nil
}

// site is one of the functions that run a module.
type site struct {
	op        string
	signature wasm.Signature
}

// bound is an export that a call site has checked against its signature. Checking runs no code, so
// caching it affects no charge.
type bound struct {
	export    string
	sums      int
	scalar    *wasm.Scalar
	aggregate *wasm.Aggregate
}

func (s *site) bind(x *fn.Context, export string, sums int) (*bound, *value.Error) {
	if b, _ := x.Cache.(*bound); b != nil && b.export == export && b.sums == sums {
		return b, nil
	}
	if x.Blob == nil {
		return nil, errUnlinked
	}
	l, _ := blob.Compiled(x.Blob, load)
	b, err := &bound{export: export, sums: sums}, l.err
	switch {
	case err != nil:
	case s.op == moduleCall:
		b.scalar, err = l.module.Scalar(export, s.signature)
	case s.op == moduleMap:
		b.aggregate, err = l.module.Mapper(export, s.signature, sums)
	default:
		b.aggregate, err = l.module.Finalizer(export, s.signature.Result, sums)
	}
	if err != nil {
		return nil, err
	}
	x.Cache = b
	return b, nil
}

func (s *site) evaluate(x *fn.Context, a []value.Datum) (d value.Datum, err *value.Error) {
	export, args, sums := a[1].S, a[2:], 0
	switch {
	case s.op == moduleMap:
		sums, args = int(args[0].I), args[1:]
	case s.op == moduleFinal && !args[0].IsNull() && !args[1].IsNull():
		sums = min(value.ArrayLen(args[0]), value.ArrayLen(args[1]))
	}
	b, err := s.bind(x, export, sums)
	if err != nil {
		return value.NullDatum, err
	}
	limit, work := min(x.Allowance(), MaxCallWork), int64(0)
	switch s.op {
	case moduleCall:
		d, work, err = b.scalar.Call(args, limit)
	case moduleMap:
		terms := b.aggregate.NewSums()
		work, err = b.aggregate.Map(terms, args, limit)
		d = value.NewBytea(appendHalves(nil, terms))
	default:
		d, work, err = b.aggregate.Final(joinHalves(args[0], args[1], sums), limit)
	}
	if x.Spent(work + int64(sums/sumsPerUnit)); err != nil {
		return value.NullDatum, err
	}
	return d, nil
}

// sumsPerUnit is the number of sums that are converted for one unit of work.
const sumsPerUnit = 4

// appendHalves splits each term t into signed halves, such that t = high·2^64 + low modulo 2^128.
func appendHalves(b []byte, terms wasm.Sums) []byte {
	for _, t := range terms {
		b = binary.LittleEndian.AppendUint64(b, t.Lo)
		b = binary.LittleEndian.AppendUint64(b, uint64(t.Hi)+t.Lo>>63)
	}
	return b
}

// joinHalves returns n sums from the sums of their halves, which are NULL for an empty group.
func joinHalves(lows, highs value.Datum, n int) wasm.Sums {
	sums, low, high := make(wasm.Sums, n), value.ArrayElems(lows), value.ArrayElems(highs)
	for i := range sums {
		if !low[i].IsNull() && !high[i].IsNull() {
			sums[i] = low[i].D.Coef
			sums[i].Hi += int64(high[i].D.Coef.Lo)
		}
	}
	return sums
}

func term(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	halves, n := a[0].S, a[1].I
	if n < 0 || n >= int64(len(halves)/halfBytes) {
		return value.NullDatum, fn.Malformed("half %d of %d bytes of terms", n, len(halves))
	}
	half := []byte(halves[n*halfBytes:][:halfBytes])
	return value.NewInt8(int64(binary.LittleEndian.Uint64(half))), nil
}

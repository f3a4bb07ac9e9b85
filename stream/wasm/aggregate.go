package wasm

import (
	"cmp"
	"slices"

	"weir/stream/value"
	"weir/stream/wasm/instrument"
)

// MaxSums limits the state of an aggregate.
const MaxSums = 64

// Sums is the state of an aggregate for one group, or the terms that one row adds to it.
type Sums []value.Int128

// Aggregate is an additive aggregate. The module maps each row to terms, the caller keeps their
// sums, and the module turns the sums into the result. Retractions therefore need no code.
type Aggregate struct {
	module             *Module
	mapName, finalName string
	signature          Signature
	output             output
	width              int
}

// Aggregate binds the exports name_sums, name_map and name_final to a signature. It calls the
// first to learn the number of sums.
func (m *Module) Aggregate(name string, s Signature, limit int64,
) (a *Aggregate, work int64, err *value.Error) {
	a, err = m.Mapper(name, s, 1)
	if err != nil {
		return nil, 0, err
	}
	if err = cmp.Or(a.bindFinal(name), m.require(s, name+"_sums", nil, oneI32)); err != nil {
		return nil, 0, err
	}
	work, err = m.run(limit, func(in *instance) *value.Error {
		if err := in.call(name + "_sums"); err != nil {
			return err
		}
		a.width = int(int32(in.values[0]))
		return checkWidth(name, a.width)
	})
	if err != nil {
		return nil, work, err
	}
	return a, work, nil
}

// Mapper is like Aggregate for a known number of sums, and runs no code. The result can only Map.
func (m *Module) Mapper(name string, s Signature, width int) (*Aggregate, *value.Error) {
	if err := cmp.Or(s.check(), checkWidth(name, width)); err != nil {
		return nil, err
	}
	s.Args = slices.Clone(s.Args)
	a := &Aggregate{module: m, mapName: name + "_map", signature: s, width: width}
	params, _ := s.params()
	return a, cmp.Or(m.require(s, a.mapName, append(params, instrument.I32), nil),
		m.require(s, allocExport, oneI32, oneI32))
}

// Finalizer is like Mapper, but the result can only compute Final.
func (m *Module) Finalizer(name string, result value.Type, width int) (*Aggregate, *value.Error) {
	a := &Aggregate{module: m, signature: Signature{Result: result}, width: width}
	return a, cmp.Or(checkType(result), checkWidth(name, width), a.bindFinal(name),
		m.require(a.signature, allocExport, oneI32, oneI32))
}

func (a *Aggregate) bindFinal(name string) (err *value.Error) {
	a.finalName = name + "_final"
	a.output, err = a.module.bindOutput(a.signature, a.finalName, oneI32)
	return err
}

func checkWidth(name string, width int) *value.Error {
	if width < 1 || width > MaxSums {
		return value.Errorf(StateInvalid, "WebAssembly aggregate %q has %d sums instead of 1 to %d",
			name, width, MaxSums)
	}
	return nil
}

// NewSums returns the state of an empty group.
func (a *Aggregate) NewSums() Sums { return make(Sums, a.width) }

// Map overwrites terms, which comes from NewSums, with the terms of a row. They are zero if the
// row is ignored or the call fails.
func (a *Aggregate) Map(terms Sums, args []value.Datum, limit int64,
) (work int64, err *value.Error) {
	clear(terms)
	if skip, err := a.signature.skips(args); skip || err != nil {
		return 0, err
	}
	work, err = a.module.run(limit, func(in *instance) *value.Error {
		address, err := in.pass(&a.signature, args, a.width*int128Bytes)
		if err != nil {
			return err
		}
		if err := in.call(a.mapName); err != nil {
			return err
		}
		buffer := in.bytes()[address:]
		for i := range a.width {
			terms[i] = readInt128(buffer[i*int128Bytes:])
		}
		return nil
	})
	if err != nil {
		clear(terms)
	}
	return work, err
}

// Final returns the result for the sums of a group.
func (a *Aggregate) Final(sums Sums, limit int64) (d value.Datum, work int64, err *value.Error) {
	work, err = a.module.run(limit, func(in *instance) *value.Error {
		address, memory, err := in.allocate(int64(a.width) * int128Bytes)
		if err != nil {
			return err
		}
		memory = memory[:0]
		for i := range a.width {
			memory = appendInt128(memory, sums[i])
		}
		in.values[0] = uint64(address)
		d, err = in.result(a.finalName, &a.output)
		return err
	})
	if err != nil {
		d = value.NullDatum
	}
	return d, work, err
}

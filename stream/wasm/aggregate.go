package wasm

import (
	"cmp"
	"math/bits"
	"slices"

	"weir/stream/value"
	"weir/stream/wasm/instrument"
)

// MaxSums limits the state of an aggregate.
const MaxSums = 64

// Sums is the state of an aggregate for one group, or the terms that one row adds to it.
type Sums []value.Int128

// Add adds weight times terms, which has the same length; a retraction has a negative weight. The
// arithmetic is modulo 2^128, so the outcome does not depend on the order of the rows.
func (s Sums) Add(terms Sums, weight int64) {
	w := value.Int128FromInt64(weight)
	for i, t := range terms {
		hi, lo := bits.Mul64(t.Lo, w.Lo)
		s[i] = s[i].Add(value.Int128{Hi: int64(hi) + t.Hi*weight + int64(t.Lo)*w.Hi, Lo: lo})
	}
}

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
	if err := s.check(); err != nil {
		return nil, 0, err
	}
	s.Args = slices.Clone(s.Args)
	a = &Aggregate{module: m, mapName: name + "_map", finalName: name + "_final", signature: s}
	params, _ := s.params()
	a.output, err = m.bindOutput(s, a.finalName, oneI32)
	err = cmp.Or(m.require(s, a.mapName, append(params, instrument.I32), nil), err,
		m.require(s, name+"_sums", nil, oneI32), m.require(s, allocExport, oneI32, oneI32))
	if err != nil {
		return nil, 0, err
	}
	work, err = m.run(limit, func(in *instance) *value.Error {
		if err := in.call(name + "_sums"); err != nil {
			return err
		}
		if a.width = int(int32(in.values[0])); a.width < 1 || a.width > MaxSums {
			return value.Errorf(StateInvalid, "WebAssembly aggregate %q has %d sums instead of 1 to %d",
				name, a.width, MaxSums)
		}
		return nil
	})
	if err != nil {
		return nil, work, err
	}
	return a, work, nil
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

package wasm

import (
	"math"

	"weir/stream/value"
	"weir/stream/wasm/instrument"
)

// nullResult is the address and length by which a function returns NULL instead of bytes.
const nullResult = math.MaxUint64

// allocate obtains memory from the module's allocator, and charges for copying into it.
func (in *instance) allocate(size int64) (address uint32, memory []byte, err *value.Error) {
	if size > instrument.MaxPages*instrument.PageBytes {
		return 0, nil, value.Errorf(value.StateTooLarge,
			"arguments of %d bytes exceed the memory of a WebAssembly function", size)
	}
	if err := in.charge(size / copiedBytesPerUnit); err != nil {
		return 0, nil, err
	}
	in.values[0] = uint64(size)
	if err := in.call(allocExport); err != nil {
		return 0, nil, err
	}
	in.dirty.Set(1)
	address = uint32(in.values[0])
	memory, err = in.slice(address, uint32(size))
	return address, memory, err
}

// pass sets up the parameters for args. If buffer is not 0, it adds one with the address of that
// many zero bytes, and returns that address. Everything in memory shares one allocation.
func (in *instance) pass(s *Signature, args []value.Datum, buffer int) (uint32, *value.Error) {
	size, inMemory := int64(buffer), buffer > 0
	for i := range args {
		if args[i].Kind != value.JSONB && args[i].HasWideNumeric() {
			return 0, errWide
		}
		if _, ok := direct(s.Args[i].Kind); !ok {
			size, inMemory = size+int64(encodedSize(args[i])), true
		}
	}
	var base uint32
	var written []byte
	if inMemory {
		address, memory, err := in.allocate(size)
		if err != nil {
			return 0, err
		}
		base, written = address, memory[:buffer]
		clear(written)
	}
	params, nulls := in.values[:0], uint64(0)
	for i := range args {
		d := args[i]
		if d.IsNull() {
			d, nulls = value.NullDatum, nulls|1<<i
		}
		if t, ok := direct(s.Args[i].Kind); ok {
			params = append(params, encodeNumber(t, d))
			continue
		}
		from := len(written)
		written = appendValue(written, d) // in place: the allocation has room
		params = append(params, uint64(base)+uint64(from), uint64(len(written)-from))
	}
	if !s.Strict {
		params = append(params, nulls)
	}
	if buffer > 0 {
		in.values[len(params)] = uint64(base)
	}
	return base, nil
}

// result calls an export whose parameters are set up, and decodes what it returns.
func (in *instance) result(name string, out *output) (d value.Datum, err *value.Error) {
	if err := in.call(name); err != nil {
		return d, err
	}
	bits := in.values[0]
	if out.isNull != "" {
		if err := in.call(out.isNull); err != nil || uint32(in.values[0]) != 0 {
			return d, err
		}
	}
	if _, ok := direct(out.typ.Kind); ok {
		d, err = decodeNumber(out.typ.Kind, bits)
	} else if bits != nullResult {
		d, err = in.read(out.typ, uint32(bits>>32), uint32(bits))
	}
	if err != nil || !out.typ.Declared() {
		return d, err
	}
	return out.typ.FitExact(d, false)
}

func (in *instance) read(t value.Type, address, length uint32) (d value.Datum, err *value.Error) {
	b, err := in.slice(address, length)
	if err != nil {
		return d, err
	}
	if len(b) > MaxResultBytes {
		return d, resultTooLarge()
	}
	work := len(b) / copiedBytesPerUnit
	if isParsed(t) {
		work = len(b) / parsedBytesPerUnit
	}
	if err := in.charge(int64(work)); err != nil {
		return d, err
	}
	if d, err = decodeValue(t, b); err == nil && len(d.S) > MaxResultBytes {
		err = resultTooLarge() // the canonical form of a jsonb can be longer
	}
	return d, err
}

func resultTooLarge() *value.Error {
	return value.Errorf(value.StateTooLarge,
		"result of a WebAssembly function exceeds %d bytes", MaxResultBytes)
}

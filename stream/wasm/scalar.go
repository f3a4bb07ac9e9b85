package wasm

import (
	"slices"

	"weir/stream/value"
)

// Scalar is an export that has been checked against the signature of a scalar function.
type Scalar struct {
	module    *Module
	name      string
	signature Signature
	output    output
}

// Scalar binds an export to a signature. It runs no code.
func (m *Module) Scalar(name string, s Signature) (*Scalar, *value.Error) {
	if err := s.check(); err != nil {
		return nil, err
	}
	params, inMemory := s.params()
	out, err := m.bindOutput(s, name, params)
	if err == nil && inMemory {
		err = m.require(s, allocExport, oneI32, oneI32)
	}
	if err != nil {
		return nil, err
	}
	s.Args = slices.Clone(s.Args)
	return &Scalar{m, name, s, out}, nil
}

// Call evaluates the function. Each argument is NULL or of the declared kind.
func (f *Scalar) Call(args []value.Datum, limit int64,
) (d value.Datum, work int64, err *value.Error) {
	if skip, err := f.signature.skips(args); skip || err != nil {
		return value.NullDatum, 0, err
	}
	work, err = f.module.run(limit, func(in *instance) (err *value.Error) {
		if _, err = in.pass(&f.signature, args, 0); err == nil {
			d, err = in.result(f.name, &f.output)
		}
		return err
	})
	if err != nil {
		d = value.NullDatum
	}
	return d, work, err
}

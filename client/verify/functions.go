package verify

import (
	"encoding/binary"

	names "weir/app/units"
	"weir/client/verify/refusal"
	"weir/ledger/wire"
	"weir/stream/catalog"
)

// Limits on the user-defined functions in a proof file.
const (
	MaxFunctionNames = 1024 // schema-qualified function names
	MaxOverloads     = 256  // functions with the same qualified name
)

// Overloads proves the complete, possibly empty, set of functions with a given name in a schema.
// Overload resolution considers all of them, so a node that could omit one could change the meaning
// of a call.
type Overloads struct {
	catalog.Name
	Proof  []byte   // range proof over OverloadRange
	Leaves [][]byte // for each function in that range, a range proof over FunctionRange
}

// OverloadRange returns the catalog key range that lists the functions with a name.
func OverloadRange(name catalog.Name) (lo, hi []byte) {
	return names.NameRange(names.FunctionNames, name)
}

// FunctionRange returns the catalog key range that holds a function's definition.
func FunctionRange(id uint32) (lo, hi []byte) {
	return names.CatalogKey(id, catalog.LeafFunction), names.CatalogKey(id, catalog.LeafFunction+1)
}

func (e *Evidence) appendOverloads(b []byte) []byte {
	if len(e.Overloads) == 0 {
		return b
	}
	b = binary.BigEndian.AppendUint16(b, uint16(len(e.Overloads)))
	for _, o := range e.Overloads {
		b = wire.AppendShort(binary.BigEndian.AppendUint32(b, o.Schema), []byte(o.Name.Name))
		b = binary.BigEndian.AppendUint16(wire.AppendBlob(b, o.Proof), uint16(len(o.Leaves)))
		for _, leaf := range o.Leaves {
			b = wire.AppendBlob(b, leaf)
		}
	}
	return b
}

func decodeOverloads(r *wire.Reader) []Overloads {
	out := make([]Overloads, r.Count(MaxFunctionNames, minRelation, "names of functions"))
	for i := range out {
		o := &out[i]
		o.Schema = r.U32()
		o.Name.Name = string(r.Short(catalog.MaxNameBytes, "the name of a function"))
		o.Proof = r.Blob(MaxFile, "the proof of a name")
		o.Leaves = make([][]byte, r.Count(MaxOverloads, minRange, "functions of one name"))
		for j := range o.Leaves {
			o.Leaves[j] = r.Blob(MaxFile, "the proof of a function")
		}
		if i > 0 && o.Name.Compare(out[i-1].Name) <= 0 {
			r.Fail(refusal.Malformed, "the names of functions are not in order")
		}
	}
	if len(out) == 0 {
		r.Fail(refusal.Malformed, "the file has no functions, but its format says it has")
	}
	return out
}

// overloads verifies the functions to which the calls in the SQL text can resolve.
func (e *Evidence) overloads(l *ledger, rep *Report) error {
	for _, o := range e.Overloads {
		lo, hi := OverloadRange(o.Name)
		named, err := proveRange(o.Proof, l.catalog, lo, hi)
		if err != nil || len(named) != len(o.Leaves) {
			return refusal.New(refusal.Catalog, "it is not proven which functions have the name %q",
				o.Name.Name)
		}
		for i, entry := range named {
			id := binary.BigEndian.Uint32(entry.Key[len(entry.Key)-4:])
			lo, hi := FunctionRange(id)
			leaf, err := proveRange(o.Leaves[i], l.catalog, lo, hi)
			if err != nil || len(leaf) != 1 {
				return refusal.New(refusal.Catalog, "function %d %q is not proven", id, o.Name.Name)
			}
			f, err := catalog.DecodeFunction(leaf[0].Value)
			if err != nil {
				return refusal.New(refusal.Catalog, "function %d cannot be decoded: %v", id, err)
			}
			rep.Functions = append(rep.Functions, f)
		}
		rep.Callable = append(rep.Callable, o.Name)
	}
	return nil
}

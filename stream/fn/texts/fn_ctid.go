package texts

import (
	"crypto/sha256"
	"encoding/binary"
	"math"

	"weir/stream/fn"
	"weir/stream/texttype"
	"weir/stream/value"
)

// The functions that compute the system column ctid. docs/design/ctid.md explains the scheme.
const (
	// RowHash names a variadic function of a seed and any values, which returns a 64-bit hash.
	RowHash = fn.ExactVariant + "row_hash"
	// TupleID returns the ctid for a row's integer key, or -1 if it has none, and the row's hash.
	TupleID fn.Func = fn.ExactVariant + "tuple_id(int8,int8)"
)

// HashedBlocks is the first block number of a ctid that is a hash. Lower numbers are keys.
const HashedBlocks = 1 << 31

func ctidFunctions() []*fn.Form {
	return fn.Variants(fn.ExactVariant, []*fn.Form{
		fn.Define("row_hash", value.Int8, rowHash, value.Int8, value.Int8).AnyKind().Callable().Safe().
			Costs(fn.Work{Call: 1, Bytes: 64, Steps: true}),
		fn.Define("tuple_id", value.Text, tupleID, value.Int8, value.Int8).Safe(),
	})
}

// hashSteps is the number of steps charged for formatting one value.
const hashSteps = 8

func rowHash(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	buf := make([]byte, 0, 256)
	for _, d := range a {
		if d.IsNull() {
			buf = append(buf, 0)
			continue
		}
		start := len(buf)
		buf = value.AppendText(buf, d)
		buf = append(binary.BigEndian.AppendUint32(buf, uint32(len(buf)-start)), 1)
	}
	x.Steps += hashSteps * len(a)
	sum := sha256.Sum256(buf)
	return value.NewInt8(int64(binary.BigEndian.Uint64(sum[:]))), nil
}

// tupleID avoids the offset 0 and the last block, which are invalid in PostgreSQL.
func tupleID(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	block, hash := uint64(a[0].I), uint64(a[1].I)
	if block >= HashedBlocks {
		block = HashedBlocks + hash>>32%(HashedBlocks-1)
	}
	return value.NewText(texttype.FormatTID(block<<16 | (1 + hash&math.MaxUint32%math.MaxUint16))), nil
}

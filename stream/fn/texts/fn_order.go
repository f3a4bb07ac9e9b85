package texts

import (
	"encoding/binary"
	"math"
	"strings"

	"weir/stream/fn"
	"weir/stream/texttype"
	"weir/stream/value"
)

// A sort key is a bytea whose byte order is PostgreSQL's order for a text-backed value. It ends
// with a zero byte followed by the text, which breaks ties.
const (
	// SortKey returns the sort key of an inet, cidr, tid or timetz value.
	SortKey fn.Func = fn.ExactVariant + "sort_key(text)"
	// CollationKey returns the sort key of a text under the named collation.
	CollationKey fn.Func = fn.CollateVariant + "collation_key(text,text)"
	// SortedText extracts the text from a sort key.
	SortedText fn.Func = fn.ExactVariant + "sorted_text(bytea)"
)

// NetworkText is the cast from inet to text.
const NetworkText fn.Func = fn.ExactVariant + "cast(text)"

func networkText(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	switch s := a[0].S; {
	case strings.Contains(s, "/"):
		return a[0], nil
	case strings.Contains(s, ":"):
		return value.NewText(s + "/128"), nil
	}
	return value.NewText(a[0].S + "/32"), nil
}

func withText(key []byte, text string) string { return string(append(key, 0)) + text }

func sortedText(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	text := a[0].S[strings.LastIndexByte(a[0].S, 0)+1:]
	if value.CheckText(text) != nil { // only a forged plan can pass invalid text
		return value.NullDatum, nil
	}
	return value.NewText(text), nil
}

// exactFunctions returns the variants that match PostgreSQL in edge cases.
func exactFunctions() []*fn.Form {
	t := value.Text
	return fn.Variants(fn.ExactVariant, []*fn.Form{
		fn.Define("right", t, func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			if a[1].I == math.MinInt32 { // PostgreSQL negates it, which overflows
				return a[0], nil
			}
			return right(nil, a)
		}, t, value.Int4).Safe(),
		fn.Define("sort_key", value.Bytea, sortKey, t).Typed().Safe().Costs(fn.Work{Call: 1, Bytes: 64}),
		fn.Define(fn.CastName, t, networkText, t).Safe(),
		fn.Define("sorted_text", t, sortedText, value.Bytea).Safe(),
	})
}

func sortKey(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	if x.In[0].Spelling() == texttype.TID {
		tid, _ := texttype.ParseTID(a[0].S)
		key := binary.BigEndian.AppendUint64(nil, tid)
		return value.Datum{Kind: value.Bytea, S: withText(key, a[0].S)}, nil
	}
	if x.In[0].Spelling() != texttype.TimeTZ {
		return value.Datum{Kind: value.Bytea, S: withText(texttype.NetworkKey(a[0].S), a[0].S)}, nil
	}
	// Order by the time in UTC, then by zone from east to west. The offset makes both numbers
	// positive.
	const offset = 1 << 40
	micros, east, _ := value.ParseTimeTZ(a[0].S)
	key := binary.BigEndian.AppendUint64(nil, uint64(offset+micros-east*1_000_000))
	key = binary.BigEndian.AppendUint64(key, uint64(offset-east))
	return value.Datum{Kind: value.Bytea, S: withText(key, a[0].S)}, nil
}

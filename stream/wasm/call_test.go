package wasm

import (
	"math"
	"slices"
	"strings"
	"testing"

	"weir/stream/value"
	"weir/stream/wasm/instrument"
	w "weir/stream/wasm/wasmtest"
)

var (
	boolean = value.Of(value.Bool)
	int4    = value.Of(value.Int4)
	int8    = value.Of(value.Int8)
	float8  = value.Of(value.Float8)
	numeric = value.Of(value.Numeric)
	text    = value.Of(value.Text)
	jsonb   = value.Of(value.JSONB)
)

const pack = "\xad\x42\x20\x86" + localGet + "\x01\xad\x84" // address << 32 | local 1

func allocAt(address int) w.Func {
	return w.Func{Export: allocExport, Params: w.I32, Results: w.I32, Code: w.Const(address)}
}

// identities returns its argument from an export for each way of passing a value.
func identities(t testing.TB) *Module {
	m := w.Module{Memories: pages(2), Funcs: []w.Func{
		allocAt(8),
		{Export: "memory", Params: w.I32 + w.I32, Results: w.I64, Code: localGet + "\x00" + pack},
		{
			Export: "mask", Params: w.I64 + repeat(w.I32, 3) + w.F64 + w.I32, Results: w.I32,
			Code: localGet + "\x05",
		},
		{
			Export: "second", Params: repeat(w.I32, 4), Results: w.I64,
			Code: localGet + "\x03\x21\x01" + localGet + "\x02" + pack,
		},
	}}
	for _, v := range []string{w.I32, w.I64, w.F32, w.F64} {
		name := instrument.ValueType(v[0]).String()
		m.Funcs = append(m.Funcs, w.Func{Export: name, Params: v, Results: v, Code: localGet + "\x00"})
	}
	return mustLoad(t, m.Bytes())
}

func TestValuesSurviveARoundTrip(t *testing.T) {
	m := identities(t)
	for typ, literals := range map[value.Type][]string{
		boolean:                     {"t", "f"},
		value.Of(value.Int2):        {"-32768", "32767"},
		int4:                        {"-2147483648", "2147483647"},
		int8:                        {"-9223372036854775808", "1"},
		value.Of(value.Float4):      {"-0", "1.5", "NaN", "Infinity"},
		float8:                      {"-0", "1e-310", "NaN"},
		value.Of(value.Date):        {"1969-07-20"},
		value.Of(value.Time):        {"24:00:00"},
		value.Of(value.Timestamp):   {"1900-01-01 00:00:00.000001"},
		value.Of(value.TimestampTZ): {"2027-03-01 10:00:00+00"},
		numeric:                     {"-1.50", repeat("9", 38)},
		value.Of(value.Interval):    {"-1 mons +2 days -00:00:03"},
		value.Of(value.UUID):        {"a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"},
		text:                        {"", "Zürich", repeat("x", MaxResultBytes)},
		value.Of(value.Bytea):       {`\x00ff`},
		jsonb:                       {`{"a": [1, null]}`},
		value.ArrayOf(int4):         {"{}", "{1,NULL}"},
		value.ArrayOf(text):         {"{a,b}"},
	} {
		export := "memory"
		if v, ok := direct(typ.Kind); ok {
			export = v.String()
		}
		for _, literal := range literals {
			d, err := value.Parse(literal, typ)
			if err != nil {
				t.Fatal(err)
			}
			got, _, err := mustBind(t, m, export, typ, typ).Call([]value.Datum{d}, callLimit)
			if err != nil || got.Kind != d.Kind || value.Format(got) != value.Format(d) {
				t.Errorf("%s %.40s: got %.40s, %v", typ, literal, value.Format(got), err)
			}
		}
	}
	args := []value.Datum{value.NewText("first"), value.NewText("second")}
	got, _, err := mustBind(t, m, "second", text, text, text).Call(args, callLimit)
	if got != args[1] {
		t.Errorf("second of two texts: %v, %v", got, err)
	}
}

// returning binds a function that returns these bytes.
func returning(t testing.TB, typ value.Type, data string) *Scalar {
	m := w.Module{
		Memories: pages(2), Data: []string{"\x00\x41\x00\x0b" + w.Sized(data)},
		Funcs: []w.Func{{Export: "f", Results: w.I64, Code: i64Const(int64(len(data)))}},
	}
	return mustBind(t, mustLoad(t, m.Bytes()), "f", typ)
}

func TestResultsAreValidated(t *testing.T) {
	price := value.Type{Kind: value.Numeric, Precision: 3, Scale: 1}
	for _, c := range []struct {
		typ        value.Type
		data, want string // the text of the value, or an SQLSTATE
	}{
		{text, "\xff", value.StateBadUTF8},
		{text, "a\x00", value.StateBadUTF8},
		{text, repeat("x", MaxResultBytes+1), value.StateTooLarge},
		{value.Varchar(2), "abc", value.StateTooLong},
		{value.JSONText(), "{", value.StateBadText},
		{jsonb, `{"b":1,"a":2.0}`, `{"a": 2.0, "b": 1}`},
		{jsonb, "{", value.StateBadText},
		{jsonb, "[" + repeat("1e399,", 200) + "1]", value.StateTooLarge},
		{numeric, repeat("\x00", 16), value.StateBadBinary},
		{numeric, repeat("\x00", 16) + "\x27", value.StateBadBinary},
		{numeric, repeat("\x7f", 16) + "\x00", value.StateBadBinary},
		{price, "\x7d" + repeat("\x00", 15) + "\x02", "1.3"},
		{price, "\x7d" + repeat("\x00", 16), value.StateOutOfRange},
		{
			value.Of(value.Interval), "\x01" + repeat("\x00", 7) + "\x02\x00\x00\x00\x03\x00\x00\x00",
			"3 mons 2 days 00:00:00.000001",
		},
		{value.Of(value.UUID), "short", value.StateBadBinary},
		{value.ArrayOf(int4), "\x08\x00", value.StateBadBinary},
		{value.ArrayOf(int4), "", value.StateBadBinary},
	} {
		d, _, err := returning(t, c.typ, c.data).Call(nil, callLimit)
		if stateOf(err) != c.want && (err != nil || value.Format(d) != c.want) {
			t.Errorf("%s from %.20q: got %.40s, %v; want %s", c.typ, c.data, value.Format(d), err, c.want)
		}
	}
	m := identities(t)
	for _, c := range []struct {
		export string
		result value.Kind
		arg    value.Datum
		want   string
	}{
		{"i32", value.Int2, value.NewInt4(32768), value.StateOutOfRange},
		{"i32", value.Date, value.NewInt4(math.MinInt32), value.StateDatetimeOverflow},
		{"i64", value.Time, value.NewInt8(-1), value.StateDatetimeOverflow},
		{"i64", value.Text, value.NewInt8(2*instrument.PageBytes<<32 | 1), StateProtocol},
		{"i64", value.Text, value.NewInt8(-2), StateProtocol},
		{"i64", value.Text, value.NewInt8(-1), ""},
		{"memory", value.Text, value.NewText(repeat("x", 2*instrument.PageBytes)), StateProtocol},
	} {
		f := mustBind(t, m, c.export, value.Of(c.result), value.Of(c.arg.Kind))
		if d, _, err := f.Call([]value.Datum{c.arg}, callLimit); stateOf(err) != c.want || !d.IsNull() {
			t.Errorf("%s from %d: got %v, %v; want %s", c.result, c.arg.I, d, err, c.want)
		}
	}
}

func TestNullArguments(t *testing.T) {
	m := identities(t)
	f, err := m.Scalar("mask", Signature{Args: []value.Type{int8, text, int4, float8}, Result: int4})
	if err != nil {
		t.Fatal(err)
	}
	for mask := range int64(16) {
		args := []value.Datum{
			value.NewInt8(1), value.NewText("a"), value.NewInt4(1), value.NewFloat(value.Float8, 1),
		}
		for i := range args {
			if mask>>i&1 != 0 {
				args[i] = value.NullDatum
			}
		}
		if got, _, err := f.Call(args, callLimit); got.I != mask || err != nil {
			t.Errorf("got mask %d, %v; want %d", got.I, err, mask)
		}
	}
	strict := mustBind(t, m, "i32", int4, int4)
	if d, work, err := strict.Call([]value.Datum{{}}, 0); !d.IsNull() || work != 0 || err != nil {
		t.Errorf("strict: %v, %d, %v", d, work, err)
	}
	for _, args := range [][]value.Datum{nil, {value.NewText("1")}} {
		if _, _, err := strict.Call(args, callLimit); stateOf(err) != value.StateMismatch {
			t.Errorf("%v: %v", args, err)
		}
	}
}

func TestSignatureErrors(t *testing.T) {
	m := mustLoad(t, w.Module{Funcs: []w.Func{
		{Export: "f", Params: w.I32 + w.I32, Results: w.I32, Code: zero},
		{Export: "g", Results: w.I32, Code: zero},
		{Export: "g_is_null"},
		{Export: "wide", Params: repeat(w.I32, MaxArgs), Results: w.I32, Code: zero},
	}}.Bytes())
	ints := func(n int) []value.Type { return slices.Repeat([]value.Type{int4}, n) }
	mustBind(t, m, "wide", int4, ints(MaxArgs)...)
	for _, c := range []struct {
		export         string
		signature      Signature
		state, message string
	}{
		{"h", Signature{nil, int4, true}, value.StateUndefined, "has only f, g, g_is_null, wide"},
		{"f", Signature{ints(2), int8, true}, StateInvalid, "(i64), but it has (i32, i32) -> (i32)"},
		{"f", Signature{ints(2), int4, false}, StateInvalid, "declare the function STRICT"},
		{"f", Signature{[]value.Type{text}, int4, true}, value.StateUndefined, allocExport},
		{"g", Signature{nil, int4, true}, StateInvalid, `"g_is_null" to have type () -> (i32)`},
		{"g", Signature{nil, value.Enum(1), true}, value.StateUnsupported, "cannot use type"},
		{"wide", Signature{ints(MaxArgs + 1), int4, true}, value.StateTooLarge, "15 arguments"},
	} {
		_, err := m.Scalar(c.export, c.signature)
		if stateOf(err) != c.state || !strings.Contains(err.Msg, c.message) {
			t.Errorf("%s%s: got %v, want %s with %q", c.export, c.signature, err, c.state, c.message)
		}
	}
}

func TestNumberOfSums(t *testing.T) {
	for n, want := range map[int]string{0: StateInvalid, MaxSums: "", MaxSums + 1: StateInvalid} {
		m := mustLoad(t, w.Module{Memories: pages(1), Funcs: []w.Func{
			allocAt(0),
			{Export: "a_sums", Results: w.I32, Code: w.Const(n)},
			{Export: "a_map", Params: w.I32},
			{Export: "a_final", Params: w.I32, Results: w.I32, Code: zero},
		}}.Bytes())
		a, _, err := m.Aggregate("a", Signature{Result: int4, Strict: true}, callLimit)
		if stateOf(err) != want || err == nil && len(a.NewSums()) != n {
			t.Errorf("%d sums: %v", n, err)
		}
	}
}

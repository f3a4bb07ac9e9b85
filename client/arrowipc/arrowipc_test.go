package arrowipc

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"weir/client/api"
	"weir/client/rows"
	"weir/stream/batch"
	"weir/stream/value"
)

func pyarrow(t *testing.T, mode string, in []byte) (string, error) {
	t.Helper()
	cmd := exec.Command("python3", "testdata/frames.py", mode)
	cmd.Stdin = bytes.NewReader(in)
	out, err := cmd.CombinedOutput()
	if errors.Is(err, exec.ErrNotFound) || bytes.Contains(out, []byte("No module named 'pyarrow'")) {
		t.Skip("pyarrow is not installed for python3")
	}
	return string(out), err
}

func schemaOf(t testing.TB, columns ...api.RelationColumn) *rows.Schema {
	t.Helper()
	s, err := rows.NewSchema(&api.Relation{Name: "r", Columns: columns})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// vector parses values that are separated by semicolons.
func vector(t testing.TB, typeName, values string) *value.Vec {
	t.Helper()
	v := schemaOf(t, api.RelationColumn{Name: "c", Type: typeName}).NewColumns(0)[0]
	for text := range strings.SplitSeq(values, ";") {
		d, fault := value.Settings{}.Parse(text, v.Type)
		if text == "NULL" {
			d = value.NullDatum
		} else if fault != nil {
			t.Fatal(fault)
		}
		v.AppendDatum(d)
	}
	return v
}

func encoded(vectors ...*value.Vec) ([]byte, error) {
	var fields []value.Field
	for i, v := range vectors {
		fields = append(fields, value.Field{Name: fmt.Sprint("c", i), Type: v.Type})
	}
	var out bytes.Buffer
	err := WriteAll(&out, fields, nil, &batch.Batch{Cols: vectors, Len: vectors[0].Len()})
	return out.Bytes(), err
}

// decoded returns the values of a stream's only column, or the SQLSTATE of its refusal.
func decoded(t *testing.T, stream []byte, column api.RelationColumn) string {
	t.Helper()
	schema := schemaOf(t, column)
	cols := schema.NewColumns(0)
	r, err := NewReader(bytes.NewReader(stream), schema)
	for n := 1; n > 0 && err == nil; {
		n, err = r.Fill(cols, 3)
	}
	if e, ok := errors.AsType[*api.Error](err); ok {
		if e.SQLState != value.StateBadBinary && !strings.Contains(e.Message, `column "c`) {
			t.Errorf("the error does not name the column: %v", e)
		}
		return e.SQLState
	}
	cols[0].Check()
	var texts []string
	for i := range cols[0].Len() {
		text := value.Format(cols[0].Datum(i))
		if cols[0].IsNull(i) {
			text = "NULL"
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, ";")
}

const (
	nines = "99999999999999999999999999999999999999"
	anID  = "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"
	plain = "timestamp without time zone"
	zoned = "timestamp with time zone"
)

var results = []struct{ typeName, values, inPyarrow string }{
	{"boolean", "t;NULL;f", "bool | True None False"},
	{"smallint", "-32768;NULL;1", "int16 | -32768 None 1"},
	{"integer", "2147483647;0;1", "int32 | 2147483647 0 1"},
	{"bigint", "-9223372036854775808;NULL;1", "int64 | -9223372036854775808 None 1"},
	{"real", "1.5;NaN;-Infinity", "float | 1.5 nan -inf"},
	{"double precision", "0.1;NULL;1e+300", "double | 0.1 None 1e+300"},
	{"numeric(10,2)", "316.08;NULL;-0.10", "decimal128(10, 2) | 316.08 None -0.10"},
	{"numeric", "-" + nines + ";0;NULL", "decimal128(38, 0) | -" + nines + " 0 None"},
	{"numeric", nines + ";0.5;NULL", "string | " + nines + " 0.5 None"},
	{"text", "é;NULL;", "string | é None "},
	{"character(3)", "a;NULL;abc", "string | a   None abc"},
	{"bytea", `\x00ff;NULL;\x`, `binary | b'\x00\xff' None b''`},
	{"date", "1970-01-02;infinity;-infinity", "date32[day] | 1 2147483647 -2147483647"},
	{"time without time zone", "00:00:01;NULL;00:00:00", "time64[us] | 1000000 None 0"},
	{plain, "1969-12-31 23:59:59.999999;NULL;infinity", "timestamp[us] | -1 None 9223372036854775807"},
	{
		zoned, "1970-01-01 00:00:01+00;NULL;-infinity",
		"timestamp[us, tz=UTC] | 1000000 None -9223372036854775807",
	},
	{
		"interval", "1 mon 2 days 00:00:03;NULL;NULL",
		"month_day_nano_interval | MonthDayNano(months=1, days=2, nanoseconds=3000000000) None None",
	},
	{"uuid", "NULL;" + anID + ";NULL", "extension<arrow.uuid> | None " + anID + " None"},
	{"jsonb", `{"a": 1.50};NULL;null`, `extension<arrow.json> | {"a": 1.50} None null`},
	{"integer[]", "{1,NULL};NULL;{}", "list<item: int32> | [1, None] None []"},
	{"text[]", "{};NULL;{}", "list<item: string> | [] None []"},
	{"numeric[]", "{1.5};NULL;{}", "list<item: decimal128(38, 1)> | [Decimal('1.5')] None []"},
}

func TestPyarrowReadsResults(t *testing.T) {
	t.Parallel()
	record, _ := value.RecordOf([]value.Field{{Name: "n", Type: value.Of(value.Int4)}})
	vectors := []*value.Vec{vector(t, "numeric", "1.5;-20.125;3"), value.FromDatums(record,
		value.NewRecord([]value.Datum{value.NewInt4(7)}), value.NullDatum, value.NullDatum)}
	want := "decimal128(38, 3) | 1.500 -20.125 3.000\nstruct<n: int32> | {'n': 7} None None\n"
	for _, r := range results {
		vectors, want = append(vectors, vector(t, r.typeName, r.values)), want+r.inPyarrow+"\n"
	}
	stream, err := encoded(vectors...)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := pyarrow(t, "read", stream); err != nil || got != want {
		t.Errorf("%v\n%s\nwant\n%s", err, got, want)
	}
}

func TestRoundTrip(t *testing.T) {
	for _, r := range results {
		values := strings.Repeat(r.values+";", 50) + r.values // several words of the null bitmap
		stream, err := encoded(vector(t, r.typeName, values))
		if err != nil {
			t.Fatal(err)
		}
		if got := decoded(t, stream, api.RelationColumn{Name: "c0", Type: r.typeName}); got != values {
			t.Errorf("%s: got %s", r.typeName, got)
		}
	}
}

func TestValuesWithoutArrowFormAreRefused(t *testing.T) {
	for _, c := range [][3]string{
		{"integer[]", "{{1},{2}}", "0A000"},
		{"integer[]", "[0:0]={1}", "0A000"},
		{"time without time zone", "24:00:00", "22008"},
		{"interval", "3000000 hours", "22015"},
	} {
		_, err := encoded(vector(t, c[0], c[1]))
		if e, ok := errors.AsType[*api.Error](err); !ok || e.SQLState != c[2] {
			t.Errorf("%s: %v", c[1], err)
		}
	}
}

// frames lists a pyarrow expression, a column type, and the stored values or the SQLSTATE.
var frames = [][3]string{
	{`a([1, None, 255], pa.uint8())`, "smallint", "1;NULL;255"},
	{`a([2**63], pa.uint64())`, "bigint", "22003"},
	{`a([2**64 - 1], pa.uint64())`, "numeric", "18446744073709551615"},
	{`a([1, 2, 32768])`, "smallint", "22003"},
	{`a([2**53, 2**60])`, "double precision", "9.007199254740992e+15;1.152921504606847e+18"},
	{`a([2**53 + 1])`, "double precision", "22003"},
	{`a([1.0, None, -3.0])`, "integer", "1;NULL;-3"},
	{`a([1.5])`, "integer", "22003"},
	{`a([float("nan")])`, "integer", "22003"},
	{`a([19.99, 3.0])`, "numeric(10,2)", "19.99;3.00"},
	{`a([19.99], pa.float32())`, "numeric(10,2)", "19.99"},
	{`a([0.1 + 0.2])`, "numeric(10,2)", "22003"},
	{`a([1e-50])`, "numeric", "0." + strings.Repeat("0", 49) + "1"},
	{`a([0.1])`, "real", "0.1"},
	{`a([0.123456789012])`, "real", "22003"},
	{`a([1e300])`, "real", "22003"},
	{`a([D("1.500")])`, "numeric(4,2)", "1.50"},
	{`a([D("1.505")])`, "numeric(4,2)", "22003"},
	{`a([D("100")])`, "numeric(4,2)", "22003"},
	{`a([D("-1.5"), D(0)], pa.decimal256(76, 50))`, "numeric(4,2)", "-1.50;0.00"},
	{`a([D("1200")], pa.decimal128(5, -2))`, "integer", "1200"},
	{`a([D("1.5")], pa.decimal32(5, 1))`, "double precision", "1.5"},
	{`a(["1.25", "1e2"])`, "numeric(5,2)", "1.25;100.00"},
	{`a(["0.` + nines + `1"])`, "numeric", "0." + nines + "1"},
	{`a(["x", None, "y", "x"]).dictionary_encode()`, "text", "x;NULL;y;x"},
	{`a(["x", None], pa.large_string())`, "text", "x;NULL"},
	{`a(["x", None, "over twelve bytes"], pa.string_view())`, "text", "x;NULL;over twelve bytes"},
	{`pa.RunEndEncodedArray.from_arrays([2, 3], ["x", None])`, "text", "x;x;NULL"},
	{`a(["a\0"])`, "text", "22021"},
	{`a(["abcd"])`, "character varying(3)", "22001"},
	{`a([1])`, "text", "42804"},
	{`a([None, None])`, "date", "NULL;NULL"},
	{`a([None], pa.float64())`, "text", "NULL"},
	{`a([-1000], pa.timestamp("ns"))`, plain, "1969-12-31 23:59:59.999999"},
	{`a([1], pa.timestamp("ns"))`, plain, "22008"},
	{`a([1], pa.timestamp("ms"))`, "timestamp(0) without time zone", "22008"},
	{`a([2**62], pa.timestamp("s"))`, plain, "22008"},
	{`a([1], pa.timestamp("s", "Asia/Tokyo"))`, zoned, "1970-01-01 00:00:01+00"},
	{`a([1], pa.timestamp("s", "Asia/Tokyo"))`, plain, "42804"},
	{`a([dt.datetime(2026, 1, 2)])`, "date", "2026-01-02"},
	{`a([dt.datetime(2026, 1, 2, 3)])`, "date", "22008"},
	{`a([dt.date(2026, 1, 2)])`, plain, "2026-01-02 00:00:00"},
	{`a(["2026-01-02T03:00:00+01:00"])`, zoned, "2026-01-02 02:00:00+00"},
	{`a(["2026-01-02T03:00:00+01:00"])`, plain, "22008"},
	{`a(["2026-01-02 03:00:00.1234567"])`, plain, "22008"},
	{`a(["2026-01-02 03:00"])`, "date", "22008"},
	{`a([61], pa.time32("s"))`, "time without time zone", "00:01:01"},
	{`a([dt.timedelta(days=1, seconds=1)])`, "interval", "24:00:01"},
	{`a([uuid.UUID("` + anID + `").bytes], pa.uuid())`, "uuid", anID},
	{`a(["` + anID + `"])`, "uuid", anID},
	{`a([b"\1"], pa.binary_view())`, "bytea", `\x01`},
	{`a(['{"b":1,"a":2}'])`, "jsonb", `{"a": 2, "b": 1}`},
	{`a(["{"])`, "jsonb", "22P02"},
	{`a([{"a": 1}])`, "jsonb", "42804"},
	{`a([[1], None, [2, None]], pa.large_list(pa.int64()))`, "integer[]", "{1};NULL;{2,NULL}"},
	{`a([[1, 2], [3, 4], [5, 6]], pa.list_(pa.int8(), 2))`, "integer[]", "{1,2};{3,4};{5,6}"},
	{`a([[[1]]])`, "integer[]", "42804"},
	{`a([[0] * 262145])`, "integer[]", "54000"},
}

func TestFramesOfPyarrow(t *testing.T) {
	t.Parallel()
	var in []byte
	for _, f := range frames {
		in = append(in, f[0]+"\n"...)
	}
	out, err := pyarrow(t, "write", in)
	streams := strings.Fields(out)
	if err != nil || len(streams) != len(frames) {
		t.Fatalf("%v\n%s", err, out[max(0, len(out)-1000):])
	}
	for i, f := range frames {
		stream, _ := hex.DecodeString(streams[i])
		if got := decoded(t, stream, api.RelationColumn{Name: "c", Type: f[1]}); got != f[2] {
			t.Errorf("%s into %s: got %s, want %s", f[0], f[1], got, f[2])
		}
	}
}

func TestColumnsMustMatch(t *testing.T) {
	stream, _ := encoded(vector(t, "integer", "1;NULL"))
	for want, column := range map[string]api.RelationColumn{
		"42703": {Name: "other", Type: "integer"},
		"23502": {Name: "c0", Type: "integer", NotNull: true},
	} {
		if got := decoded(t, stream, column); got != want {
			t.Errorf("%+v: got %s, want %s", column, got, want)
		}
	}
}

func TestTruncatedStreamIsNeverComplete(t *testing.T) {
	stream, _ := encoded(vector(t, "text", "a;b"))
	for n := range stream {
		if got := decoded(t, stream[:n], api.RelationColumn{Name: "c0", Type: "text"}); got != "22P03" {
			t.Fatalf("%d of %d bytes: %s", n, len(stream), got)
		}
	}
}

func TestPyarrowFailsOnAbortedStream(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	v := vector(t, "integer", "1")
	w := NewWriter(&out, []value.Field{{Name: "c", Type: v.Type}}, nil)
	err := w.Write(&batch.Batch{Cols: []*value.Vec{v}, Len: 1})
	if err = errors.Join(err, w.Abort(&api.Error{SQLState: "57014"})); err != nil {
		t.Fatal(err)
	}
	if got, err := pyarrow(t, "read", out.Bytes()); err == nil || !strings.Contains(got, "Expected") {
		t.Errorf("%v: %s", err, got)
	}
}

func BenchmarkStream(b *testing.B) {
	var columns []api.RelationColumn
	var vectors []*value.Vec
	for i, c := range [][2]string{
		{"bigint", "7"}, {"text", "store-17"}, {"numeric(10,2)", "3.50"}, {zoned, "2026-01-01"},
	} {
		columns = append(columns, api.RelationColumn{Name: fmt.Sprint("c", i), Type: c[0]})
		vectors = append(vectors, vector(b, c[0], strings.Repeat(c[1]+";", BatchRows-1)+c[1]))
	}
	stream, _ := encoded(vectors...)
	schema := schemaOf(b, columns...)
	for name, run := range map[string]func() error{
		"write": func() error { _, err := encoded(vectors...); return err },
		"read": func() error {
			r, err := NewReader(bytes.NewReader(stream), schema)
			if err == nil {
				_, err = r.Fill(schema.NewColumns(BatchRows), BatchRows)
			}
			return err
		},
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if err := run(); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(b.N)*BatchRows/b.Elapsed().Seconds(), "rows/s")
		})
	}
}

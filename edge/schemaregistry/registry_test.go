package schemaregistry

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr"
	"github.com/twmb/franz-go/pkg/sr/srfake"

	"weir/edge/record"
)

func show(v *record.Value) string {
	switch {
	case v == nil:
		return "unframed"
	case v.Kind == record.Invalid:
		return "! " + v.Text
	case v.Kind == record.Null:
		return "null"
	case v.Kind != record.List && v.Kind != record.Struct:
		return strings.TrimSpace(fmt.Sprintf("%s %q", v.Logical, v.Text))
	}
	items := make([]string, len(v.Items))
	for i := range items {
		if items[i] = show(&v.Items[i]); v.Names != nil {
			items[i] = v.Names[i] + "=" + items[i]
		}
	}
	return v.Logical + "(" + strings.Join(items, ", ") + ")"
}

// outcome reads a value, and marks the errors that concern all records of a schema.
func outcome(t *testing.T, r *Registry, b, header []byte) string {
	t.Helper()
	v, err := r.Read(t.Context(), b, header)
	bad, ok := errors.AsType[*SchemaError](err)
	switch {
	case ok && bad.Unknown:
		return "unknown"
	case ok:
		return "stops: " + err.Error()
	case err != nil:
		t.Fatal(err)
	}
	return show(v)
}

// expected reports whether an outcome has the wanted words, and stops a source only if it should.
func expected(got, want string) bool {
	words, stops := strings.CutPrefix(want, "stops: ")
	return strings.Contains(got, words) && stops == strings.HasPrefix(got, "stops: ")
}

func start(t *testing.T) (*srfake.Registry, *Registry) {
	t.Helper()
	fake := srfake.New()
	t.Cleanup(fake.Close)
	r, err := New(Config{URLs: []string{fake.URL()}})
	if err != nil {
		t.Fatal(err)
	}
	return fake, r
}

const (
	proto3 = `syntax = "proto3"; `
	nested = proto3 + "message A { map<string, int32> m = 1; message B { int32 b = 1; } "
)

func pairOf(a, b string) string {
	return `{"type": "record", "name": "pair", "fields": [{"name": "a", "type": ` + a +
		`}, {"name": "b", "type": ` + b + `}]}`
}

func wrappedFixed(size int) string {
	return fmt.Sprintf(`{"type": "record", "name": "x.w", "fields": [{"name": "v", "type":
		{"type": "fixed", "name": "f", "size": %d, "logicalType": "decimal", "scale": 1}}]}`, size)
}

// The encodings of real producers are tested in package kafka. These are the unusual and the
// invalid ones.
var encodings = []struct{ schema, bytes, want string }{
	{`"long"`, "\x02", `"1"`},
	{`"long"`, "\x02\x02", "1 bytes follow the value"},
	{`"string"`, "\x10a", "! schema"},
	{`{"type": "array", "items": "long"}`, "\xfe\xff\xff\xff\x0f", "! schema"},
	{`{"type": "nothing"}`, "", "stops: cannot be used"},
	{
		`["null", {"type": "long", "logicalType": "local-timestamp-nanos"}]`, "\x02\x01",
		`local-timestamp-nanos "-1"`,
	},
	{`{"type": "fixed", "name": "f", "size": 1, "logicalType": "new"}`, "a", `"a"`},
	{
		`{"type": "fixed", "name": "f", "size": 16, "logicalType": "uuid"}`, "0123456789abcdef",
		`uuid "0123456789abcdef"`,
	},
	{
		`{"type": "fixed", "name": "f", "size": 12, "logicalType": "duration"}`, "0123456789ab",
		`duration "0123456789ab"`,
	},
	{`{"type": "bytes", "logicalType": "big-decimal"}`, "\x02a\x02", `big-decimal "\x02a\x02"`},
	{ // Java's parser accepts all of this unless it is told to validate names and defaults
		`{"type": "record", "name": "1-a", "namespace": "my-db..x", "fields": [
			{"name": "a b", "type": ["null", "int"], "default": "none", "order": "ASCENDING"},
			{"name": "c", "aliases": ["a b"], "default": null, "type": {"type": "array", "items":
				{"type": "enum", "name": "e", "symbols": ["1 x"]}}}]}`,
		"\x02\x02\x02\x00\x00", `(a b="1", c=("1 x"))`,
	},
	{`{"type": "error", "name": "e", "fields": [{"name": "a", "type": "int"}]}`, "\x02", `(a="1")`},
	{
		`{"type": "record", "name": "r", "fields": [{"name": "a", "type": {"type": "fixed", "name": "f",
			"size": 1}}, {"name": "b", "type": {"type": "f"}}]}`, "ab", `(a="a", b="b")`,
	},
	{ // a namespace that is no string is inherited, and a reference ignores other attributes
		`{"type": "record", "name": "x.r", "fields": [{"name": "a", "type": {"type": "fixed", "name": "f",
			"namespace": null, "size": 1}},
			{"name": "b", "type": {"type": "x.f", "name": "g", "size": 3}}]}`,
		"ab", `(a="a", b="b")`,
	},
	{pairOf(wrappedFixed(1), wrappedFixed(1)), "ab", `(a=(v=decimal "a"), b=(v=decimal "b"))`},
	{pairOf(wrappedFixed(1), wrappedFixed(2)), "abc", "stops: duplicate named type"},
	{`{"type": "bytes", "logicalType": "decimal", "scale": 2}`, "a", `decimal "a"`},
	{`{"type": "bytes", "logicalType": "decimal", "scale": 3, "precision": 2}`, "a", `decimal "a"`},
	{
		`{"type": "fixed", "name": "f", "size": 1, "logicalType": "decimal", "precision": 9}`, "a",
		`decimal "a"`,
	},
	{`"bytes"`, "abc", `"abc"`}, // Confluent's serializers write no length, except in a union
	{`["null", "bytes"]`, "\x02\x06abc", `"abc"`},
	{
		proto3 + `import "google/type/dayofweek.proto"; message A { google.type.DayOfWeek d = 1; }`,
		"\x00\x08\x01", `A(d="MONDAY")`,
	},
	{
		`{"type": "record", "name": "n", "fields": [{"name": "next", "type": ["null", "n"]},
			{"name": "d", "type": {"type": "int", "logicalType": "date"}}]}`,
		"\x02\x00\x02\x04", `(d=date "2", next=(d=date "1", next=null))`,
	},
	{proto3 + "message A { int32 a = 1; }", "\x00\x08\x01", `A(a="1")`},
	{proto3 + "message A { int32 a = 1; }", "\x00\x10\x01", "fields that its schema A lacks"},
	{proto3 + "message A { int32 a = 1; }", "\x02\x02", "no message with the index 1"},
	{proto3 + "message A { int32 a = 1; }", "\x02\x01", "no message with the index -1"},
	{proto3 + "message A { int32 a = 1; }", "", "indexes are malformed"},
	{proto3 + `import "registry.go"; message A {}`, "\x00", "stops: does not exist"},
	{nested + "}", "\x04\x00\x00", `A.B(b="0")`},
	{nested + "}", "\x04\x00\x02", `A.B(b="0")`},
	{nested + "message C {} }", "\x04\x00\x02", "stops: may mean C or B"},
	{
		proto3 + "message A { oneof o { int32 a = 1; string b = 2; } E e = 3; } enum E { Z = 0; }",
		"\x00\x08\x00\x18\x05", `A(a="0", b=null, e="5")`,
	},
	{
		`syntax = "proto2"; message A { optional int32 a = 1 [default = 7]; optional int32 b = 2; }`,
		"\x00", `A(a="7", b=null)`,
	},
	{
		proto3 + `import "confluent/meta.proto"; import "confluent/type/decimal.proto"; message A {
			confluent.type.Decimal d = 1 [(confluent.field_meta) = {params: [{key: "s", value: "2"}]}]; }`,
		"\x00\x0a\x05\x0a\x01a\x18\x02", `confluent.type.Decimal(value="a", precision="0", scale="2")`,
	},
	{
		proto3 + `import "google/protobuf/struct.proto"; message A { google.protobuf.Struct s = 1; }`,
		"\x00\x0a\x09\x0a\x07\x0a\x01k\x12\x02\x20\x01", `A(s=(k="true"))`,
	},
	{nested + "}", "\x00\x0a\x05\x0a\x01k\x08\x01", "the message is malformed"}, // two types of key
}

func TestEncodings(t *testing.T) {
	fake, r := start(t)
	for i, c := range encodings {
		s := sr.Schema{Schema: c.schema}
		if strings.HasPrefix(c.schema, "syntax") {
			s.Type = sr.TypeProtobuf
		}
		fake.SeedSchema(fmt.Sprint("s", i), 1, i+1, s)
		id := binary.BigEndian.AppendUint32([]byte{0}, uint32(i+1))
		if got := outcome(t, r, append(id, c.bytes...), nil); !expected(got, c.want) {
			t.Errorf("%s, %q: %s; want %s", c.schema, c.bytes, got, c.want)
		}
	}
}

func TestAvroSchemaWithComments(t *testing.T) {
	read, err := avroReader(`/* " */ {"type": "enum", "name": "e", // a comment
		"symbols": ["/* \" // */"]}`, nil)
	if err != nil {
		t.Fatal(err)
	}
	if v, err := read([]byte{0}); v.Text != `/* " // */` {
		t.Errorf("%s, %v", show(&v), err)
	}
}

func TestSchemaIDInHeaderOrAbsent(t *testing.T) {
	fake, r := start(t)
	if _, _, err := fake.RegisterSchema("s", sr.Schema{Schema: `"long"`}); err != nil {
		t.Fatal(err)
	}
	s, _ := fake.GetSchema("s", 1)
	header, err := new(sr.ConfluentHeader).AppendEncodeGUID(nil, s.GUID, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		b, header []byte
		want      string
	}{
		{[]byte{4}, header, `"2"`},
		{[]byte{4}, header[:3], "! the header with the schema ID is malformed"},
		{[]byte(`{"a": 1}`), nil, "unframed"},
		{[]byte{0, 0, 0, 0, 0, 0, 0, 7}, nil, "unknown"},
		{[]byte{0, 0x7f, 0xff, 0xff, 0xff}, nil, "unknown"},
		{[]byte{0, 0x80, 0, 0, 0}, nil, "unknown"},
	} {
		if got := outcome(t, r, c.b, c.header); got != c.want {
			t.Errorf("%q: %s; want %s", c.b, got, c.want)
		}
	}
}

func TestWrongURLIsNoUnknownSchema(t *testing.T) {
	fake, _ := start(t)
	r, err := New(Config{URLs: []string{fake.URL() + "/wrong"}})
	if err != nil {
		t.Fatal(err)
	}
	v, err := r.Read(t.Context(), []byte{0, 0, 0, 0, 1, 2}, nil)
	if err == nil || !strings.Contains(err.Error(), "check the option registry") {
		t.Errorf("%s, %v", show(v), err)
	}
	// A registry answers in the same way for a number that is not a Java integer.
	if got := outcome(t, r, []byte{0, 0x80, 0, 0, 0}, nil); got != "unknown" {
		t.Errorf("the ID 2^31 gives %s", got)
	}
}

func TestLimits(t *testing.T) {
	fake, r := start(t)
	var refs []sr.SchemaReference
	for i := range maxReferences + 1 {
		refs = append(refs, sr.SchemaReference{Name: fmt.Sprint(i), Subject: "int", Version: 1})
	}
	fake.SeedSchema("int", 1, 1, sr.Schema{Schema: `"int"`})
	fake.SeedSchema("most", 1, 2, sr.Schema{Schema: `"long"`, References: refs[1:]})
	fake.SeedSchema("more", 1, 3, sr.Schema{Schema: `"long"`, References: refs})
	fake.SeedSchema("deep", 1, 4, sr.Schema{
		Schema: proto3 + "message A { A a = 1; }", Type: sr.TypeProtobuf,
	})
	deep := func(depth int) (b []byte) {
		for range depth - 1 {
			b = append(binary.AppendUvarint([]byte{0x0a}, uint64(len(b))), b...)
		}
		return append([]byte{4, 0}, b...)
	}
	for _, c := range []struct {
		b    []byte
		want string
	}{
		{[]byte{2, 2}, `"1"`},
		{[]byte{3, 2}, "stops: more than 1000 references"},
		{deep(maxMessageDepth), "a=null"},
		{deep(maxMessageDepth + 1), "recursion depth"},
	} {
		if got := outcome(t, r, append([]byte{0, 0, 0, 0}, c.b...), nil); !expected(got, c.want) {
			t.Errorf("%.100s; want %s", got, c.want)
		}
	}
}

func TestImportsThatTheRegistryKnowsByItself(t *testing.T) {
	text := proto3
	for name := range strings.FieldsSeq(`calendar_period color date datetime dayofweek decimal expr
		fraction interval latlng money month phone_number postal_address quaternion timeofday`) {
		text += `import "google/type/` + name + `.proto"; `
	}
	read, err := protobufReader(text+`import "google/protobuf/timestamp.proto";
		message A { google.type.Interval i = 1; google.protobuf.Timestamp t = 2; }`, nil)
	if err != nil {
		t.Fatal(err)
	}
	v, err := read([]byte("\x00\x0a\x04\x0a\x02\x08\x01"))
	if want := `start_time=google.protobuf.Timestamp(seconds="1"`; !strings.Contains(show(&v), want) {
		t.Errorf("%s, %v", show(&v), err)
	}
}

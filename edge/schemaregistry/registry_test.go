package schemaregistry

import (
	"encoding/binary"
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

// The encodings of real producers are tested in package kafka. These are the unusual and the
// invalid ones.
var encodings = []struct{ schema, bytes, want string }{
	{`"long"`, "\x02", `"1"`},
	{`"long"`, "\x02\x02", "1 bytes follow the value"},
	{`"string"`, "\x10a", "! schema"},
	{`{"type": "array", "items": "long"}`, "\xfe\xff\xff\xff\x0f", "! schema"},
	{`{"type": "nothing"}`, "", "cannot be used"},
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
	{`{"type": "bytes", "logicalType": "big-decimal"}`, "\x06\x02a\x02", `big-decimal "\x02a\x02"`},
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
	{proto3 + `import "registry.go"; message A {}`, "\x00", "does not exist"},
	{nested + "}", "\x04\x00\x00", `A.B(b="0")`},
	{nested + "}", "\x04\x00\x02", `A.B(b="0")`},
	{nested + "message C {} }", "\x04\x00\x02", "may mean C or B"},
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
		v, err := r.Read(t.Context(), append(id, c.bytes...), nil)
		if got := show(v); err != nil || !strings.Contains(got, c.want) {
			t.Errorf("%s, %q: %s, %v; want %s", c.schema, c.bytes, got, err, c.want)
		}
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
		{[]byte{0, 0, 0, 0, 0, 0, 0, 7}, nil, "unframed"},
	} {
		if v, err := r.Read(t.Context(), c.b, c.header); err != nil || show(v) != c.want {
			t.Errorf("%q: %s, %v; want %s", c.b, show(v), err, c.want)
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
		{[]byte{3, 2}, "more than 1000 references"},
		{deep(maxMessageDepth), "a=null"},
		{deep(maxMessageDepth + 1), "recursion depth"},
	} {
		v, err := r.Read(t.Context(), append([]byte{0, 0, 0, 0}, c.b...), nil)
		if err != nil || !strings.Contains(show(v), c.want) {
			t.Errorf("%.100s, %v; want %s", show(v), err, c.want)
		}
	}
}

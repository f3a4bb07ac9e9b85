package decode_test

import (
	"strings"
	"testing"

	"weir/edge/decode"
	"weir/edge/frame"
	"weir/edge/record"
	"weir/edge/settings"
)

func TestWideNumericsAreExact(t *testing.T) {
	long := "0." + strings.Repeat("123456789", 6)
	const text = `"type": "string"`
	for _, c := range []struct{ column, schema, v, want string }{
		{"numeric", text, `"` + long + `"`, long},
		{"numeric", text, `"NaN"`, "NaN"},
		{
			"numeric", cents, `"AQAAAAAAAAAAAAAAAAAAAAAA"`,
			"871122859317602466466238995025326621327.36",
		},
		{"numeric(50,3)", text, `"1.5"`, "1.500"},
		{"numeric(50,3)", text, `"1.0005"`, "! would round"},
		{"numeric(5,-2)", `"type": "int32"`, "1200", "1200"},
		{"numeric(5,-2)", `"type": "int32"`, "1250", "! would round"},
		{"int4range", text, `"(1,5]"`, "[2,6)"},
	} {
		rule, _ := frame.Parse("json")
		s, err := decode.New(rule, &settings.Source{Name: "s"}, "", schema(t, "v "+c.column))
		if err != nil {
			t.Fatal(err)
		}
		got := row(t, s, record.Record{Body: []byte(wrapped(c.schema, c.v))}, 1)
		if !matches(got, c.want) {
			t.Errorf("%s as %s: %s, want %s", c.v, c.column, got, c.want)
		}
	}
}

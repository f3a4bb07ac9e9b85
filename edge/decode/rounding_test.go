package decode_test

import (
	"strings"
	"testing"

	"weir/edge/record"
	"weir/edge/settings"
	"weir/stream/value"
)

func TestValuesAreRoundedOnlyOnRequest(t *testing.T) {
	for _, c := range []struct{ rule, column, fits, rounds, want string }{
		{"json", "numeric(8,1)", `{"v": 2.70}`, `{"v": 2.75}`, "2.8"},
		{"json", "numeric(8,1)[]", `{"v": [[2.7]]}`, `{"v": [[2.75]]}`, "{{2.8}}"},
		{"json", "date", `{"v": "2026-01-02"}`, `{"v": "2026-01-02 10:00"}`, "2026-01-02"},
		{"csv columns=v", "numeric(8,1)", "2.70", "2.75", "2.8"},
		{"text", "real", "0.1", "0.123456789", "0.12345679"},
		{"json epoch=us", "timestamptz", `{"v": 1.0}`, `{"v": 1.2}`, "1970-01-01 00:00:00.000001+00"},
	} {
		decode := func(rule, body string) string {
			d, err := build(t, rule, settings.Source{}, "v "+c.column)
			if err != nil {
				t.Fatal(err)
			}
			return row(t, d, record.Record{Body: []byte(body)}, 1)
		}
		fits, refused := decode(c.rule, c.fits), decode(c.rule, c.rounds)
		rounded := decode(c.rule+" round", c.rounds)
		if fits[0] == '!' || !matches(refused, "! add round") || rounded != c.want {
			t.Errorf("%+v: %s; %s; %s", c, fits, refused, rounded)
		}
	}
}

func TestNestedArraysAreDimensions(t *testing.T) {
	nest := func(n int, brackets string) string {
		return strings.Repeat(brackets[:1], n) + "1" + strings.Repeat(brackets[1:], n)
	}
	for _, c := range []struct{ column, v, want string }{
		{"text[]", `[["a", "b"], [null, "d"]]`, "{{a,b},{NULL,d}}"},
		{"text[]", `[["a", "b"], ["c"]]`, "! differ in shape"},
		{"text[]", `[["a"], null]`, "! differ in shape"},
		{"text[]", `[["a"], "b"]`, "! column v"},
		{"jsonb[]", `[[1], [2, 3]]`, `{[1],"[2, 3]"}`},
		{"integer[]", nest(value.MaxDims, "[]"), nest(value.MaxDims, "{}")},
		{"integer[]", nest(value.MaxDims+1, "[]"), "! dimensions"},
	} {
		for _, rule := range []string{"json", "flattened"} {
			d, err := build(t, rule, settings.Source{}, "v "+c.column)
			if err != nil {
				t.Fatal(err)
			}
			got := row(t, d, record.Record{Body: []byte(`{"v": ` + c.v + "}")}, 1)
			if !matches(got, c.want) {
				t.Errorf("%s: %s as %s: %s, want %s", rule, c.v, c.column, got, c.want)
			}
		}
	}
}

func TestEpochWithoutDigitsIsNot1970(t *testing.T) {
	d, err := build(t, "json epoch=s", settings.Source{}, "at timestamp with time zone")
	if err != nil {
		t.Fatal(err)
	}
	for _, body := range []string{`{"at":""}`, `{"at":"-"}`, `{"at":"."}`} {
		if got := row(t, d, record.Record{Body: []byte(body)}, 1); strings.HasPrefix(got, "1970") {
			t.Errorf("%s becomes %s", body, got)
		}
	}
}

package decode_test

import (
	"fmt"
	"strings"
	"testing"

	"weir/edge/record"
	"weir/edge/settings"
)

func TestRoundedFieldIsReportedOrRefused(t *testing.T) {
	for rule, records := range map[string][2]string{
		"json":              {`{"price": 2.7}`, `{"price": 2.75}`},
		"csv columns=price": {"2.70", "2.75"},
	} {
		fits, rounds := record.Record{Body: []byte(records[0])}, record.Record{Body: []byte(records[1])}
		d, err := build(t, rule, settings.Source{}, "price numeric(8,1)")
		if err != nil {
			t.Fatal(err)
		}
		var log []string
		d.Log = func(format string, args ...any) { log = append(log, fmt.Sprintf(format, args...)) }
		for range 10 {
			if got := row(t, d, fits, 1) + " " + row(t, d, rounds, 1); got != "2.7 2.8" {
				t.Fatalf("%s: %s", rule, got)
			}
		}
		if len(log) != 2 || !strings.Contains(log[1],
			`rounds "2.75" to 2.8 (rounded values so far: 10)`) {
			t.Errorf("%s: the log has %q", rule, log)
		}
		if d, err = build(t, rule+" exact", settings.Source{}, "price numeric(8,1)"); err != nil {
			t.Fatal(err)
		}
		got := row(t, d, rounds, 1) + "; " + row(t, d, fits, 1)
		if got != `! column price: "2.75" would be rounded to 2.8; 2.7` {
			t.Errorf("%s exact: %s", rule, got)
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

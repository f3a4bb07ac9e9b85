package pgcatalog

import (
	"strings"
	"testing"

	"weir/stream/catalog"
	"weir/stream/value"
)

func TestStreamsAreListedWithOptionsAndWatermarks(t *testing.T) {
	s := testSource()
	_, err := s.Catalog().Create(&catalog.Relation{
		Name: "clicks", Kind: catalog.Stream, Owner: "ann", Version: 1,
		Columns:    []catalog.Column{{Name: "at", Type: value.Of(value.TimestampTZ)}},
		Watermarks: []catalog.Watermark{{DelayMicros: 60e6, Global: true}},
		Retention:  catalog.Retention{Micros: 2 * value.MicrosPerDay},
	})
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{
		streamsName:    "public|clicks|2 days|||f",
		watermarksName: "public|clicks|at|00:01:00|t",
	} {
		cat, views := Overlay("TABLE "+name, s)
		var got []string
		for _, d := range views[cat.Lookup(name).ID].Rows()[0] {
			if d == value.NullDatum {
				got = append(got, "")
			} else {
				got = append(got, string(value.AppendText(nil, d)))
			}
		}
		if text := strings.Join(got, "|"); text != want {
			t.Errorf("%s: %s, want %s", name, text, want)
		}
	}
}

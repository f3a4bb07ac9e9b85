package catalog

import (
	"reflect"
	"testing"
)

func TestOptionsSurviveEncoding(t *testing.T) {
	first := Options(nil).With("zone", "UTC").With("idle", "5")
	second := first.With("zone", "Asia/Tokyo").With("on_error", "fail").With("idle", "")
	if want := (Options{{"idle", "5"}, {"zone", "UTC"}}); !reflect.DeepEqual(first, want) {
		t.Fatalf("With changed its receiver to %v", first)
	}
	r := &Relation{ID: FirstUserID, Kind: Table, Name: "t", Version: 1, Options: second}
	got, err := DecodeDefinition(AppendDefinition(nil, r))
	if err != nil {
		t.Fatal(err)
	}
	if o := got.Options; len(o) != 2 || o.Get("zone") != "Asia/Tokyo" || o.Get("idle") != "" {
		t.Fatalf("decoded %v", got.Options)
	}
	r.Options = Options{{"b", "1"}, {"a", "1"}}
	if _, err := DecodeDefinition(AppendDefinition(nil, r)); err == nil {
		t.Fatal("options out of order were accepted")
	}
}

package catalog_test

import (
	"encoding/hex"
	"reflect"
	"testing"

	"weir/stream/catalog"
	"weir/stream/value"
)

// typescript/test/definition.test.js decodes the same bytes.
func TestExclusionAndNotValidAreEncoded(t *testing.T) {
	want := &catalog.Relation{
		ID: 1024, Kind: catalog.Table, Name: "t", Version: 1, Storage: 1,
		Columns: []catalog.Column{{Name: "a", Type: value.Of(value.Int4)}},
		Checks:  []catalog.Check{{Name: "c", Expr: []byte{1}, NotValid: true}},
		Uniques: []catalog.Unique{{
			ID: 1025, Name: "x", Columns: []int{0}, Keys: []catalog.IndexColumn{{}},
			Exclusion: catalog.Exclusion{Method: "gist", Overlap: 1},
		}},
		References: []catalog.Reference{{ID: 1026, Name: "f", Columns: []int{0}, To: []int{0}}},
		Options:    catalog.Options{{Name: "o", Value: "v"}},
	}
	b := catalog.AppendDefinition(nil, want)
	if text := hex.EncodeToString(b); text != exclusionLeaf {
		t.Error(text)
	}
	if got, err := catalog.DecodeDefinition(b); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v", got, err)
	}
}

const exclusionLeaf = "040000040002000000000101740000010161030000000000000000000000000000000000" +
	"000000000000000000000000000000000000000000000000000000000101630001010000" +
	"0000000000000000000100000000280001000004010178010000a0010000000467697374" +
	"010100000402016601000000000001000000000000000000000000010001016f0176"

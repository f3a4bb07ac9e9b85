package attestation

import (
	"bytes"
	"errors"
	"reflect"
	"testing"

	"weir/app/outcome"
	"weir/app/rules"
	"weir/internal/fuzztest"
)

var sample = &Document{
	SQL: "TABLE bills", Role: "customers", Subject: "acme/ann", Path: []string{"acme", "public"},
	Settings: []Setting{{"timezone", "UTC"}},
	Policies: []Policy{{"acme", "bills", "customers", []string{"own"}}},
	Uses:     []Object{{"materialized view", "acme", "bills", "acme"}},
	Failed:   []Caveat{{"acme", "bills", new(uint64(2))}},
	Late:     []Caveat{{"acme", "bills", nil}},
	Expired:  []Caveat{{"acme", "calls", new(uint64(7))}},
	Links:    []string{"north"}, LinkProblems: []string{"north is copying"},
	Models: []Model{{[32]byte{1}, ""}, {[32]byte{2}, "bills"}},
	Rules: rules.Rules{Hash: [32]byte{3}, Objects: []rules.Rule{{
		Kind: "view", Schema: "acme", Name: "bills", Owner: "both", SQL: "CREATE", Formula: true,
		Decides: true, Members: []string{"a", "b"}, Approvals: 2, Height: 9, Proposals: []int64{4},
		Approvers: []string{"a", "b"}, Final: true,
		Earlier: []rules.Formula{{SQL: "CREATE", Height: 3, Approvers: []string{"a"}}},
		Writers: []rules.Writer{{Role: "", Through: "pay"}, {Role: "a"}},
	}}, Computes: true},
	Columns: []outcome.Column{{Name: "n", Type: "integer"}, {Name: "s", Type: "text"}},
	Rows:    [][]*string{{new("1"), nil}, {nil, new("")}},
}

func TestDocumentDecodes(t *testing.T) {
	if got, err := Decode(sample.Encode()); err != nil || !reflect.DeepEqual(got, sample) {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestIrregularDocumentsAreRefused(t *testing.T) {
	with := func(tag string, texts ...string) []byte {
		e := encoder{sample.Encode()}
		e.add(tag, texts...)
		return e.b
	}
	whole := sample.Encode()
	for name, b := range map[string][]byte{
		"empty": nil, "cut": whole[:len(whole)-1], "short row": with("row", "1"),
		"second query": with("query", "SELECT 1"), "late caveat": with("link", "south"),
		"record without a tag": append(bytes.Clone(whole), 0, 0, 0, 0),
	} {
		if _, err := Decode(b); !errors.Is(err, ErrMalformed) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := Decode(with("caveat of a later version")); !errors.Is(err, ErrUnknown) {
		t.Error(err)
	}
}

func FuzzDecode(f *testing.F) {
	fuzztest.Canonical(f, func(b []byte) ([]byte, bool) {
		d, err := Decode(b)
		if err != nil {
			return nil, false
		}
		return d.Encode(), true
	}, sample.Encode())
}

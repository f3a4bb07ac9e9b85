package demo

import (
	"os"
	"strings"
	"testing"

	"weir/edge/decode"
)

// TestMeters checks that all records of the example have valid signatures.
func TestMeters(t *testing.T) {
	m, err := newMeters()
	if err != nil {
		t.Fatal(err)
	}
	keys := map[string]*decode.Key{}
	for _, k := range m.keys {
		if keys[k[0]] != nil {
			t.Errorf("meter %s has two keys", k[0])
		}
		if keys[k[0]], err = decode.ParseKey(k[1]); err != nil {
			t.Fatal(err)
		}
	}
	if m.real != 7 || len(m.records) != m.real+ownMeters*ownSessions {
		t.Errorf("%d records, %d of real meters", len(m.records), m.real)
	}
	for _, text := range m.records {
		r, err := decode.ParseOCMF(text)
		if err != nil {
			t.Fatal(err)
		}
		if err := r.Verify(keys[r.Payload.Meter()]); err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// TestPageShowsTheViews checks that docs/guides/charging.md quotes the current views.
func TestPageShowsTheViews(t *testing.T) {
	page, err := os.ReadFile("../../docs/guides/charging.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, view := range []string{
		createReadings, createSessions, createCharges, createSettlement, createDriverBills,
	} {
		if !strings.Contains(string(page), view+";\n") {
			t.Errorf("docs/guides/charging.md lacks %s as it is:\n%s", headline(view), view)
		}
	}
}

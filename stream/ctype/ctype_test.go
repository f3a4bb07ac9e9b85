package ctype

import (
	"crypto/sha256"
	"fmt"
	"testing"
	"unicode/utf8"
)

// TestTablesArePinned guards against changes to the tables, on which stored plans depend. The tests
// of package regex compare the tables with PostgreSQL.
func TestTablesArePinned(t *testing.T) {
	const want = "8be97fb7ac44e2f97a265dc7b1471273d17f419e340d105bae22a94192ff9c8e"
	if got := fmt.Sprintf("%x", sha256.Sum256([]byte(packed))); got != want {
		t.Errorf("ctype.bin has changed to %s", got)
	}
}

func TestNoCaseAboveLastCased(t *testing.T) {
	for r := rune(lastCased); r <= utf8.MaxRune; r++ {
		if ToLower(r) != r || ToUpper(r) != r {
			t.Fatalf("%U has another case, which OneWay does not look for", r)
		}
	}
}

package regex

import (
	"strings"
	"testing"
)

// TestNestedRepetitionsCompileInLinearTime is a regression test: each level of nesting used to
// double the tree, or multiply the iterations that emit no instruction.
func TestNestedRepetitionsCompileInLinearTime(t *testing.T) {
	nested := func(core, end string) string {
		return strings.Repeat("(", 90) + core + strings.Repeat(end, 90)
	}
	if _, err := Compile(nested("a", ")+"), ""); err != errProgram {
		t.Errorf("repeated groups: %v", err)
	}
	if re, err := Compile(nested("", "){255}"), ""); err != nil || len(re.prog) != 0 {
		t.Errorf("repeated empty groups: %v", err)
	}
}

package demo

import (
	"os"
	"strings"
	"testing"
)

// TestPageShowsTheProcedure checks that docs/guides/clearing.md quotes the current rules. The tests
// of the manual run the demo itself.
func TestPageShowsTheProcedure(t *testing.T) {
	page, err := os.ReadFile("../../docs/guides/clearing.md")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(page), "```sql\n"+clearingRules+";\n```") {
		t.Errorf("docs/guides/clearing.md lacks the rules as they are:\n%s", clearingRules)
	}
}

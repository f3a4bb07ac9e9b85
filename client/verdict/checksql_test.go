package verdict

import (
	"strings"
	"testing"

	"weir/client/verify"
	"weir/protocol"
	"weir/stream/plan"
)

// The SQL text of a file may specify only the height that is proven.
func TestCheckSQLHeight(t *testing.T) {
	vectors := golden(t)
	v := vectors.Evidence[0]
	root := vectors.root(t, v.Root)
	rep, err := verify.Verify(unhex(t, v.File), root, verify.Options{})
	if err != nil {
		t.Fatal(err)
	}
	q, err := bindText(rep, protocol.Rules{})
	if err != nil {
		t.Fatal(err)
	}
	want := plan.Encode(q.Plan)
	for suffix, says := range map[string]string{
		"":                   "",
		" AS OF HEIGHT 100":  "",
		" AS OF HEIGHT 99":   "it asks for height 99, but the file proves height 100",
		" AS OF HEIGHT 101":  "it asks for height 101, but the file proves height 100",
		" AS OF HEIGHT 0":    "it asks for height 0",
		" LIMIT 1":           "it gives another plan",
		"; SELECT 1":         "not exactly one statement",
		" AS OF HEIGHT 1e2":  "invalid height",
		" AS OF HEIGHT -100": "syntax error",
	} {
		asked := *rep
		asked.SQL += suffix
		err := checkSQL(&asked, want)
		if says == "" && err != nil ||
			says != "" && (err == nil || !strings.Contains(err.Error(), says)) {
			t.Errorf("%s: %v, want %q", suffix, err, says)
		}
	}
}

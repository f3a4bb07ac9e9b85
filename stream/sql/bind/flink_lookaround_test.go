package bind_test

import (
	"os"
	"strings"
	"testing"
)

// The file has random patterns, and the results of java.util.regex, which Flink calls.
func TestLookaroundAgreesWithJava(t *testing.T) {
	file, err := os.ReadFile("testdata/flink/lookaround.tsv")
	if err != nil || len(file) == 0 {
		t.Fatal("no cases: ", err)
	}
	for line := range strings.Lines(string(file)) {
		expression, want, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		if got, err := evalInBerlin(t, expression); err != nil || got != want {
			t.Errorf("%s = %s, %v; want %s", expression, got, err, want)
		}
	}
}

package longtest

import (
	"os"
	"testing"
)

// Enabled reports whether WEIR_LONG_TESTS is 1. Only then may a test assert an upper bound on time.
func Enabled() bool { return os.Getenv("WEIR_LONG_TESTS") == "1" }

// Require skips the test unless long tests are enabled. why explains what makes it long.
func Require(t testing.TB, why string) {
	t.Helper()
	if _, benchmark := t.(*testing.B); !benchmark && !Enabled() {
		t.Skipf("%s: run scripts/test-long, or set WEIR_LONG_TESTS=1", why)
	}
}

// Choose returns the size of a search for the kind of run.
func Choose(short, long int) int {
	if Enabled() {
		return long
	}
	return short
}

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

// All reports whether the slowest of the long tests are enabled too.
func All() bool { return Enabled() && os.Getenv("WEIR_ALL_TESTS") == "1" }

// RequireAll is Require for a test that is too slow to run on every commit.
func RequireAll(t testing.TB, why string) {
	t.Helper()
	if _, benchmark := t.(*testing.B); !benchmark && !All() {
		t.Skipf("%s: run scripts/test-long", why)
	}
}

// Choose returns the size of a search for the kind of run.
func Choose(short, full int) int {
	if All() {
		return full
	}
	return short
}

package long

import (
	"os"
	"testing"
)

// Test skips the test unless WEIR_LONG_TESTS is 1. why says what makes it long.
func Test(t testing.TB, why string) {
	t.Helper()
	if _, benchmark := t.(*testing.B); !benchmark && os.Getenv("WEIR_LONG_TESTS") != "1" {
		t.Skipf("%s: run scripts/test-long, or set WEIR_LONG_TESTS=1", why)
	}
}

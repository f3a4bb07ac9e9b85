package longtest

import (
	"hash/adler32"
	"os"
	"strconv"
	"strings"
	"testing"
)

// Enabled reports whether WEIR_LONG_TESTS is 1. Only then may a test assert an upper bound on time.
func Enabled() bool { return os.Getenv("WEIR_LONG_TESTS") == "1" }

// Runs reports whether t may do long work: long tests are enabled, and it has its turn.
func Runs(t testing.TB) bool { return Enabled() && hasTurn(t) }

// Require skips the test unless long tests are enabled. why explains what makes it long.
func Require(t testing.TB, why string) {
	t.Helper()
	if _, benchmark := t.(*testing.B); !benchmark && !Runs(t) {
		t.Skipf("%s: run scripts/test-long, or set WEIR_LONG_TESTS=1 without WEIR_TEST_TURN", why)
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

// turns is the number of shares into which WEIR_TEST_TURN divides the long tests.
const turns = 4

// turn is the value of that variable. It is removed, because a test that starts the test binary
// again must get what it asks for.
var turn = func() string {
	defer os.Unsetenv("WEIR_TEST_TURN")
	return os.Getenv("WEIR_TEST_TURN")
}()

// hasTurn reports whether the top-level test of t belongs to the share that is to run.
func hasTurn(t testing.TB) bool {
	n, err := strconv.ParseUint(turn, 10, 64)
	name, _, _ := strings.Cut(t.Name(), "/")
	return err != nil || n%turns == uint64(adler32.Checksum([]byte(name)))%turns
}

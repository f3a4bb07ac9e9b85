package writeset_test

import (
	"testing"

	"weir/testnet/abcisim"
)

// TestScripts runs the scenarios on privileges, sequences and reads of a transaction's own writes.
func TestScripts(t *testing.T) { abcisim.RunScripts(t, "testdata") }

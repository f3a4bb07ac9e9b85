package execute_test

import (
	"testing"

	"weir/testnet/abcisim"
)

// TestScripts runs the scenarios on metering, atomic batches and the life cycle of views.
func TestScripts(t *testing.T) { abcisim.RunScripts(t, "testdata") }

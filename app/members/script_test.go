package members_test

import (
	"testing"

	"weir/testnet/abcisim"
)

// TestScripts runs the scenarios on roles, votes, elections, stake and upgrades.
func TestScripts(t *testing.T) { abcisim.RunScripts(t, "testdata") }

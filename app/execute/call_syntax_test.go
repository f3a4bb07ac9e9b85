package execute_test

import (
	"strings"
	"testing"

	"weir/testnet/abcisim"
)

func TestCallIgnoresNoClause(t *testing.T) {
	x := abcisim.SingleNode(t)
	for _, c := range [][2]string{
		{"CALL mine.transfer('weir', 1)", "42883"},
		{"CALL transfer(DISTINCT 'weir', 1)", "42809"},
		{"CALL transfer('weir', 1 ORDER BY 1)", "42809"},
	} {
		if got := x.Exec(c[0], false); !strings.Contains(got, c[1]) {
			t.Errorf("%s: %s", c[0], got)
		}
	}
}

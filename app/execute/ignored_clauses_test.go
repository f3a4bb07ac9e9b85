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

func TestAsofJoinAfterNullifIsNoPlainJoin(t *testing.T) {
	x := abcisim.SingleNode(t)
	x.MustExec(`CREATE TABLE l (k int, t int); CREATE TABLE r (k int, t int);
		INSERT INTO l VALUES (1, 5); INSERT INTO r VALUES (1, 1), (1, 2);
		CREATE MATERIALIZED VIEW v AS
			SELECT nullif(r.t, 0) AS n FROM l ASOF JOIN r ON l.k = r.k AND l.t >= r.t`)
	if x.Block(nil); x.StoredRows("v") != 1 {
		t.Error(x.Query("TABLE v"))
	}
}

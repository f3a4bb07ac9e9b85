package abcisim

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"weir/client/verify"
	"weir/node/evidence"
)

// joinWithConstant generates a join in which a condition may fix a key of either side.
func (g pathQueries) joinWithConstant() string {
	join := func() string {
		return pick(g.Rand, " JOIN ", " JOIN ", " JOIN ", " LEFT JOIN ", " RIGHT JOIN ", " FULL JOIN ")
	}
	small := pick(g.Rand, "few", "(SELECT id, n::bigint, s FROM few WHERE n = 17)",
		"(SELECT max(id), n, min(s) FROM few WHERE n = 4 GROUP BY n)",
		"(SELECT 1, max(n), min(s) FROM few WHERE n = 5)",
		"(SELECT id, n + 1, s FROM few WHERE n = 4)",
		"(SELECT x.id, y.n, y.s FROM few x LEFT JOIN few y ON x.id = y.id AND y.n = 4)")
	from := small + " f (id, n, s)" + join() + "t ON " +
		pick(g.Rand, "t.k1 = n", "t.a = n", "t.k1 = n AND t.k2 = s", "t.c = n")
	if g.IntN(2) == 0 {
		from += join() + "t u ON " + pick(g.Rand, "u.k1 = t.k1", "u.k1 = n", "u.k1 = t.a")
	}
	return "SELECT id, n, t.k1, t.k2, count(*) FROM " + from + " WHERE " + pick(g.Rand,
		"n = 4", "17 = n", "t.k1 = 4", "t.a = 17", "t.a = 5000000000", "n = 4 AND s = 'x1'",
		"n = 4 OR id = 2", "n IS NULL", "n = NULL", "t.c = 1.0", "true",
		"n = 4 AND t.k1 NOT IN (SELECT a FROM t WHERE k1 = 2)",
		"n = 17 AND EXISTS (SELECT FROM t v WHERE v.k1 = n)",
		"n = 17 AND NOT EXISTS (SELECT FROM t v WHERE v.k1 = n AND v.a = 1)") + " GROUP BY 1, 2, 3, 4"
}

// TestConstantsCrossJoinsInProofs compares proven answers with the oracle over all rows.
func TestConstantsCrossJoinsInProofs(t *testing.T) {
	g := pathQueries{rand.New(rand.NewPCG(1, 38))}
	x, s, joined := pathTables(t, g, 5), newSigner(), 0
	snap := x.Snapshot()
	header := s.sign(snap)
	prove := func(text string) (e *verify.Evidence, check func() (string, int, error)) {
		e, err := evidence.Of(snap, queryAs(t, snap, text, x.reading()), text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		e.ChainID, e.Chain.Final = "sim", header
		return e, func() (answer string, size int, err error) {
			file, err := verify.Build(e)
			if err != nil {
				return "", 0, err
			}
			rep, err := verify.Verify(file, s.root(), verify.Options{})
			if err != nil {
				return "", 0, err
			}
			return fmt.Sprint(rep.Answer.Rows), len(file), nil
		}
	}
	for range 300 {
		text := g.joinWithConstant()
		e, check := prove(text)
		want := x.overAllRows(queryAs(t, snap, text, x.reading()).Plan)
		if got, _, err := check(); err != nil || got != want {
			t.Fatalf("%s: %v\n%.500s\nwant %.500s", text, err, got, want)
		}
		if e.Joined {
			joined++
			e.Joined = false
			if _, _, err := check(); err == nil {
				t.Fatalf("%s: the proof verifies without its flag", text)
			}
		}
	}
	if joined < 50 {
		t.Errorf("a constant has crossed a join in only %d proofs", joined)
	}

	size := func(where string) int {
		_, check := prove("SELECT a FROM few JOIN t ON k1 = n WHERE " + where)
		_, n, _ := check()
		return n
	}
	if once, twice := size("n = 4"), size("n = 4 AND k1 = 4"); once == 0 || once > twice {
		t.Errorf("the proof has %d bytes, but %d with the constant for both sides", once, twice)
	}
}

package sqltest_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"weir/internal/longtest"
	"weir/node/nodetest"
	"weir/protocol"
	"weir/stream/streamtest/postgres"
)

// randomNumeric returns a literal that is nearly wide, long or special.
func randomNumeric(r *rand.Rand) string {
	digits := func(lengths ...int) string {
		b := make([]byte, lengths[r.IntN(len(lengths))])
		set := []string{"0123456789", "09", "0", "9"}[r.IntN(7)%4]
		for i := range b {
			b[i] = set[r.IntN(len(set))]
		}
		return string(b)
	}
	sign := []string{"", "", "-"}[r.IntN(3)]
	switch r.IntN(12) {
	case 0:
		return []string{"NaN", "Infinity", "-Infinity", "0", "1", "-1", "2", "10", "0.5"}[r.IntN(9)]
	case 1:
		return "1." + digits(0, 20, 50) + digits(1, 3)
	case 2, 3:
		return fmt.Sprintf("%s%de%d", sign, r.IntN(1000), r.IntN(200)-100)
	case 4, 5, 6, 7:
		return fmt.Sprintf("%s%d.%s", sign, r.IntN(1+r.IntN(300)), digits(0, 0, 1, 2, 7))
	}
	return sign + "0" + digits(0, 1, 19, 37, 38, 39, 80, 400) + "." +
		digits(0, 1, 19, 38, 39, 80, 1100)
}

// TestNumericsEqualPostgres compares the digits and scale of each operation on random operands.
func TestNumericsEqualPostgres(t *testing.T) {
	pg := postgres.StartServer(t).Connect(t, "postgres")
	c, _ := writeRoutes(t, protocol.Newest)
	operations := strings.Fields(`a+b a-b a*b a/b a%b div(a,b) a<b a=b gcd(a,b) lcm(a,b) sqrt(a)
		exp(a) ln(a) log(a) log(a,b) a^b a^n round(a,n) trunc(a,n) ceil(a) floor(a) -a trim_scale(a)
		min_scale(a) a::numeric(60,20) a::numeric(20,2) a::int8 a::float8 a::real a::float8::numeric
		width_bucket(a,-b,b,7) to_char(a,'9.999EEEE') to_jsonb(a)
		(SELECT(sum(x),avg(x),stddev(x),var_pop(x))FROM(VALUES(a),(b),(a))v(x))`)
	r, differences := rand.New(rand.NewPCG(1, 1)), 0
	for range longtest.Choose(60, 600) {
		from := fmt.Sprintf(" FROM (VALUES ('%s'::numeric, '%s'::numeric, %d)) t (a, b, n)",
			randomNumeric(r), randomNumeric(r), r.IntN(130)-50)
		for _, op := range operations {
			text := "SELECT " + op + from
			want, got := nodetest.AnswerOrState(t, pg, text), nodetest.AnswerOrState(t, c, text)
			if whole, _, _ := strings.Cut(want, "."); got == want || got == "22003" && len(whole) > 4000 {
				continue
			}
			if t.Errorf("%s\n got %s\nwant %s", text, got, want); differences == 20 {
				t.FailNow()
			}
			differences++
		}
	}
}

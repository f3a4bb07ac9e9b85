package columns

import (
	"math/rand"
	"reflect"
	"testing"

	"weir/stream/zonemap"
)

// TestSelectEqualsLoad reuses one buffer for chunks that are in the ledger, in a file or in memory.
func TestSelectEqualsLoad(t *testing.T) {
	need, buf := []int{4, 3, 2, 1, 0}, &zonemap.Buffer{}
	for seed := range int64(120) {
		s, r := randomRows(seed, []int{1, 513, 1100}[seed/4%3]), rand.New(rand.NewSource(seed))
		c := open(t, &folder{}, []int64{0, 40_000, 1 << 30}[r.Intn(3)], 1<<30)
		for round := range 5 {
			want, rows := s.rows.Project(need), []int32(nil)
			for i := round % 2 * r.Intn(want.Len); round%2 == 1 && i < want.Len; i += 1 + r.Intn(90) {
				rows = append(rows, int32(i))
			}
			if rows != nil {
				want = want.Select(rows)
			}
			got, err := zonemap.Select(s.chunk(c, 1), need, rows, buf)
			if err != nil {
				t.Fatal(err)
			}
			got.Check()
			gotRows, gotWeights := got.Rows()
			wantRows, wantWeights := want.Rows()
			if !reflect.DeepEqual(gotRows, wantRows) || !reflect.DeepEqual(gotWeights, wantWeights) {
				t.Fatalf("seed %d, round %d: the rows differ", seed, round)
			}
		}
	}
}

package tx

import "testing"

func TestLimitsOfSmallTransactions(t *testing.T) {
	for excess := range uint64(2) {
		for _, s := range []Size{
			{Operations: 1, Rows: SmallRows + excess},
			{Operations: 2, Bytes: 2*SmallOperationBytes + excess},
			{Operations: 2, Bytes: 100, Unpacked: 2*SmallOperationBytes + excess},
			{Operations: 500, Bytes: SmallBytes + excess, Declared: 500 * UndeclaredWork},
			{Operations: 3, Declared: 3*SmallOperationWork + excess},
		} {
			if s.Small() != (excess == 0) {
				t.Errorf("%+v: small is %v", s, s.Small())
			}
		}
	}
}

func TestShareFollowsTheClosestLimit(t *testing.T) {
	for s, want := range map[Size]int64{
		{}:                                1,
		{Bytes: 500, Rows: 10}:            WholeBlock / 2,
		{Bytes: 10, Unpacked: 1000}:       WholeBlock / BlockGrowth,
		{Bytes: 10, Rows: 5, Declared: 5}: WholeBlock / 10,
		{Declared: 1 << 62}:               WholeBlock,
	} {
		if got := s.Share(1000, 100); got != want {
			t.Errorf("%+v: %d, want %d", s, got, want)
		}
	}
}

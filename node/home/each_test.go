package home

import (
	"sync/atomic"
	"testing"
)

func TestEachNested(t *testing.T) {
	const n = 20
	var calls [n][n]atomic.Int32
	Each(n, func(i int) { Each(i, func(j int) { calls[i][j].Add(1) }) })
	for i := range n {
		for j := range n {
			if got := calls[i][j].Load(); got > 1 || (got == 1) != (j < i) {
				t.Errorf("%d calls for %d, %d", got, i, j)
			}
		}
	}
}

package load

import (
	"math"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
)

func TestExtremeDecimalScaleNeitherHangsNorPanics(t *testing.T) {
	for scale, want := range map[int]string{
		-2:                "-15e2",
		1:                 "-1.5",
		widestDecimal:     "-0." + strings.Repeat("0", widestDecimal-2) + "15",
		widestDecimal + 1: "-15e-77",
		math.MaxInt32:     "-15e-2147483647",
	} {
		got := decimalFormatter(parquet.Int32, scale)(nil, parquet.Int32Value(-15))
		if string(got) != want {
			t.Errorf("scale %d: %s, want %s", scale, got, want)
		}
	}
}

package load

import (
	"fmt"
	"strconv"
	"strings"
)

// FORMER PACKAGE share reads how many bad rows a load may leave out: a number, or a share of all
// rows.
//
// It keeps no count itself.

// toleranceShare is a number of rows, or a share of them. The zero Share is no limit.
type toleranceShare struct {
	limited bool
	rows    int
	percent float64
}

// parseTolerance reads a number, such as 100, or a share, such as 0.5%.
func parseTolerance(text string) (s toleranceShare, err error) {
	s.limited = true
	if share, ok := strings.CutSuffix(text, "%"); ok {
		s.percent, err = strconv.ParseFloat(share, 64)
		if err != nil || !(s.percent > 0 && s.percent < 100) {
			return toleranceShare{}, fmt.Errorf("%q is not between 0%% and 100%%", text)
		}
		return s, nil
	}
	if s.rows, err = strconv.Atoi(text); err != nil || s.rows < 0 {
		return toleranceShare{}, fmt.Errorf("%q is neither a number of rows nor a percentage such as 1%%",
			text)
	}
	return s, nil
}

func (s toleranceShare) String() string {
	if s.percent > 0 {
		return strconv.FormatFloat(s.percent, 'f', -1, 64) + "% of the rows"
	}
	return strconv.Itoa(s.rows) + " rows"
}

// Below reports whether bad rows are more than the share of them and the good ones.
func (s toleranceShare) Below(bad, good int) bool {
	if s.percent > 0 {
		return float64(bad)*100 > s.percent*float64(bad+good)
	}
	return s.limited && bad > s.rows
}

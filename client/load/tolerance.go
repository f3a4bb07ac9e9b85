package load

import (
	"fmt"
	"strconv"
	"strings"
)

// Tolerance is the number of bad rows that a load may skip, either as a count or as a percentage of
// all rows. The zero value means no limit.
type Tolerance struct {
	limited bool
	rows    int
	percent float64
}

// ParseTolerance parses a row count, such as 100, or a percentage, such as 0.5%.
func ParseTolerance(text string) (s Tolerance, err error) {
	s.limited = true
	if share, ok := strings.CutSuffix(text, "%"); ok {
		s.percent, err = strconv.ParseFloat(share, 64)
		if err != nil || !(s.percent > 0 && s.percent < 100) {
			return Tolerance{}, fmt.Errorf("%q is not between 0%% and 100%%", text)
		}
		return s, nil
	}
	if s.rows, err = strconv.Atoi(text); err != nil || s.rows < 0 {
		return Tolerance{}, fmt.Errorf("%q is neither a number of rows nor a percentage such as 1%%",
			text)
	}
	return s, nil
}

func (s Tolerance) String() string {
	if s.percent > 0 {
		return strconv.FormatFloat(s.percent, 'f', -1, 64) + "% of the rows"
	}
	return strconv.Itoa(s.rows) + " rows"
}

// Exceeded reports whether the number of bad rows exceeds the tolerance, given the number of good
// rows.
func (s Tolerance) Exceeded(bad, good int) bool {
	if s.percent > 0 {
		return float64(bad)*100 > s.percent*float64(bad+good)
	}
	return s.limited && bad > s.rows
}

package plan

import (
	"strings"

	"weir/stream/expr"
	"weir/stream/value"
)

// orderedInZone returns the ordinary form of a call that is evaluated in a time zone, provided that
// the zone preserves the order of its results. Otherwise it returns the call unchanged. In a zone
// that sets its clocks back, only dates, truncated times and window bounds remain ordered.
func orderedInZone(e *expr.Call) *expr.Call {
	base := e.WithoutSettings()
	if base == e || e.T.Kind == value.Date || base.Args[0].Type().Kind == value.Date ||
		strings.HasPrefix(string(base.Fn), "date_trunc(") ||
		strings.HasPrefix(string(base.Fn), "window_") {
		return base
	}
	text, _ := e.Args[len(e.Args)-1].(expr.Const)
	s, err := value.ReadSettings(text.D.S)
	if err != nil {
		return e
	}
	if z := s.Zone(); z != nil {
		if _, steady := z.Steady(); !steady {
			return e
		}
	}
	return base
}

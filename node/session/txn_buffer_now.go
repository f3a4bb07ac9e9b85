package session

import (
	"fmt"
	"strings"

	"weir/internal/sqlquote"
	"weir/stream/expr"
	"weir/stream/fn/times"
	"weir/stream/value"
	"weir/stream/zone"
)

// A coalesced INSERT has no settings, so its defaults must name the time zone of its session.

// localNow recognises an expression that converts now() to the local date or time in some zone, and
// returns equivalent SQL that can be assigned to a column of its type. ok is false for any other
// expression.
func localNow(e expr.Expr) (text string, ok bool) {
	call, ok := e.(*expr.Call)
	if ok && call.Fn == "cast(timestamp):timestamp" { // rounds to the column's precision
		call, ok = call.Args[0].(*expr.Call)
	}
	if !ok || call.T.Kind == value.Text || call.WithoutSettings() == call ||
		!strings.HasPrefix(string(call.WithoutSettings().Fn), "cast(") {
		return "", false
	}
	now, _ := call.Args[0].(*expr.Call)
	settings, _ := call.Args[1].(expr.Const)
	s, err := value.ReadSettings(settings.D.S)
	if now == nil || now.Fn != times.NowFunc || err != nil || zoneText(s) == "" {
		return "", false
	}
	return "timezone(" + zoneText(s) + ", now())", true
}

// zoneText returns the time zone of s as a literal that timezone() accepts, or "" if there
// is no such literal.
func zoneText(s value.Settings) string {
	z, name := s.Zone(), s.Get(value.TimeZone)
	if z == nil {
		return ""
	}
	if east, fixed := z.Fixed(); fixed {
		sign := '-' // POSIX offsets are positive west of Greenwich
		if east < 0 {
			sign, east = '+', -east
		}
		return fmt.Sprintf("'%c%02d:%02d:%02d'", sign, east/3600, east/60%60, east%60)
	}
	if _, shadowed := zone.Abbreviation(name); shadowed || zone.Find(name) == nil {
		return ""
	}
	return sqlquote.Literal(name)
}

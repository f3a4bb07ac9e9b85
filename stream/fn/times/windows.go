package times

import (
	"strings"

	"weir/stream/fn"
	"weir/stream/value"
)

// Windows describes windows that follow the calendar and the clocks of a time zone. The local times
// Offset + k*Step divide time into panes. A sliding window consists of Size/Step consecutive panes,
// so every instant is in that many windows, whatever the clocks do. A cumulative window begins at
// a local time Offset + k*Size and ends with any pane up to the next such time.
type Windows struct {
	Step, Size, Offset value.IntervalValue
	Cumulative         bool
	// Zone is a name as in AT TIME ZONE, the text of value.Settings with a time zone, SessionZone, or
	// "" for UTC.
	Zone string
}

// SessionZone stands for the reader's time zone in the plan of a plain view. The binder replaces
// it. If it is evaluated unreplaced, it means UTC.
const SessionZone = "session"

// Panes returns the tumbling windows of one step.
func (w Windows) Panes() Windows {
	if w.Size, w.Cumulative = w.Step, false; w.Step.Months == 0 {
		w.Offset.Months = 0
	}
	return w
}

// Grid assigns times to Windows.
type Grid struct {
	panes   calendar
	periods calendar // the tumbling windows of Size
	// perWindow is the number of panes in a sliding window, and 0 for cumulative windows.
	perWindow int64
}

// Grid validates w and prepares it for use.
func (w Windows) Grid() (*Grid, *value.Error) {
	z, err := w.timeZone()
	if err != nil {
		return nil, err
	}
	g := &Grid{}
	if g.periods, err = z.calendar(inHours(w.Size), w.Offset); err != nil {
		return nil, err
	}
	if g.panes, err = z.calendar(inHours(w.Step), w.Panes().Offset); err != nil {
		return nil, err
	}
	step, size := g.panes.length(), g.periods.length()
	switch {
	case g.periods.months > 0 && g.panes.months > 0:
		step, size = g.panes.months, g.periods.months
	case g.periods.months > 0 && !w.Cumulative:
		return nil, value.Errorf(value.StateBadParameter,
			"a sliding window of months must slide by months")
	case g.periods.months > 0: // a month can have any number of days
		size = value.MicrosPerDay
	}
	if step == 0 || size%step != 0 {
		return nil, value.Errorf(value.StateBadParameter,
			"the size of a window must be a multiple of its step")
	}
	if !w.Cumulative {
		g.perWindow = size / step
	}
	return g, nil
}

// inHours writes one day as 24 hours. Only in that form is no window empty where a zone has skipped
// a day.
func inHours(v value.IntervalValue) value.IntervalValue {
	if v == (value.IntervalValue{Days: 1}) {
		return value.IntervalValue{Micros: value.MicrosPerDay}
	}
	return v
}

func (w Windows) timeZone() (timeZone, *value.Error) {
	switch {
	case w.Zone == "" || w.Zone == SessionZone:
		return timeZone{}, nil
	case strings.HasPrefix(w.Zone, value.TimeZone+"="):
		s, err := value.ReadSettings(w.Zone)
		return timeZone{zone: s.Zone()}, err
	}
	return timeZoneOf(w.Zone)
}

// Fixed reports whether the windows equal those of a fixed length that are aligned to UTC plus an
// offset, which is below the size.
func (g *Grid) Fixed() (offset int64, ok bool) {
	aligned := g.panes
	if g.perWindow == 0 {
		aligned = g.periods
	}
	if !g.panes.fixed() || !aligned.fixed() {
		return 0, false
	}
	offset, _ = aligned.offset.Span().Int64()
	return floorMod(offset-aligned.winter()%aligned.length(), g.periods.length()), true
}

// Run is the list of the windows that contain the times From <= t < Until, which are one pane.
type Run struct {
	From, Until int64
	Len         int64

	grid  *Grid
	pane  int64
	start int64 // of cumulative windows
}

// Containing returns the windows that contain t, in constant time. It fails if one of their bounds
// is not a timestamp.
func (g *Grid) Containing(t int64) (r Run, err *value.Error) {
	r = Run{grid: g, Len: g.perWindow}
	if r.pane, r.From, err = g.panes.find(t); err != nil {
		return r, err
	}
	if r.Until, err = g.panes.start(r.pane + 1); err != nil || r.Len == 1 {
		return r, err
	}
	first, last := r.pane-r.Len+1, r.pane+r.Len
	if g.perWindow == 0 {
		if first, last, err = g.period(r.From); err != nil {
			return r, err
		}
		r.Len = last - r.pane
	}
	if r.start, err = g.panes.start(first); err == nil {
		_, err = g.panes.start(last)
	}
	return r, err
}

// period returns the first pane of the period that contains the start of a pane, and that of the
// next period. If a clock change begins a period within a pane, the period waits for the next pane,
// so that all rows of a pane have the same windows.
func (g *Grid) period(pane int64) (first, next int64, err *value.Error) {
	k, start, err := g.periods.find(pane)
	if err != nil {
		return 0, 0, err
	}
	end, err := g.periods.start(k + 1)
	if err == nil {
		first, _, err = g.panes.find(start - 1)
	}
	if err == nil {
		next, _, err = g.panes.find(end - 1)
	}
	return first + 1, next + 1, err
}

// At returns window i of the run, in ascending order. Containing has checked the range.
func (r Run) At(i int64) (start, end int64) {
	g := r.grid
	switch start, end = r.start, r.Until; {
	case g.perWindow == 1:
		start = r.From
	case g.perWindow > 1:
		start, _ = g.panes.start(r.pane - r.Len + 1 + i)
	}
	if i > 0 {
		end, _ = g.panes.start(r.pane + 1 + i)
	}
	return start, end
}

// The functions that return the bounds of the first window that contains a time. Their arguments
// are the step, the time, the size, the offset, whether the windows are cumulative, and the zone.
const (
	FirstWindowStart = "first_window_start"
	FirstWindowEnd   = "first_window_end"
)

func firstWindowFunctions() (out []*fn.Form) {
	for side, name := range []string{FirstWindowStart, FirstWindowEnd} {
		bound := func(_ *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
			g, err := Windows{a[0].V, a[2].V, a[3].V, a[4].I != 0, a[5].S}.Grid()
			if err != nil || a[1].Infinite() != 0 {
				return a[1], err
			}
			r, err := g.Containing(a[1].I)
			if err != nil {
				return value.NullDatum, err
			}
			start, end := r.At(0)
			return value.NewInt(a[1].Kind, [...]int64{start, end}[side]), nil
		}
		for _, k := range []value.Kind{value.Timestamp, value.TimestampTZ} {
			iv := value.Interval
			out = append(out, fn.Define(name, k, bound, iv, k, iv, iv, value.Bool, value.Text))
		}
	}
	return out
}

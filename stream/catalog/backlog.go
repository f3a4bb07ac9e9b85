package catalog

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// OptionBacklogRetention is the option of a stream, a table or a materialized view that bounds how
// long a suspended view can fall behind it, in decimal microseconds.
const OptionBacklogRetention = "backlog_retention"

// DefaultBacklogRetention is seven days.
const DefaultBacklogRetention = 7 * 24 * 3600 * 1_000_000

// BacklogRetention returns the value of OptionBacklogRetention, and whether it is set.
func (r *Relation) BacklogRetention() (micros int64, set bool) {
	micros, err := strconv.ParseInt(r.Options.Get(OptionBacklogRetention), 10, 64)
	if err != nil {
		return DefaultBacklogRetention, false
	}
	return micros, true
}

// optionFormerRetention records a backlog_retention that was lowered; see FormerBacklogRetention.
const optionFormerRetention = "weir.former_backlog_retention"

// FormerBacklogRetention returns the bound that a relation had before it was lowered, and the block
// time until which that still protects backlogs. Both are 0 if there is none.
func (r *Relation) FormerBacklogRetention() (micros, until int64) {
	first, second, _ := strings.Cut(r.Options.Get(optionFormerRetention), " ")
	micros, _ = strconv.ParseInt(first, 10, 64)
	until, _ = strconv.ParseInt(second, 10, 64)
	return micros, until
}

// KeepBacklogRetention makes r, the next definition of old, honour the bounds that old has promised
// at block time now. Its current bound is among them only if lowered is set.
func (r *Relation) KeepBacklogRetention(old *Relation, now int64, lowered bool) {
	micros, until := old.FormerBacklogRetention()
	if until <= now {
		micros, until = 0, 0
	}
	if was, _ := old.BacklogRetention(); lowered {
		micros, until = max(micros, was), max(until, after(now, was))
	}
	text := ""
	if until > 0 {
		text = fmt.Sprint(micros, until)
	}
	if text != r.Options.Get(optionFormerRetention) {
		r.Options = r.Options.With(optionFormerRetention, text)
	}
}

// BacklogEnded is the Status.Watermark of a suspended view that still has its state, but no longer
// keeps the rows that it has not read from expiring.
const BacklogEnded = -1

// Ended reports whether the watermark is BacklogEnded.
func (s *Status) Ended() bool { return s.Watermark != nil && *s.Watermark == BacklogEnded }

// CanCatchUp reports whether a view has a backlog that has not ended.
func (s *Status) CanCatchUp() bool { return s.Watermark != nil && !s.Ended() }

// after adds a span to a block time. The result stays below math.MaxInt64, which means "never".
func after(t, micros int64) int64 { return t + min(micros, math.MaxInt64-1-max(t, 0)) }

// Source returns the stream, table or view to which an input belongs.
func (c *Catalog) Source(input uint32) *Relation { return c.ByID(cmp.Or(c.ByID(input).Of, input)) }

// BacklogDeadline returns the block time at which a suspended view loses a backlog that begins at
// since. The loss of the backlog of an input can end it earlier; see PassesDifference.
func (c *Catalog) BacklogDeadline(view *Relation, since int64) int64 {
	if len(view.Inputs) == 0 {
		return after(since, DefaultBacklogRetention)
	}
	deadline := int64(math.MaxInt64)
	for _, in := range view.Inputs {
		micros, _ := c.Source(in).BacklogRetention()
		former, until := c.Source(in).FormerBacklogRetention()
		deadline = min(deadline, max(after(since, micros), min(after(since, former), until)))
	}
	return deadline
}

// PassesDifference reports whether r is a view that can be rebuilt without the views that read it,
// since all of them can receive the difference. Their backlogs then outlive its own.
func (r *Relation) PassesDifference() bool {
	return r.Kind == View && !r.AppendOnly && len(r.Frozen) == 0 && r.ExactValues() && r.LongKeys()
}

// ReadsExpiring reports whether a view reads a stream or a history that has a retention.
func (c *Catalog) ReadsExpiring(view *Relation) bool {
	return slices.ContainsFunc(view.Inputs, func(in uint32) bool {
		def := c.ByID(in)
		return (def.Log() || def.Kind == History) && c.Source(in).Retention != Retention{}
	})
}

// SourcesBelow returns the streams and tables on which a view depends, some more than once.
func (c *Catalog) SourcesBelow(view *Relation) (out []*Relation) {
	for _, v := range c.ReadBy(view.ID) {
		for _, in := range v.Inputs {
			if source := c.Source(in); source.Kind != View {
				out = append(out, source)
			}
		}
	}
	return out
}

package catalog

import (
	"cmp"
	"math"
	"slices"
	"strconv"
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

// source returns the stream, table or view to which an input belongs.
func (c *Catalog) source(input uint32) *Relation { return c.ByID(cmp.Or(c.ByID(input).Of, input)) }

// BacklogDeadline returns the block time at which a suspended view loses a backlog that begins at
// since. The loss of the backlog of one of its inputs can end it earlier.
func (c *Catalog) BacklogDeadline(view *Relation, since int64) int64 {
	least := math.MaxInt64 - since
	for _, in := range view.Inputs {
		micros, _ := c.source(in).BacklogRetention()
		least = min(least, micros)
	}
	if len(view.Inputs) == 0 {
		least = DefaultBacklogRetention
	}
	return since + least
}

// ReadsExpiring reports whether a view reads a stream or a history that has a retention.
func (c *Catalog) ReadsExpiring(view *Relation) bool {
	return slices.ContainsFunc(view.Inputs, func(in uint32) bool {
		def := c.ByID(in)
		return (def.Log() || def.Kind == History) && c.source(in).Retention != Retention{}
	})
}

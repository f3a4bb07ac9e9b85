package api

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// RowOutcomes accumulates the late and rejected rows of a stream over any number of receipts. Its
// fields have the same meaning as in Receipt.
type RowOutcomes struct {
	Late       uint64            `json:"late"`
	Rejected   uint64            `json:"rejected"`
	Reasons    map[string]uint64 `json:"reasons,omitempty"`
	OnTimeFrom *time.Time        `json:"on_time_from,omitempty"`
}

// Add adds the counts of a receipt.
func (j *RowOutcomes) Add(r *Receipt) {
	j.Late, j.Rejected = j.Late+r.Late, j.Rejected+r.Rejected
	for why, n := range r.Reasons {
		if j.Reasons == nil {
			j.Reasons = map[string]uint64{}
		}
		j.Reasons[why] += n
	}
	if r.OnTimeFrom != nil {
		j.OnTimeFrom = r.OnTimeFrom
	}
}

// LateRows returns messages that explain how the late rows are treated and, if the producer lags
// behind others, from which time its rows are on time. It returns nil if no row was late.
func (j *RowOutcomes) LateRows(stream string) []string {
	if j.Late == 0 {
		return nil
	}
	what := "1 row is late: results that are already final leave it out"
	if j.Late > 1 {
		what = fmt.Sprintf("%d rows are late: results that are already final leave them out", j.Late)
	}
	out := []string{what + " (see " + stream + "_late)"}
	if j.OnTimeFrom != nil {
		out = append(out, "This producer is new, and others have sent later times: its rows are on "+
			"time from "+j.OnTimeFrom.UTC().Format("2006-01-02 15:04:05.999999")+" UTC on.")
	}
	return out
}

// RejectedRows summarises the rejected rows by reason, most frequent first. It returns "" if no row
// was rejected.
func (j *RowOutcomes) RejectedRows(stream string) string {
	if j.Rejected == 0 {
		return ""
	}
	words := slices.SortedFunc(maps.Keys(j.Reasons), func(a, b string) int {
		return cmp.Or(cmp.Compare(j.Reasons[b], j.Reasons[a]), cmp.Compare(a, b))
	})
	for i, w := range words {
		words[i] = fmt.Sprintf("%d %s", j.Reasons[w], w)
	}
	why := ""
	if len(words) > 0 {
		why = ": " + strings.Join(words, ", ")
	}
	return fmt.Sprintf("%d rejected%s (see %s_rejected)", j.Rejected, why, stream)
}

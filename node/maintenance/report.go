package maintenance

import (
	"fmt"
	"io"
	"strings"

	"weir/internal/term"
)

// Print writes the report in human-readable form.
func (r *CheckReport) Print(out io.Writer) {
	for _, l := range []struct {
		name  string
		value any
	}{
		{"checkpoints", fmt.Sprintf("%d, heights %d to %d", r.Checkpoints, r.Oldest, r.Newest)},
		{"pages", fmt.Sprintf("%d, with %d entries", r.Pages, r.Entries)},
		{"state pages", r.StatePages},
		{"indexes", fmt.Sprintf("%d entries, consistent with their relations", r.Indexed)},
		{"logs", fmt.Sprintf("%d leaves, %d payloads, %d erased, %d blocks of hashes", r.Leaves,
			r.Payloads, r.Erased, r.HashBlocks)},
		{"changes", fmt.Sprintf("%d records of %d blocks", r.Changes, r.Blocks)},
		{"to be deleted", fmt.Sprintf("%d listed, %d leftovers", r.Listed, r.Leftovers)},
		{"bytes", r.Bytes},
		{"problems", r.Problems},
	} {
		fmt.Fprintf(out, "%-14s %v\n", l.name, l.value)
	}
	for _, p := range r.First {
		where := []string{}
		if p.Height > 0 {
			where = append(where, fmt.Sprintf("height %d", p.Height))
		}
		if p.Unit != "" {
			where = append(where, p.Unit)
		}
		if p.Key != "" {
			where = append(where, "key "+p.Key)
		}
		fmt.Fprintf(out, "  %s: %s\n", strings.Join(where, ", "), term.Printable(p.Error))
	}
	for _, u := range r.Unjudged {
		fmt.Fprintf(out, "not checked, because of the problems above: %s\n", u)
	}
	for _, d := range r.Damage {
		fmt.Fprintf(out, "damaged: %s\n", term.Printable(d))
	}
}

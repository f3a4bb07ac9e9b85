package abcisim

import (
	"fmt"
	"math"
	"strings"
	"time"

	"weir/stream/catalog"
)

// backlogs lists the views that have a backlog, with its size and the time that is left, and
// the warnings of other views.
func (x *Script) backlogs() string {
	var out strings.Builder
	snap := x.Snapshot()
	all := snap.Backlogs()
	for _, r := range snap.Catalog.All() {
		b, ok := all[r.ID]
		if !ok {
			if r.Kind == catalog.View && snap.RetentionWarning(r) != "" {
				fmt.Fprintf(&out, "%s: %s\n", r.Name, snap.RetentionWarning(r))
			}
			continue
		}
		left := "catching up"
		if b.Deadline != math.MaxInt64 {
			left = (time.Duration(b.Deadline-snap.TimeMicros) * time.Microsecond).String() + " left"
		}
		fmt.Fprintln(&out, strings.TrimSpace(
			fmt.Sprintf("%s: %d entries, %s. %s", r.Name, b.Entries, left, b.Warning)))
	}
	return out.String()
}

package monitor

import (
	"fmt"
	"strings"
	"time"

	"weir/client/api"
	"weir/consensus"
	"weir/internal/term"
)

// standing is after how long without a block a network stands still: an idle one makes one each
// second.
const standing = 10 * time.Second

// problem is one sentence about what is wrong, empty if nothing is.
func problem(r *consensus.AttendanceReport, list []api.Validator) string {
	stands, alone := r.SinceBlock >= standing, len(r.Validators) == 1 && r.Validators[0].Own
	switch {
	case stands && r.Peers == 0 && !alone:
		return fmt.Sprintf("No block for %s: this node is connected to no other one.",
			duration(r.SinceBlock))
	case r.CatchingUp && r.Highest > r.Height:
		return fmt.Sprintf("This node is catching up: it has block %d of %d.", r.Height, r.Highest)
	case r.CatchingUp && !stands:
		return "This node is catching up."
	case stands && r.Executing > 0:
		return fmt.Sprintf("No block for %s: this node is still executing block %d.",
			duration(r.SinceBlock), r.Executing)
	}
	who := silent(list)
	switch {
	case !stands && who == "":
		return ""
	case !stands:
		return strings.ToUpper(who[:1]) + who[1:] + "."
	case who == "":
		return fmt.Sprintf("No block for %s, although no validator is silent.", duration(r.SinceBlock))
	}
	return fmt.Sprintf("No block for %s: %s.", duration(r.SinceBlock), who)
}

// named is how many validators a sentence names.
const named = 5

// silent says which validators are, empty if none is.
func silent(list []api.Validator) string {
	var names []string
	n := 0
	for _, v := range list {
		if !v.Silent {
			continue
		}
		if n++; v.Name != "" {
			names = append(names, term.Printable(v.Name))
		}
	}
	if n == 0 {
		return ""
	}
	text := fmt.Sprintf("%d of %d validators are silent", n, len(list))
	switch {
	case len(list) == 1:
		text = "the only validator is silent"
	case n == 1:
		text = fmt.Sprintf("1 of %d validators is silent", len(list))
	}
	if len(names) == 0 {
		return text
	}
	if len(names) > named {
		names = names[:named]
	}
	if more := n - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return text + ": " + strings.Join(names, ", ")
}

// duration writes a time as people say it: 40 s, 12 min, 5 h, 3 days.
func duration(d time.Duration) string {
	switch {
	case d < 2*time.Minute:
		return fmt.Sprintf("%d s", int(d.Seconds()))
	case d < 2*time.Hour:
		return fmt.Sprintf("%d min", int(d.Minutes()))
	case d < 48*time.Hour:
		return fmt.Sprintf("%d h", int(d.Hours()))
	}
	return fmt.Sprintf("%d days", int(d.Hours()/24))
}

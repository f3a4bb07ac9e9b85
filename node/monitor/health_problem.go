package monitor

import (
	"fmt"
	"strings"
	"time"

	"weir/client/api"
	"weir/consensus"
	"weir/internal/term"
)

// haltedAfter is the time without a block after which the network counts as halted. An idle network
// produces one block per second, and the time that it sleeps does not count.
const haltedAfter = 10 * time.Second

// problem returns a one-sentence diagnosis, or "" if nothing is wrong.
func problem(r *consensus.AttendanceReport, list []api.Validator) string {
	halted, alone := r.SinceBlock >= haltedAfter, len(r.Validators) == 1 && r.Validators[0].Own
	switch {
	case halted && r.Peers == 0 && !alone:
		return fmt.Sprintf("No block for %s: this node is connected to no other one.",
			duration(r.SinceBlock))
	case r.CatchingUp && r.Highest > r.Height:
		return fmt.Sprintf("This node is catching up: it has block %d of %d.", r.Height, r.Highest)
	case r.CatchingUp && !halted:
		return "This node is catching up."
	case halted && r.Executing > 0:
		return fmt.Sprintf("No block for %s: this node is still executing block %d.",
			duration(r.SinceBlock), r.Executing)
	}
	who := describeSilent(list)
	switch {
	case !halted && who == "":
		return ""
	case !halted:
		return strings.ToUpper(who[:1]) + who[1:] + "."
	case who == "":
		return fmt.Sprintf("No block for %s, although no validator is silent.", duration(r.SinceBlock))
	}
	return fmt.Sprintf("No block for %s: %s.", duration(r.SinceBlock), who)
}

// maxNamed is the maximum number of validators that a diagnosis names.
const maxNamed = 5

// describeSilent describes the silent validators, or returns "" if there are none.
func describeSilent(list []api.Validator) string {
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
	if len(names) > maxNamed {
		names = names[:maxNamed]
	}
	if more := n - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return text + ": " + strings.Join(names, ", ")
}

// duration formats a duration in a single coarse unit: 40 s, 12 min, 5 h, 3 days.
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

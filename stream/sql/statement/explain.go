package statement

import (
	"strings"

	"weir/stream/plan"
)

// Print formats the requested plans. It returns "" if a circuit was requested.
func (e *Explain) Print() string {
	switch e.What {
	case ExplainLogical:
		return plan.Print(e.Logical)
	case ExplainRewritten:
		return plan.Print(e.Plan)
	case ExplainPlans:
		return "Logical plan\n" + indented(plan.Print(e.Logical)) + "Rewritten plan\n" +
			indented(plan.Print(e.Plan))
	}
	return ""
}

func indented(text string) string {
	return "  " + strings.ReplaceAll(strings.TrimSuffix(text, "\n"), "\n", "\n  ") + "\n"
}

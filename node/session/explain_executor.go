package session

import (
	"strings"

	"weir/stream/engine"
)

// Executor describes the executor of a query.
type Executor struct {
	Name string `json:"name"`
	// Fallbacks are tried in order if the executor declines at run time.
	Fallbacks []string `json:"fallbacks,omitempty"`
}

// executorOf describes a result of engine.Engine.Executors. It returns nil for an empty list.
func executorOf(list []engine.Executor) *Executor {
	if len(list) == 0 {
		return nil
	}
	x := &Executor{Name: list[0].String()}
	for _, fallback := range list[1:] {
		x.Fallbacks = append(x.Fallbacks, fallback.String())
	}
	return x
}

// Lines returns the description as lines of text, and none for a nil Executor.
func (x *Executor) Lines() []string {
	if x == nil {
		return nil
	}
	lines := []string{"Executor: " + x.Name}
	if len(x.Fallbacks) > 0 {
		lines = append(lines, "Fallback: "+strings.Join(x.Fallbacks, ", "))
	}
	return lines
}

package aggregates

import (
	"weir/stream/value"
)

func tooLarge() *value.Error { return value.Errorf(value.StateTooLarge, "result is too large") }

// repeated calls visit for each row as many times as its weight, until visit returns false.
func repeated(list []Input, visit func(g Input) bool) {
	for _, g := range list {
		for range g.Weight {
			if !visit(g) {
				return
			}
		}
	}
}

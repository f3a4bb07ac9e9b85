package aggregates

import (
	"weir/stream/value"
)

// maxResult bounds results that grow with their group.
const maxResult = 65536

func tooLarge() *value.Error { return value.Errorf(value.StateTooLarge, "result is too large") }

// repeated visits every row as often as it is there, until visit says no.
func repeated(list []Input, visit func(g Input) bool) {
	for _, g := range list {
		for range g.Weight {
			if !visit(g) {
				return
			}
		}
	}
}

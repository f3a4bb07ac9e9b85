package replicated

import (
	"weir/protocol/legacy"
	"weir/stream/window"
)

// ProducerSearchWork returns the work that legacy.ProducersCloseAtOnce charges for finding a role's
// producers on a stream, or on AllStreams. It is 0 in later versions.
func (x *State) ProducerSearchWork(stream uint32) int64 {
	const searchedPerUnit = 32
	open := 0
	if x.Rules.Has(legacy.ProducersCloseAtOnce) {
		x.visitProducers(stream, func(_ uint32, p *window.Producers) { open += p.OpenCount() })
	}
	return int64(open / searchedPerUnit)
}

package execute

import "weir/protocol/feature"

// IsQuiet executes an empty block on a fork, which must be discarded afterwards. It reports whether
// nothing was due by the block's time, and no upgrade awaits a height.
func (b *Block) IsQuiet() bool {
	if b.x.Rules.Supports(feature.Members) &&
		b.s.Members().Planned(b.x.Rules.Version()+1) >= b.height {
		return false
	}
	// A row of a temporal filter could come and go before this time, and so leave no change.
	if b.x.Engine.Due(b.now) || b.retention.Overdue() {
		return false
	}
	b.Tick()
	b.Retain()
	b.RunGovernance()
	b.Finish()
	return b.Summary().Idle && len(b.retention.Leaves.Net()) == 0
}

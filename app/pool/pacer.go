package pool

import "weir/app/tx"

const (
	// blockBudget is how much longer than an empty block, in microseconds, a paced one may take.
	blockBudget = 60_000
	// bulkPercent is the part of their unpaced rate that bulk transactions keep. It takes precedence
	// over blockBudget, or one member's trickle of small transactions could throttle all loads. The
	// manual promises 60; the rest is a margin for noise in the measurements.
	bulkPercent = 66
	// pacedBlocks is the number of blocks that are paced after a small transaction.
	pacedBlocks = 16
	// The first probeBlocks of every probeInterval heights are not paced. Only long blocks show the
	// unpaced rate, because the cost of views does not grow in proportion to a block's rows.
	probeBlocks, probeInterval = 2, 256
)

// Pacer limits the bulk transactions in this node's proposals while small ones arrive beside them,
// since a small transaction waits for whole blocks. Validators do not enforce the limit. The zero
// value imposes none until it has observed probeBlocks long blocks.
type Pacer struct {
	previous  Observation
	pacedTo   int64  // the last height that is paced for the small transactions so far
	bulkAt    int64  // the last height with bulk transactions
	base      int64  // the time that consensus takes for a nearly empty block
	recent    timing // of blocks with bulk transactions
	unpaced   timing // of those that exceeded blockBudget and were not paced
	unpacedAt int64  // the height of the last of those
}

// Observation describes a committed block.
type Observation struct {
	Height       int64
	Bulk         int64 // the sum of tx.Size.Share of its bulk transactions
	Small        bool  // it has a small transaction
	Began, Ended int64 // of its execution, in microseconds
}

// timing is an exponential moving average over blocks.
type timing struct {
	blocks int
	bulk   int64
	cycle  int64 // from the end of the previous block to its own
}

// add gives a block the weight 1/window, or more if there have been fewer.
func (t *timing) add(window int, bulk, cycle int64) {
	t.blocks = min(t.blocks+1, window)
	t.bulk += (bulk - t.bulk) / int64(t.blocks)
	t.cycle += (cycle - t.cycle) / int64(t.blocks)
}

// maxCycle, in microseconds, excludes outages and jumps of the clock from the averages.
const maxCycle = 30_000_000

// Observe learns from a block, whichever node has proposed it.
func (p *Pacer) Observe(o Observation) {
	previous := p.previous
	p.previous = o
	if o.Small && (o.Bulk > 0 || previous.Bulk > 0) {
		p.pacedTo = o.Height + pacedBlocks
	} else if !o.Small && o.Bulk == 0 {
		p.pacedTo = 0 // the load has ended
	}
	if o.Height-p.unpacedAt > 2*probeInterval || o.Height-p.bulkAt > pacedBlocks {
		p.unpaced = timing{} // the next load may have another cost
	}
	if o.Bulk > 0 {
		p.bulkAt = o.Height
	}
	// Only after a block with transactions does the next one start at once.
	gap, cycle := o.Began-previous.Ended, o.Ended-previous.Ended
	if previous.Bulk == 0 && !previous.Small || gap < 0 || cycle < gap || cycle > maxCycle {
		return
	}
	if gap < p.base || p.base == 0 {
		p.base = gap
	} else if o.Bulk < tx.WholeBlock/16 {
		p.base += (min(gap, 2*p.base+1000) - p.base) / 4
	}
	if o.Bulk == 0 || previous.Bulk == 0 {
		return
	}
	if cycle-p.base > blockBudget && (!p.paces(o.Height, false) || o.Bulk > tx.WholeBlock*9/10) {
		if o.Height-p.unpacedAt > pacedBlocks && o.Bulk*p.unpaced.cycle > p.unpaced.bulk*cycle {
			p.unpaced = timing{} // a probe is believed at once if it favours the load
		}
		p.unpaced.add(6, o.Bulk, cycle)
		p.unpacedAt = o.Height
	}
	p.recent.add(4, o.Bulk, cycle)
}

func (p *Pacer) paces(height int64, smallPending bool) bool {
	return (smallPending || height <= p.pacedTo) && p.unpaced.blocks >= probeBlocks &&
		height%probeInterval >= probeBlocks
}

// Limit returns the argument of Block.LimitBulk for a proposal.
func (p *Pacer) Limit(height int64, smallPending bool) int64 {
	if !p.paces(height, smallPending) {
		return 0
	}
	// owed is the bulk that must be committed in a given time.
	owed := func(micros int64) int64 {
		return p.unpaced.bulk * micros / p.unpaced.cycle * bulkPercent / 100
	}
	// A block of size n takes base + n*added/bulk. Solve n = owed(that time).
	bulk, added := p.recent.bulk, p.recent.cycle-p.base
	spare := bulk - owed(added)
	if added <= 0 || spare <= 0 {
		return 0
	}
	return max(1, bulk*blockBudget/added, min(owed(p.base), tx.WholeBlock)*bulk/spare)
}

// LimitBulk makes Select stop adding bulk transactions once their shares add up to limit; 0 means
// no limit. The first one therefore always fits, however large it is.
func (b *Block) LimitBulk(limit int64) { b.bulkLimit = limit }

// BulkShare returns the part of a block that t fills, or 0 if t is small.
func (l *BlockLimits) BulkShare(t *tx.Tx) int64 {
	if size := t.Size(); !size.Small() {
		return size.Share(l.Bytes, l.Work)
	}
	return 0
}

package session

import (
	"time"

	"weir/app/dml"
)

const (
	// minPartRows is the minimum number of rows in a part, except for the last.
	minPartRows = 512
	// maxSlowdown is how many times longer than the fastest part a part may take, while other clients
	// are writing, before the parts are made smaller.
	maxSlowdown = 2
)

// partSizer adapts the number of rows in a part, so that blocks stay fast for other writers. The
// latency of a part grows slowly with its size at first, and then in proportion to the validators'
// work. The first part is the smallest, so its latency approximates that of a write without the
// load.
type partSizer struct {
	rows    int
	fastest time.Duration
}

// observe adjusts the part size, given the latency of a part and whether other clients have written
// recently.
func (p *partSizer) observe(d time.Duration, otherWriters bool, maxRows int) {
	if p.fastest == 0 || d < p.fastest {
		p.fastest = d
	}
	switch {
	case !otherWriters:
		p.rows *= 2
	case d > maxSlowdown*p.fastest:
		p.rows -= p.rows / 8
	default:
		p.rows += p.rows / 8
	}
	p.rows = min(max(p.rows, minPartRows), maxRows)
}

const (
	// firstStepRows is the size of a job's first step. Later steps are smaller only if they would
	// otherwise take more than half of a block, since each step also has a fixed cost.
	firstStepRows = 4096
	// A step aims at block_work divided by one of these, depending on whether other clients write.
	stepShareAlone, stepShareWithWriters = 4, 32
	// stepFactor limits how fast steps grow, and is how fast they shrink after a rejection.
	stepFactor = 4
	// heldSteps is the number of steps after a rejection before a larger one is tried again.
	heldSteps = 256
)

// stepSizer adapts the number of rows in the steps of a job to the work that they take.
type stepSizer struct {
	rows      int
	work      uint64 // the expected work of the next step
	blockWork uint64
	held      int // steps for which rows must not grow, since a larger step was rejected
}

func newStepSizer(blockWork uint64) *stepSizer {
	return &stepSizer{
		rows: firstStepRows, work: blockWork / stepShareWithWriters, blockWork: blockWork,
	}
}

// declare returns the work to declare for the next step.
func (z *stepSizer) declare() uint64 { return z.work + z.work/2 }

// shrink makes the step smaller after it was too large for a block. It reports whether it could.
func (z *stepSizer) shrink() bool {
	was := z.rows
	z.rows, z.work, z.held = max(1, z.rows/stepFactor), z.blockWork, heldSteps
	return z.rows < was
}

// observe sizes the next step, given the work of the last one.
func (z *stepSizer) observe(work uint64, otherWriters bool) {
	share := uint64(stepShareAlone)
	if otherWriters {
		share = stepShareWithWriters
	}
	rowsFor := func(share uint64) uint64 {
		return uint64(z.rows) * (z.blockWork / share) / max(work, 1)
	}
	rows := max(rowsFor(share), min(firstStepRows, rowsFor(2)), 1)
	rows = min(rows, stepFactor*uint64(z.rows), dml.MaxStepRows)
	if z.held > 0 {
		z.held, rows = z.held-1, min(rows, uint64(z.rows))
	}
	z.rows, z.work = int(rows), work*rows/uint64(z.rows)
}

package session

import "time"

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

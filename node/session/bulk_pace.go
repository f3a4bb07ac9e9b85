package session

import "time"

const (
	// leastRows is how many rows a part has at least, while there are so many.
	leastRows = 512
	// patience is how many times as long as the quickest part a part may take, while others write,
	// before the next ones get smaller.
	patience = 2
)

// pace finds how many rows a part can have while blocks stay short for others who write: with more
// rows parts take longer, first by little, and then by as much as validators have to do. The first
// part is the smallest, and so tells how long a write takes without the load.
type pace struct {
	rows  int
	least time.Duration
}

// took notes how long a part was under way, and whether others have written lately.
func (p *pace) took(d time.Duration, shared bool, most int) {
	if p.least == 0 || d < p.least {
		p.least = d
	}
	switch {
	case !shared:
		p.rows *= 2
	case d > patience*p.least:
		p.rows -= p.rows / 8
	default:
		p.rows += p.rows / 8
	}
	p.rows = min(max(p.rows, leastRows), most)
}

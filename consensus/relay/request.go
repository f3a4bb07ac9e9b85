package relay

import (
	"math/rand/v2"
	"slices"
	"time"
)

const (
	// A missing transaction is probably on its way. The driver waits for it for half a round trip,
	// minWait, and the time that it takes at minBandwidth bytes per second.
	minWait      = 20 * time.Millisecond
	minBandwidth = 4 << 20
	// fetchTimeout is how long a block may stay missing after it was requested or rebuilt.
	fetchTimeout = time.Second
	// windowBytes is about how much is fetched at a time, going by the size of the last block.
	windowBytes = 8 << 20
)

// request asks peers for the block of the current round once it is overdue. It returns false if no
// such block is known to exist.
func (d *driver) request(links []*link) bool {
	height, tip := d.at.Height, medianHeight(links)
	if d.at.ProposalBlockParts == nil && len(d.candidates) == 0 && tip <= height {
		return false
	}
	if d.progress.IsZero() {
		d.progress = time.Now()
	}
	fetching := d.fetched >= height && time.Now().Before(d.fetchDeadline)
	switch waited := time.Since(d.progress); {
	case waited > fetchTimeout+d.RoundTrip():
		d.fetched, d.done, d.progress = 0, false, time.Now()
		d.want(links)
	case d.done || fetching:
	case tip > height+1:
		d.fetch(links, tip)
	case waited < d.transitTime():
	case tip > height:
		d.fetch(links, tip)
	default:
		d.want(links)
	}
	return true
}

// medianHeight returns a height that half of the peers have reached. A few that lie cannot move it.
func medianHeight(links []*link) int64 {
	heights := make([]int64, len(links))
	for i, l := range links {
		heights[i] = l.state().GetHeight()
	}
	slices.Sort(heights)
	return heights[len(heights)/2]
}

// transitTime returns how long the next missing transaction may take to arrive.
func (d *driver) transitTime() time.Duration {
	size := 0
	for _, c := range d.candidates {
		size = max(size, c.largestMissing())
	}
	return minWait + d.RoundTrip()/2 + time.Duration(size)*time.Second/minBandwidth
}

// want falls back to CometBFT's gossip for the current height.
func (d *driver) want(links []*link) {
	for _, l := range links {
		if l.asked < d.at.Height && l.push(newMessage(kindWant, d.at.Height, 0, nil)) {
			l.asked = d.at.Height
		}
	}
}

// fetch requests a window of the blocks below tip. Each window comes from a peer chosen at random
// and has a deadline, so that one slow peer cannot keep this node behind.
func (d *driver) fetch(links []*link, tip int64) {
	ahead := slices.DeleteFunc(slices.Clone(links), func(l *link) bool {
		return l.state().GetHeight() < tip
	})
	d.mu.Lock()
	d.source = ahead[rand.N(len(ahead))] // the heights of peers never decrease
	d.mu.Unlock()
	d.fetched, d.fetchDeadline = d.at.Height-1, time.Now().Add(maxHold)
	window := maxFetchBlocks
	if last := d.conf.Blocks.LoadBlockMeta(d.fetched); last != nil {
		window = min(window, 1+windowBytes/(last.BlockSize+1))
	}
	end := min(tip, d.at.Height+int64(window))
	for d.fetched+1 < end && d.source.push(newMessage(kindFetch, d.fetched+1, 0, nil)) {
		d.fetched++
	}
}

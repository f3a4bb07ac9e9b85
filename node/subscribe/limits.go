package subscribe

import "time"

// Limits of subscribers. How much history is available to them depends on the Source.
const (
	// MaxCursors limits the cursors of a session. Exceeding it is SQLSTATE 53400.
	MaxCursors = 16
	// IdleWait is the interval at which a subscriber is sent the newest height while nothing changes.
	IdleWait = 10 * time.Second
	// aheadBytes limits how much a FETCH reads ahead to find out whether the next height fits.
	aheadBytes = 256 << 10
	// aheadWait limits how long a FETCH that already has rows reads ahead before it returns them.
	aheadWait = time.Second
	// AheadWait is how long a node waits for a requested height that it has not reached, before it
	// fails the request.
	AheadWait = 10 * time.Second
	// aheadBlocks is how far a requested height may be above the newest for the node to wait for it.
	aheadBlocks = 1000
)

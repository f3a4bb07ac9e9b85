package node

import (
	"maps"
	"sync"
	"time"

	"weir/app"
	"weir/ledger"
	"weir/ledger/tree"
	"weir/stream/catalog"
	"weir/stream/row"
)

// FORMER PACKAGE relations lists what a network keeps, and how each relation stands: GET
// /v1/relations.
//
//	app.Snapshot ──► List ──► api.Relations
//	                  │
//	               Counter: rows, late and rejected ones, followed from block to block
//
// No state has the number of a relation's rows. The Counter reads each relation once, a piece at
// each request, and then only what has changed since: what two trees do not share, and the batches
// that a log has got. Nothing here is agreed state.
//
// Invariants: a request reads at most stepRows rows and stepBatches batches to count; a number that
// is told is exact as of the height that is told.

// How much one request may read to count.
const (
	stepRows    = 200_000
	stepBatches = 20_000
)

// hold is how long the counter keeps what it has counted after the last request: trees of the past
// keep pages in memory.
const hold = time.Minute

// counter knows how many rows relations have. The zero value is ready.
type counter struct {
	mu    sync.Mutex
	trees map[ledger.Unit]*relationsCounted
	logs  map[ledger.Unit]*relationsJudged
	turn  uint64 // which request this is
	idle  *time.Timer
}

// step is what is left of the bounds of a request.
type step struct{ rows, batches int }

// relationsCounted is a tree whose rows below a key are counted.
type relationsCounted struct {
	turn uint64 // the request that asked for it last
	of   *tree.Tree
	rows uint64
	next []byte // the first key that is not counted; nil: all are
}

// begin opens a request; end closes it.
func (c *counter) begin() *step {
	c.mu.Lock()
	if c.trees == nil {
		c.trees = map[ledger.Unit]*relationsCounted{}
	}
	if c.logs == nil {
		c.logs = map[ledger.Unit]*relationsJudged{}
	}
	c.turn++
	return &step{stepRows, stepBatches}
}

// sweep forgets what a request that listed all relations has not asked for: those are dropped.
func (c *counter) sweep() {
	maps.DeleteFunc(c.trees, func(_ ledger.Unit,
		one *relationsCounted,
	) bool {
		return one.turn != c.turn
	})
	maps.DeleteFunc(c.logs, func(_ ledger.Unit,
		one *relationsJudged,
	) bool {
		return one.turn != c.turn
	})
}

func (c *counter) end() {
	if c.idle == nil {
		c.idle = time.AfterFunc(hold, c.forget)
	}
	c.idle.Reset(hold)
	c.mu.Unlock()
}

func (c *counter) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.trees = nil
}

// stored counts the rows of a relation that has keys; false: not all yet.
func (c *counter) stored(v *ledger.Version, def *catalog.Relation, left *step) (uint64, bool) {
	u := app.RowsUnitOf(def)
	now := v.Tree(u)
	if now == nil {
		return 0, true
	}
	was := c.trees[u]
	if was == nil {
		was = &relationsCounted{of: now, next: []byte{}}
		c.trees[u] = was
	}
	was.turn = c.turn
	if was.next != nil && !was.scan(left) {
		return 0, false
	}
	if was.of != now && !was.follow(now, left) {
		delete(c.trees, u) // more has changed than it takes to begin again
		return 0, false
	}
	return was.rows, true
}

// scan counts on; false: not all yet.
func (c *relationsCounted) scan(left *step) bool {
	more := false
	c.of.Scan(c.next, nil, func(key, entry []byte) bool {
		if left.rows <= 0 {
			c.next, more = append([]byte(nil), key...), true
			return false
		}
		c.rows += weight(entry)
		left.rows--
		return true
	})
	if !more {
		c.next = nil
	}
	return !more
}

// follow counts what another tree changes; false: too much for this request.
func (c *relationsCounted) follow(now *tree.Tree, left *step) bool {
	rows, all := c.rows, true
	tree.Diff(c.of, now, func(_, a, b []byte) bool {
		if left.rows <= 0 {
			all = false
			return false
		}
		left.rows--
		rows += weight(b) - weight(a)
		return true
	})
	if all {
		c.of, c.rows = now, rows
	}
	return all
}

// weight is how many equal rows an entry stands for, 0 for none.
func weight(entry []byte) uint64 {
	if entry == nil {
		return 0
	}
	n, _, err := row.SplitEntry(entry)
	if err != nil { // weir fsck finds what is damaged; here it is one row
		return 1
	}
	return n
}

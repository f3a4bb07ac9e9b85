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

// This file counts the rows of relations for GET /v1/relations.
//
// The replicated state does not store row counts, and nothing here is replicated. A rowCounter
// scans each relation once, a bounded part in each request, and then updates the count
// incrementally: from the difference between two trees, or from the batches that were appended to a
// log.
//
// A request reads at most stepRows rows and stepBatches batches. A count that is reported is exact
// at the reported height.

// Limits on how much one request may read in order to count rows.
const (
	stepRows    = 200_000
	stepBatches = 20_000
)

// counterIdleTimeout is how long tree counts are cached after the last request. They must expire
// because they refer to old trees, which pin pages in memory.
const counterIdleTimeout = time.Minute

// rowCounter maintains the row counts of relations. The zero value is ready to use.
type rowCounter struct {
	mu      sync.Mutex
	trees   map[ledger.Unit]*treeCount
	logs    map[ledger.Unit]*logCount
	request uint64 // sequence number of the current request
	idle    *time.Timer
}

// countBudget is the number of rows and batches that the current request may still read.
type countBudget struct{ rows, batches int }

// treeCount is the number of rows of a tree below a key.
type treeCount struct {
	request uint64 // the last request that used this count
	tree    *tree.Tree
	rows    uint64
	next    []byte // the first key not yet counted, or nil if the scan is complete
}

// begin locks the counter for one request and returns its budget. The caller must call end.
func (c *rowCounter) begin() *countBudget {
	c.mu.Lock()
	if c.trees == nil {
		c.trees = map[ledger.Unit]*treeCount{}
	}
	if c.logs == nil {
		c.logs = map[ledger.Unit]*logCount{}
	}
	c.request++
	return &countBudget{stepRows, stepBatches}
}

// sweep removes the counts that the current request did not use. The request has listed all
// relations, so those counts belong to dropped ones.
func (c *rowCounter) sweep() {
	maps.DeleteFunc(c.trees, func(_ ledger.Unit, one *treeCount) bool {
		return one.request != c.request
	})
	maps.DeleteFunc(c.logs, func(_ ledger.Unit, one *logCount) bool {
		return one.request != c.request
	})
}

func (c *rowCounter) end() {
	if c.idle == nil {
		c.idle = time.AfterFunc(counterIdleTimeout, c.dropTrees)
	}
	c.idle.Reset(counterIdleTimeout)
	c.mu.Unlock()
}

func (c *rowCounter) dropTrees() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.trees = nil
}

// countTree returns the row count of a relation that is stored as a tree. It returns false if the
// count is not complete yet.
func (c *rowCounter) countTree(
	v *ledger.Version, def *catalog.Relation, left *countBudget,
) (uint64, bool) {
	u := app.RowsUnitOf(def)
	now := v.Tree(u)
	if now == nil {
		return 0, true
	}
	was := c.trees[u]
	if was == nil {
		was = &treeCount{tree: now, next: []byte{}}
		c.trees[u] = was
	}
	was.request = c.request
	if was.next != nil && !was.scan(left) {
		return 0, false
	}
	if was.tree != now && !was.applyDiff(now, left) {
		delete(c.trees, u) // the difference exceeds the budget, so start a new scan
		return 0, false
	}
	return was.rows, true
}

// scan continues counting within the budget, and reports whether it reached the end of the tree.
func (c *treeCount) scan(left *countBudget) bool {
	more := false
	c.tree.Scan(c.next, nil, func(key, entry []byte) bool {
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

// applyDiff updates the count to a newer tree. It returns false, and changes nothing, if the
// difference exceeds the budget.
func (c *treeCount) applyDiff(now *tree.Tree, left *countBudget) bool {
	rows, all := c.rows, true
	tree.Diff(c.tree, now, func(_, a, b []byte) bool {
		if left.rows <= 0 {
			all = false
			return false
		}
		left.rows--
		rows += weight(b) - weight(a)
		return true
	})
	if all {
		c.tree, c.rows = now, rows
	}
	return all
}

// weight returns the number of identical rows that a tree entry represents, or 0 for nil.
func weight(entry []byte) uint64 {
	if entry == nil {
		return 0
	}
	n, _, err := row.SplitEntry(entry)
	if err != nil { // count a corrupt entry as one row; weir fsck reports it
		return 1
	}
	return n
}

package node

import (
	"cmp"
	"errors"
	"maps"
	"strconv"
	"sync"
	"time"

	"weir/app"
	"weir/app/tx"
	"weir/app/units"
	"weir/ledger/eventlog"
	"weir/ledger/tree"
	"weir/node/config"
	"weir/node/pgcatalog"
	"weir/node/replication"
	"weir/node/session"
	"weir/stream/catalog"
	"weir/stream/optimize"
	"weir/stream/plan"
)

// This file provides the sizes and counters of pg_catalog. None of them is replicated.

// A size is estimated from this many leaves of a tree, or batches of a log.
const sampledLeaves, sampledBatches = 16, 16

var (
	_ pgcatalog.Measurer   = (*state)(nil)
	_ session.RowEstimator = (*state)(nil)
)

// RelationSize implements pgcatalog.Measurer. It does not see the writes of an open transaction.
func (s *state) RelationSize(r *catalog.Relation) (size pgcatalog.Size, ok bool) {
	defer s.recoverRead(new(error))
	switch {
	case catalog.IsTemporary(r.ID) || s.Snapshot.Catalog.ByID(r.ID) == nil:
		return size, false
	case r.Stored():
		u := units.RowsOf(r)
		return treeSize(s.Version.Tree(u), weight), s.Version.Keeps(u)
	case r.Kind == catalog.Stream:
		stored, erased := s.StoredRows(r.ID)
		bytes, err := logBytes(s.Log(units.Log(r.ID)))
		return pgcatalog.Size{Rows: max(stored-erased, 0), Bytes: bytes}, err == nil
	}
	return size, true
}

// IndexSize implements pgcatalog.Measurer.
func (s *state) IndexSize(of *catalog.Relation, x *catalog.Index) (size pgcatalog.Size, ok bool) {
	defer s.recoverRead(new(error))
	one := func([]byte) uint64 { return 1 }
	size = treeSize(s.Version.Tree(units.Index(x.ID)), one)
	if of.UniqueBy(x.ID) != nil {
		size.Bytes += treeSize(s.Version.Tree(units.Constraint(of, x.ID)), one).Bytes
	}
	return size, true
}

// treeSize estimates the size of a tree, which may be nil. rows returns the number of rows that an
// entry stands for.
func treeSize(t *tree.Tree, rows func(entry []byte) uint64) pgcatalog.Size {
	if t == nil {
		return pgcatalog.Size{}
	}
	var entries, weights, bytes float64
	visit := func(key, entry []byte) bool {
		entries, weights = entries+1, weights+float64(rows(entry))
		bytes += float64(len(key) + len(entry))
		return true
	}
	total := float64(t.EstimateLen())
	if total <= sampledLeaves*tree.Fanout {
		t.Scan(nil, nil, visit)
		total = entries
	} else {
		t.SampleLeaves(sampledLeaves, func(lo, hi []byte) bool {
			t.Scan(lo, hi, visit)
			return true
		})
	}
	scale := total / max(entries, 1)
	return pgcatalog.Size{Rows: int64(weights*scale + 0.5), Bytes: int64(bytes*scale + 0.5)}
}

// logBytes estimates the size of the batches that a log retains. A long one is sampled by rows, so
// that each batch counts in proportion to its rows.
func logBytes(l *eventlog.Log) (int64, error) {
	if l == nil {
		return 0, nil
	}
	kept, total := l.Kept(), 0.0
	rows, all := l.Next()-kept.Offset, l.Size()-kept.From <= sampledBatches
	for i := range min(l.Size()-kept.From, sampledBatches) {
		index, share := kept.From+i, 1.0
		if !all {
			var found bool
			var err error
			index, found, err = l.Find(kept.Offset + rows*(2*i+1)/(2*sampledBatches))
			if err != nil || !found {
				return 0, err
			}
			first, end, err := l.Offsets(index)
			if err != nil {
				return 0, err
			}
			share = float64(rows) / sampledBatches / float64(end-first)
		}
		payload, err := l.Payload(index)
		if err != nil && !errors.Is(err, eventlog.ErrErased) {
			return 0, err
		}
		total += share * float64(len(payload))
	}
	return int64(total), nil
}

// EstimateRows implements session.RowEstimator.
func (s *state) EstimateRows(nodes []plan.Node) (rows []float64, err error) {
	defer s.recoverRead(&err)
	e := optimize.NewEstimator(s.Env().Statistics)
	for _, n := range nodes {
		rows = append(rows, e.Rows(n))
	}
	return rows, nil
}

// writeCounter counts the rows that blocks have written to each table and stream.
type writeCounter struct {
	mu      sync.Mutex
	counts  map[uint32]tx.WriteCounts
	catalog *catalog.Catalog // it has all relations in counts
}

// committed adds the writes of a block, after which the catalog is cat.
func (c *writeCounter) committed(did *app.Committed, cat *catalog.Catalog) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.counts == nil {
		c.counts = map[uint32]tx.WriteCounts{}
	}
	add := func(id uint32, n tx.WriteCounts) {
		was := c.counts[id]
		c.counts[id] = tx.WriteCounts{
			Inserted: was.Inserted + n.Inserted, Updated: was.Updated + n.Updated,
			Deleted: was.Deleted + n.Deleted,
		}
	}
	for id, n := range did.Writes {
		add(id, n)
	}
	for i := range did.Txs {
		for op := range tx.WithNested(did.Txs[i].Ops) {
			if op.Relation != 0 && !op.Resend {
				add(op.Relation, tx.WriteCounts{Inserted: op.Rows - op.Rejected})
			}
		}
	}
	if cat != c.catalog {
		c.catalog = cat
		maps.DeleteFunc(c.counts, func(id uint32, _ tx.WriteCounts) bool { return cat.ByID(id) == nil })
	}
}

func (c *writeCounter) of(relation uint32) (inserted, updated, deleted int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := c.counts[relation]
	return n.Inserted, n.Updated, n.Deleted
}

// postgresSettings returns the node's configuration under the names of PostgreSQL's settings.
func (o *Options) postgresSettings() map[string]string {
	q := o.queryLimits()
	mib := func(n int) string { return strconv.Itoa(n) + "MB" }
	out := map[string]string{
		"cluster_name": o.Name, "work_mem": mib(q.QueryMiB), "temp_file_limit": mib(q.SpillMiB),
		"shared_buffers":        mib(cmp.Or(o.Ledger.CacheMiB, config.DefaultLedger().CacheMiB)),
		"max_replication_slots": strconv.Itoa(replication.MaxSlots),
	}
	if q.Slow > 0 {
		out["log_min_duration_statement"] = strconv.FormatInt(time.Duration(q.Slow).Milliseconds(), 10) +
			"ms"
	}
	return out
}

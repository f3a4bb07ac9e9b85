package ingest

import (
	"context"
	"hash/maphash"
	"sync"
	"time"

	"weir/edge/record"
	"weir/stream/row"
	"weir/stream/value"
)

// maxTrackedKeys is the number of primary keys whose partition a KeyOrigins remembers. It keeps the
// first ones, which include those of the short partitions that were added last.
const maxTrackedKeys = 1_000_000

var keySeed = maphash.MakeSeed()

// KeyOrigins detects that several partitions of a source change the same row of a table. Partitions
// are read independently, so an older change may then be applied last. The zero value is ready for
// use, and it is safe for concurrent use.
type KeyOrigins struct {
	// Accept makes that a gap. Otherwise it stops the partition.
	Accept bool

	mu         sync.Mutex
	partitions map[uint64]uint64 // the hash of a producer's name, by the hash of a key
	reported   bool
}

// add notes the producer that changes a key. If another one has changed it, add calls report, until
// that has succeeded once. Other producers wait meanwhile.
func (o *KeyOrigins) add(key []byte, producer string, report func() error) error {
	sum, partition := maphash.Bytes(keySeed, key), maphash.String(keySeed, producer)
	o.mu.Lock()
	defer o.mu.Unlock()
	switch first, seen := o.partitions[sum]; {
	case o.reported:
	case seen && first != partition:
		if err := report(); err != nil {
			return err
		}
		o.reported, o.partitions = true, nil
	case o.partitions == nil:
		o.partitions = map[uint64]uint64{sum: partition}
	case !seen && len(o.partitions) < maxTrackedKeys:
		o.partitions[sum] = partition
	}
	return nil
}

// checkKeyOrigin detects that another partition has changed the row that has just been decoded.
func (p *ingester) checkKeyOrigin(ctx context.Context) error {
	schema := p.w.Schema()
	if p.Keys == nil || !p.hasPrimaryKey() {
		return nil
	}
	key := make([]value.Datum, 0, 4)
	for _, k := range schema.Relation.Key {
		key = append(key, p.row[k])
	}
	p.encoded = row.AppendRowDatums(p.encoded[:0], key)
	return p.Keys.add(p.encoded, p.Writer.Writer, func() error {
		cause := "several partitions change the same rows of " + schema.Relation.Name + ", as after " +
			"partitions were added, so an older change may replace a newer one"
		if !p.Keys.Accept {
			return Stop("%s: send all records of a row to one partition, or add the option accept-gap "+
				"to continue at that risk", cause)
		}
		now := time.Now()
		return p.Gap(ctx, &record.Record{Next: p.next, At: now, Gap: &record.Gap{
			Since: now, Until: now, Rewinds: true,
			Cause: cause + ": once the source has caught up, compare the table with its origin",
		}})
	})
}

package execute

import (
	"sync"

	"weir/app/replicated"
	"weir/app/table"
	"weir/app/tx"
	"weir/app/zstd"
	"weir/internal/invariant"
	"weir/internal/stages"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

const (
	// aheadBytes limits the decoded size of the batches that a block decodes ahead of their
	// transactions. They are not charged yet, and their transactions may be rejected unread.
	aheadBytes = 32 << 20
	// aheadMinRows is the number of rows from which a batch is worth a task.
	aheadMinRows = 64
)

// decoded holds the rows of a batch.
type decoded struct {
	rel  *replicated.Relation // whose definition they were decoded with
	ops  []row.Op             // of a Change
	cols []*value.Vec
}

var decoders = sync.Pool{New: func() any { return new(zstd.Decoder) }}

// DecodeAhead decompresses and decodes the batches of the block's transactions in parallel. It
// changes no result: whatever fails here, or is outdated by its turn, is decoded again then.
// Elements of txs may be nil.
func (b *blockExecutor) DecodeAhead(txs []*tx.Tx) {
	jobs := aheadJobs(txs, b.x.Relations)
	b.Task().Run(len(jobs), func(_ *stages.Task, i int) {
		defer func() { invariant.Contain(recover()) }() // it will panic again in its transaction
		j := &jobs[i]
		j.decoded, _ = b.decode(j.rel, j.t, j.in)
	})
	b.ahead = make(map[*tx.Batch]decoded, len(jobs))
	for _, j := range jobs {
		if j.cols != nil {
			b.ahead[j.in] = j.decoded
		}
	}
}

// aheadJob is a batch that is decoded ahead of its transaction.
type aheadJob struct {
	t  *tx.Tx
	in *tx.Batch
	decoded
}

// aheadJobs selects the batches to decode ahead.
func aheadJobs(txs []*tx.Tx, relations map[uint32]*replicated.Relation) (jobs []aheadJob) {
	left := int64(aheadBytes)
	for _, t := range txs {
		for i := 0; t != nil && i < len(t.Batches); i++ {
			in := &t.Batches[i]
			rel := relations[in.Lane.Relation]
			if in.Rows < aheadMinRows || rel == nil || in.SchemaVersion != rel.Def.Version ||
				rel.Def.Kind != kindOf(in) {
				continue
			}
			size := int64(in.RawLength) + int64(in.Rows)*batch.FixedBytes(rel.Types)
			if left -= size; left >= 0 {
				jobs = append(jobs, aheadJob{t, in, decoded{rel: rel}})
			}
		}
	}
	return jobs
}

// kindOf returns the kind of relation that a batch can write to.
func kindOf(in *tx.Batch) catalog.Kind {
	if in.Change {
		return catalog.Table
	}
	return catalog.Stream
}

// rowsOf returns the decoded rows of a batch for a relation.
func (b *blockExecutor) rowsOf(rel *replicated.Relation, t *tx.Tx, in *tx.Batch) (
	decoded, *tx.Reject,
) {
	d := b.ahead[in]
	if delete(b.ahead, in); d.rel == rel {
		return d, nil
	}
	defer b.Task().Enter(b.Task().Enter(stages.Decode))
	return b.decode(rel, t, in)
}

// decode decompresses and decodes a batch. It is safe for concurrent use.
func (b *blockExecutor) decode(rel *replicated.Relation, t *tx.Tx, in *tx.Batch) (
	decoded, *tx.Reject,
) {
	if in.Compression != 0 && !b.mayCompress() {
		return decoded{}, tx.Rejectf(tx.CodeUnknownCompression,
			"compressed payloads need protocol version 2")
	}
	frames := decoders.Get().(*zstd.Decoder)
	defer decoders.Put(frames)
	raw, rej := in.Unpack(t, frames)
	if rej != nil {
		return decoded{}, rej
	}
	d, what := decoded{rel: rel}, "rows"
	var n int
	var err error
	if in.Change {
		what = "changes"
		d.ops, d.cols, n, err = table.DecodeChanges(rel, in.SchemaVersion, raw, int(in.Rows))
	} else {
		d.cols, n, err = rel.Log.DecodeUnpacked(in.SchemaVersion, raw, int(in.Rows), nil)
	}
	if err != nil || b.unsupportedPayload(raw, d.cols) {
		return decoded{}, tx.Rejectf(tx.CodeBadPayload, "the payload cannot be decoded as %s of %q",
			what, rel.Def.Name)
	}
	if n != int(in.Rows) {
		return decoded{}, tx.Rejectf(tx.CodeRowCount,
			"the payload has %d rows, but the header says %d", n, in.Rows)
	}
	return d, nil
}

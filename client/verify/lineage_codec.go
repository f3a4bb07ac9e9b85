package verify

import (
	"bytes"
	"encoding/binary"

	"weir/client/verify/refusal"
	"weir/ledger/wire"
)

// MaxLineageBytes is the limit on the total size of the batches of a lineage after decompression.
const MaxLineageBytes = 64 << 20

// LineageProof is the part of the state from which the rows of an answer can be recomputed.
type LineageProof struct {
	Units     []byte            // proves the roots of the catalog and of the relations
	Relations []LineageRelation // ascending by id
}

// LineageRelation is a relation that the view depends on, or the view itself.
type LineageRelation struct {
	ID      uint32
	Catalog []byte         // range proof over ViewRange
	Ranges  []LineageRange // of a stored relation: ascending, and not touching each other
	Batches []LineageBatch // of a stream: ascending
}

// LineageRange proves the rows with Lo <= key < Hi.
type LineageRange struct{ Lo, Hi, Proof []byte }

// LineageBatch proves one batch of a stream.
type LineageBatch struct {
	Leaf    []byte // proof of a run of one leaf
	Payload []byte
	Header  []byte // of the signed transaction; empty if the leaf has it, or it is unavailable
}

// minLineageItem is the size of three empty blobs.
const minLineageItem = 3 * 4

func (p *LineageProof) append(b []byte) []byte {
	if p == nil {
		return b
	}
	b = binary.BigEndian.AppendUint16(wire.AppendBlob(b, p.Units), uint16(len(p.Relations)))
	for _, r := range p.Relations {
		b = wire.AppendBlob(binary.BigEndian.AppendUint32(b, r.ID), r.Catalog)
		b = binary.BigEndian.AppendUint32(b, uint32(len(r.Ranges)))
		for _, x := range r.Ranges {
			b = wire.AppendBlob(wire.AppendBlob(wire.AppendBlob(b, x.Lo), x.Hi), x.Proof)
		}
		b = binary.BigEndian.AppendUint32(b, uint32(len(r.Batches)))
		for _, x := range r.Batches {
			b = wire.AppendBlob(wire.AppendBlob(wire.AppendBlob(b, x.Leaf), x.Payload), x.Header)
		}
	}
	return b
}

func decodeLineage(r *wire.Reader) *LineageProof {
	blob := func() []byte { return r.Blob(MaxFile, "a part of the lineage") }
	count := func() int {
		n := r.U32()
		if uint64(n)*minLineageItem > uint64(r.Len()) {
			r.Fail(refusal.Malformed, "the encoding ends early")
			return 0
		}
		return int(n)
	}
	p := &LineageProof{Units: blob()}
	p.Relations = make([]LineageRelation, r.Count(MaxRelations, minRelation, "relations"))
	for i := range p.Relations {
		rel := &p.Relations[i]
		if rel.ID, rel.Catalog = r.U32(), blob(); i > 0 && rel.ID <= p.Relations[i-1].ID {
			r.Fail(refusal.Malformed, "the relations of the lineage are not in order")
		}
		for k := range count() {
			rel.Ranges = append(rel.Ranges, LineageRange{blob(), blob(), blob()})
			if k > 0 && bytes.Compare(rel.Ranges[k].Lo, rel.Ranges[k-1].Hi) <= 0 {
				r.Fail(refusal.Malformed, "the ranges of the lineage are not in order")
			}
		}
		for range count() {
			rel.Batches = append(rel.Batches, LineageBatch{blob(), blob(), blob()})
		}
	}
	return p
}

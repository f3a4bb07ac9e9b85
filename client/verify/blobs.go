package verify

import (
	"bytes"
	"encoding/binary"
	"slices"

	"weir/client/verify/refusal"
	"weir/ledger/wire"
	"weir/stream/blob"
	"weir/stream/lineage"
	"weir/stream/plan"
)

// BlobUse is a model or a WebAssembly module on which an answer depends.
type BlobUse struct {
	Hash blob.Hash
	// View is the materialized view that calls it, or "" for the query itself.
	View string
	// Recomputed is set if the verifier has run it. Otherwise only the validators have.
	Recomputed bool
}

func compareHashes(a, b blob.Hash) int { return bytes.Compare(a[:], b[:]) }

// AddBlobs adds the blobs with the given hashes to the file.
func (e *Evidence) AddBlobs(hashes []blob.Hash, lookup blob.Lookup) {
	for _, h := range hashes {
		if at, found := e.searchBlobs(h); !found && lookup(h) != nil {
			e.Blobs = slices.Insert(e.Blobs, at, lookup(h))
		}
	}
}

func (e *Evidence) searchBlobs(h blob.Hash) (int, bool) {
	return slices.BinarySearchFunc(e.Blobs, h, func(b *blob.Blob, h blob.Hash) int {
		return compareHashes(b.Hash(), h)
	})
}

// blob implements blob.Lookup. The hash in a proven plan is all the proof that a blob needs.
func (e *Evidence) blob(h blob.Hash) *blob.Blob {
	if at, found := e.searchBlobs(h); found {
		return e.Blobs[at]
	}
	return nil
}

func (e *Evidence) appendBlobs(b []byte) []byte {
	if len(e.Blobs) == 0 {
		return b
	}
	b = binary.BigEndian.AppendUint16(b, uint16(len(e.Blobs)))
	for _, one := range e.Blobs {
		b = wire.AppendBlob(b, one.Bytes())
	}
	return b
}

func decodeBlobs(r *wire.Reader) []*blob.Blob {
	out := make([]*blob.Blob, r.Count(blob.MaxCount, minRange, "models and modules"))
	for i := range out {
		out[i] = blob.New(r.Blob(blob.MaxBytes, "a model or module"))
		if i > 0 && compareHashes(out[i].Hash(), out[i-1].Hash()) <= 0 {
			r.Fail(refusal.Malformed, "the models and modules are not in order")
		}
	}
	if len(out) == 0 {
		r.Fail(refusal.Malformed, "the file has no models or modules, but its format says it has")
	}
	return out
}

// requireBlobs checks that the file has the blobs of a plan that is to be evaluated.
func (e *Evidence) requireBlobs(n plan.Node) error {
	for _, h := range plan.Blobs(n) {
		if e.blob(h) == nil {
			return refusal.New(refusal.Plan,
				"the answer depends on the model or module %s, but the file has another or none", h)
		}
	}
	return nil
}

// reportBlobs lists the blobs of the query and of the views that it depends on. It refuses a file
// with a blob that nothing has run.
func (e *Evidence) reportBlobs(l *ledger, query plan.Node, rep *Report) error {
	for _, h := range plan.Blobs(query) {
		rep.Blobs = append(rep.Blobs, BlobUse{Hash: h, Recomputed: true})
	}
	for _, r := range slices.Concat(e.Relations, e.Below) {
		if def := l.views[r.ID].def; def != nil {
			traced := rep.Lineage != nil && slices.ContainsFunc(rep.Lineage.Views,
				func(v lineage.View) bool { return v.Def.ID == def.ID })
			for _, h := range def.Options.Blobs() {
				rep.Blobs = append(rep.Blobs, BlobUse{Hash: h, View: def.Name, Recomputed: traced})
			}
		}
	}
	for _, b := range e.Blobs {
		if !slices.ContainsFunc(rep.Blobs, func(u BlobUse) bool {
			return u.Recomputed && u.Hash == b.Hash()
		}) {
			return refusal.New(refusal.Malformed, "the answer does not need the model or module %s",
				b.Hash())
		}
	}
	return nil
}

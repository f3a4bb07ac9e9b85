package catalog

import (
	"bytes"
	"maps"
	"slices"

	"weir/stream/blob"
)

// Blob returns the completely uploaded blob with a hash, or nil.
func (c *Catalog) Blob(h blob.Hash) *blob.Blob { return c.blobs[h] }

// Blobs returns all blobs in ascending order of their hashes.
func (c *Catalog) Blobs() []*blob.Blob {
	c.scan(len(c.blobs))
	return slices.SortedFunc(maps.Values(c.blobs), func(a, b *blob.Blob) int {
		x, y := a.Hash(), b.Hash()
		return bytes.Compare(x[:], y[:])
	})
}

// AddBlob adds a blob.
func (c *Catalog) AddBlob(b *blob.Blob) { c.blobs[b.Hash()] = b }

// DropBlob removes a blob.
func (c *Catalog) DropBlob(h blob.Hash) { delete(c.blobs, h) }

// Programs returns the encodings that can refer to blobs: the bodies of all functions and the plans
// of all views, including successors.
func (c *Catalog) Programs() (codes [][]byte) {
	for _, f := range c.Functions("") {
		codes = append(codes, f.Body)
	}
	for _, r := range append(c.everything(), c.allSuccessors()...) {
		if len(r.Plan) > 0 && !IsTemporary(r.ID) {
			codes = append(codes, r.Plan)
		}
	}
	return codes
}

// optionBlobs is the option in which a materialized view lists the blobs that its plan runs, so
// that a proof of its definition names them.
const optionBlobs = "weir.blobs"

// WithBlobs returns a copy of the options that lists the given hashes.
func (o Options) WithBlobs(hashes []blob.Hash) Options {
	var all []byte
	for _, h := range hashes {
		all = append(all, h[:]...)
	}
	return o.With(optionBlobs, string(all))
}

// Blobs returns the hashes stored by WithBlobs.
func (o Options) Blobs() (hashes []blob.Hash) {
	for all := o.Get(optionBlobs); len(all) >= len(blob.Hash{}); all = all[len(blob.Hash{}):] {
		hashes = append(hashes, blob.Hash([]byte(all[:len(blob.Hash{})])))
	}
	return hashes
}

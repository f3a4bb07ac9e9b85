package scope

import (
	"weir/stream/blob"
	"weir/stream/expr"
	"weir/stream/plan"
)

// Blob returns the uploaded blob whose hash a statement gives in hexadecimal.
func (b *Binder) Blob(text string, at int) (*blob.Blob, error) {
	h, err := b.BlobHash(text, at)
	if err != nil {
		return nil, err
	}
	data := b.Catalog.Blob(h)
	if data == nil {
		e := b.Errorf(at, StateNoObject, "blob %s does not exist", h)
		e.Hint = "Upload it first, with UPLOAD BLOB or the command weir."
		return nil, e
	}
	return data, nil
}

// BlobHash parses the hash of a blob.
func (b *Binder) BlobHash(text string, at int) (blob.Hash, error) {
	h, ok := blob.ParseHash(text)
	if !ok {
		return h, b.Errorf(at, StateBadParameter, "a SHA-256 hash must have 64 hexadecimal digits")
	}
	return h, nil
}

// Decode decodes and links the stored plan of a view.
func (b *Binder) Decode(code []byte) plan.Node {
	n := b.Meter.Decode(code)
	plan.Link(n, b.Catalog.Blob)
	return n
}

// linkBlobs links a stored expression, and notes whether it runs a blob.
func (b *Binder) linkBlobs(e expr.Expr) {
	expr.Blobs(e, func(ref *expr.Blob) { ref.Data, b.RunsBlobs = b.Catalog.Blob(ref.Hash), true })
}

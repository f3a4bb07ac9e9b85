package bind

import (
	"weir/stream/blob"
	"weir/stream/expr"
	"weir/stream/plan"
)

// blob returns the uploaded blob whose hash a statement gives in hexadecimal.
func (b *binder) blob(text string, at int) (*blob.Blob, error) {
	h, err := b.blobHash(text, at)
	if err != nil {
		return nil, err
	}
	data := b.catalog.Blob(h)
	if data == nil {
		e := b.errorf(at, stateNoObject, "blob %s does not exist", h)
		e.Hint = "Upload it first, with UPLOAD BLOB or the command weir."
		return nil, e
	}
	return data, nil
}

// blobHash parses the hash of a blob.
func (b *binder) blobHash(text string, at int) (blob.Hash, error) {
	h, ok := blob.ParseHash(text)
	if !ok {
		return h, b.errorf(at, stateBadParameter, "a SHA-256 hash must have 64 hexadecimal digits")
	}
	return h, nil
}

// decode decodes and links the stored plan of a view.
func (b *binder) decode(code []byte) plan.Node {
	n := b.Meter.Decode(code)
	plan.Link(n, b.catalog.Blob)
	return n
}

// linkBlobs links a stored expression, and notes whether it runs a blob.
func (b *binder) linkBlobs(e expr.Expr) {
	expr.Blobs(e, func(ref *expr.Blob) { ref.Data, b.runsBlobs = b.catalog.Blob(ref.Hash), true })
}

package expr

import (
	"weir/stream/blob"
	"weir/stream/value"
)

// Blob is the first argument of a call that runs a model or a module (see package embedded). Only
// the hash is encoded, so a decoded expression must be passed to Link before it is evaluated.
type Blob struct {
	Hash blob.Hash
	Data *blob.Blob // nil until linked
}

// NewBlob returns a linked reference to b.
func NewBlob(b *blob.Blob) *Blob { return &Blob{Hash: b.Hash(), Data: b} }

// Type implements Expr.
func (*Blob) Type() value.Type { return value.Of(value.Bytea) }

func (*Blob) isExpr() {}

// blobValue is what a Blob evaluates to. Its function gets the content through fn.Context.
var blobValue = Const{D: value.NewBytea(nil), T: value.Of(value.Bytea)}

// Blobs visits the references to blobs in e.
func Blobs(e Expr, visit func(*Blob)) {
	Walk(e, func(e Expr) bool {
		if b, ok := e.(*Blob); ok {
			visit(b)
		}
		return true
	})
}

// Link resolves the references to blobs in e, which must be freshly decoded and not yet shared. A
// call whose blob is missing fails when it is evaluated.
func Link(e Expr, lookup blob.Lookup) { Blobs(e, func(b *Blob) { b.Data = lookup(b.Hash) }) }

// blobOf returns the blob that a call runs, or nil.
func blobOf(e *Call) *blob.Blob {
	if len(e.Args) > 0 {
		if b, ok := e.Args[0].(*Blob); ok {
			return b.Data
		}
	}
	return nil
}

func (d *decoder) blobForm() Expr {
	b := new(Blob)
	for i := range b.Hash {
		b.Hash[i] = d.byte()
	}
	return b
}

package plan

import (
	"bytes"
	"slices"

	"weir/stream/blob"
	"weir/stream/expr"
)

// DecodeLinked is like Decode, but also links the plan so that it can be evaluated. It is for
// running views, in which protocol versions 1 and 2 accept invalid text constants such as E'\0'.
func DecodeLinked(b []byte, lookup blob.Lookup) (Node, error) {
	n, err := decode(b, func(Node) {}, expr.DecodeAnyText)
	if err == nil {
		Link(n, lookup)
	}
	return n, err
}

// Link applies expr.Link to the expressions of a freshly decoded plan.
func Link(n Node, lookup blob.Lookup) {
	Walk(n, func(n Node) {
		for _, e := range n.Scalars() {
			expr.Link(e, lookup)
		}
	})
}

// Blobs returns the distinct hashes of the blobs that a plan runs, in ascending order.
func Blobs(n Node) (hashes []blob.Hash) {
	Walk(n, func(n Node) {
		for _, e := range n.Scalars() {
			expr.Blobs(e, func(b *expr.Blob) { hashes = append(hashes, b.Hash) })
		}
	})
	slices.SortFunc(hashes, func(a, b blob.Hash) int { return bytes.Compare(a[:], b[:]) })
	return slices.Compact(hashes)
}

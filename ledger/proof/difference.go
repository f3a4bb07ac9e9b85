package proof

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// DifferenceMax is the maximum size of a difference proof in bytes.
const DifferenceMax = 16 << 20

// Tags that occur only in the new tree of a difference proof.
const (
	tagSame  = 0x05 // inside the range: the old tree's next opaque subtree
	tagAgain = 0x06 // outside the range: u8 index of an outside node of the old tree
)

// Flags in the first byte of a difference proof. They specify on which sides the range is bounded,
// and so has a boundary key.
const (
	BoundLeft  = 0x01
	BoundRight = 0x02
)

// Change is the difference between two trees at one key. Old is nil for an insertion and New is nil
// for a deletion.
type Change struct{ Key, Old, New []byte }

// Difference proves all changes between two trees within a key range; see docs/spec/difference.md.
// It consists of two pruned trees that are expanded only where they differ. Their in-order
// sequences are
//
//	old  opaque*          L  (row | opaque)*  R  opaque*
//	new  (opaque|again)*  L  (row | same)*    R  (opaque|again)*
//
// where L and R are the boundaries: the nearest keys outside the range. The n-th "same" node stands
// for the old tree's n-th opaque node between L and R. All unexpanded subtrees in the range are
// therefore equal in both trees, and only the rows can differ. On an unbounded side there is no
// boundary, and the sequence starts or ends inside the range.
//
// Decoding checks the rules that make the encoding unique for given trees and bounds. Verify then
// checks the proof against the roots and the bounds.
type Difference struct {
	raw      []byte
	old, new prunedTree
	changes  int
}

// prunedTree is one of the two trees of a difference proof.
type prunedTree struct {
	root        Hash
	left, right []byte   // boundary keys; nil if unbounded
	rows        []uint32 // offset of each row in raw, which is smaller than a decoded row
}

// DecodeDifference parses a difference proof. The result retains b, and Verify returns slices of
// it.
func DecodeDifference(b []byte) (d *Difference, err error) {
	if len(b) > DifferenceMax {
		return nil, invalid("it has more than %d bytes", DifferenceMax)
	}
	d = &Difference{raw: b}
	if err := guard(d.read); err != nil {
		return nil, err
	}
	return d, nil
}

// AppendBinary appends the encoded proof to b.
func (d *Difference) AppendBinary(b []byte) ([]byte, error) { return append(b, d.raw...), nil }

// Verify checks the proof and returns, in key order, the complete list of changes to the keys lo <=
// key < hi between the trees with the roots old and new. A nil lo is the lowest user key, and a nil
// hi is above all user keys.
//
// The proof covers only these two trees. The caller must verify separately that both belong to the
// same relation, and that the relation's name still refers to this tree: dropping or truncating a
// relation leaves behind a tree that never changes again.
func (d *Difference) Verify(old, new Hash, lo, hi []byte) ([]Change, error) {
	lo, hi, err := userBounds(lo, hi)
	if err != nil {
		return nil, err
	}
	if d.old.root != old || d.new.root != new {
		return nil, invalid("wrong root hash")
	}
	bounds := DifferenceBounds(old, new, lo, hi)
	if d.raw[0] != bounds {
		return nil, invalid("it has other bounds")
	}
	for _, h := range []*prunedTree{&d.old, &d.new} {
		if err := d.encloses(h, lo, hi); err != nil {
			return nil, err
		}
	}
	out := make([]Change, 0, d.changes)
	err = d.merge(func(c Change) { out = append(out, c) })
	return out, err
}

// DifferenceBounds returns the first byte of the difference proof for the given roots and range,
// which specifies the sides that have a boundary. A proof between equal roots has none, because
// nothing changed anywhere.
func DifferenceBounds(old, new Hash, lo, hi []byte) (bounds byte) {
	if old == new {
		return 0
	}
	if !bytes.Equal(lo, []byte{SentinelLow + 1}) {
		bounds |= BoundLeft
	}
	if !bytes.Equal(hi, []byte{SentinelHigh}) {
		bounds |= BoundRight
	}
	return bounds
}

// encloses checks that a tree's boundaries are outside the range and that its rows are inside.
func (d *Difference) encloses(h *prunedTree, lo, hi []byte) error {
	switch {
	case h.left != nil && bytes.Compare(h.left, lo) >= 0:
		return invalid("the left neighbour is not below the range")
	case h.right != nil && bytes.Compare(h.right, hi) < 0:
		return invalid("the right neighbour is not above the range")
	}
	if n := len(h.rows); n > 0 {
		first, last := d.row(h.rows[0]), d.row(h.rows[n-1])
		if bytes.Compare(first.Key, lo) < 0 || bytes.Compare(last.Key, hi) >= 0 {
			return invalid("a row lies outside the range")
		}
	}
	return nil
}

// row decodes the row at an offset. Its lengths have already been validated.
func (d *Difference) row(at uint32) Entry {
	key, rest := cutField(d.raw[at:])
	value, _ := cutField(rest)
	return Entry{key, value}
}

func cutField(b []byte) (field, rest []byte) {
	n, used := binary.Uvarint(b)
	end := used + int(n)
	return b[used:end:end], b[end:]
}

// merge visits the changes in key order by merging the rows of both trees. A row that is identical
// in both is an error.
func (d *Difference) merge(visit func(Change)) error {
	old, new := d.old.rows, d.new.rows
	var a, b Entry
	for len(old) > 0 || len(new) > 0 {
		if a.Key == nil && len(old) > 0 {
			a = d.row(old[0])
		}
		if b.Key == nil && len(new) > 0 {
			b = d.row(new[0])
		}
		order := bytes.Compare(a.Key, b.Key)
		if a.Key == nil || b.Key == nil {
			order = -order // an exhausted side sorts after all keys
		}
		c := Change{Key: a.Key}
		if order <= 0 {
			c.Old, a, old = a.Value, Entry{}, old[1:]
		}
		if order >= 0 {
			c.Key, c.New, b, new = b.Key, b.Value, Entry{}, new[1:]
		}
		if order == 0 && bytes.Equal(c.Old, c.New) {
			return invalid("a row that did not change is opened")
		}
		visit(c)
	}
	return nil
}

// read parses both trees and performs all checks that do not depend on the roots or the range.
func (d *Difference) read() error {
	r := &differenceReader{reader: reader{d.raw}, size: len(d.raw)}
	bounds, err := r.byte()
	if err != nil {
		return err
	}
	if bounds&^(BoundLeft|BoundRight) != 0 {
		return invalid("unknown bounds %d", bounds)
	}
	if err := r.tree(&d.old, bounds); err != nil {
		return err
	}
	r.isNew = true
	if err := r.tree(&d.new, bounds); err != nil {
		return err
	}
	if r.next != len(r.same) {
		return invalid("a subtree of the old tree is missing in the new one")
	}
	if err := r.end(); err != nil {
		return err
	}
	return d.merge(func(Change) { d.changes++ })
}

// differenceReader parses the old tree and then the new one.
type differenceReader struct {
	reader
	size  int
	isNew bool
	same  []sameNode    // the old tree's opaque subtrees inside the range
	next  int           // index in same of the subtree that the next tagSame refers to
	out   []outsideNode // the old tree's nodes outside the range, including boundaries

	current *prunedTree
	state   int
	right   bool   // a right boundary is still expected
	last    []byte // the previous key
}

type sameNode struct {
	hash Hash
	pair bool // the next sameNode is its sibling in the old tree
}

type outsideNode struct {
	hash Hash
	key  []byte // set for a boundary
}

func (r *differenceReader) tree(h *prunedTree, bounds byte) (err error) {
	r.current, r.last = h, nil
	r.right = bounds&BoundRight != 0
	r.state = inside
	if bounds&BoundLeft != 0 {
		r.state = beforeLeft
	}
	if h.root, _, err = r.node(0); err != nil {
		return err
	}
	if r.state == beforeLeft || r.right {
		return invalid("a boundary of the range is missing")
	}
	return nil
}

// Kinds of node, as reported to the parent.
const (
	expanded      = iota // a row, a boundary or an inner node
	opaqueInside         // an opaque subtree inside the range
	opaqueOutside        // an opaque subtree outside the range
)

func (r *differenceReader) node(depth int) (h Hash, kind int, err error) {
	if depth > MaxDepth {
		return h, 0, invalid("the tree is deeper than %d", MaxDepth)
	}
	tag, err := r.byte()
	if err != nil {
		return h, 0, err
	}
	switch {
	case tag == tagInner:
		return r.inner(depth)
	case tag == tagRow:
		h, err = r.row()
	case tag == tagBoundary:
		h, err = r.boundary()
	case tag == tagAgain && r.isNew:
		return r.again()
	case tag == tagOpaque && r.state != inside:
		kind = opaqueOutside
		if err = r.hash(&h); err == nil {
			err = r.outside(outsideNode{hash: h})
		}
	case tag == tagOpaque && !r.isNew:
		kind = opaqueInside
		err = r.hash(&h)
		r.same = append(r.same, sameNode{hash: h})
	case tag == tagSame && r.isNew && r.state == inside && r.next < len(r.same):
		kind = opaqueInside
		h = r.same[r.next].hash
		r.next++
	default:
		err = invalid("a node of kind %d where none can be", tag)
	}
	return h, kind, err
}

// inner parses an inner node. To keep the encoding unique, it rejects a node that could have been
// opaque: one whose children are both opaque and outside the range, or are unchanged siblings in
// both trees.
func (r *differenceReader) inner(depth int) (h Hash, kind int, err error) {
	left, leftKind, err := r.node(depth + 1)
	if err != nil {
		return h, 0, err
	}
	right, rightKind, err := r.node(depth + 1)
	if err != nil {
		return h, 0, err
	}
	switch {
	case leftKind == opaqueOutside && rightKind == opaqueOutside:
		return h, 0, invalid("inner node without a leaf below it")
	case leftKind != opaqueInside || rightKind != opaqueInside:
	case !r.isNew:
		r.same[len(r.same)-2].pair = true
	case r.same[r.next-2].pair:
		return h, 0, invalid("a subtree that did not change is opened")
	}
	return InnerHash(&left, &right), expanded, nil
}

func (r *differenceReader) row() (Hash, error) {
	if r.state != inside {
		return Hash{}, invalid("a row lies outside the boundaries")
	}
	at := uint32(r.size - len(r.b))
	key, err := r.field()
	if err != nil {
		return Hash{}, err
	}
	value, err := r.field()
	if err != nil {
		return Hash{}, err
	}
	r.current.rows = append(r.current.rows, at)
	return LeafHash(key, value), r.ascend(key)
}

func (r *differenceReader) ascend(key []byte) error {
	if r.last != nil && bytes.Compare(r.last, key) >= 0 {
		return invalid("keys are not in ascending order")
	}
	r.last = key
	return nil
}

func (r *differenceReader) boundary() (h Hash, err error) {
	key, err := r.field()
	if err != nil {
		return h, err
	}
	var vh Hash
	if err := r.hash(&vh); err != nil {
		return h, err
	}
	h = leafHash(key, &vh)
	if err := r.outside(outsideNode{h, key}); err != nil {
		return h, err
	}
	return h, r.cross(key)
}

// cross passes a boundary, entering or leaving the range.
func (r *differenceReader) cross(key []byte) error {
	switch {
	case r.state == beforeLeft:
		r.state, r.current.left = inside, key
	case r.state == inside && r.right:
		r.state, r.current.right, r.right = afterRight, key, false
	default:
		return invalid("it has too many boundaries")
	}
	return r.ascend(key)
}

// outside records a node of the old tree that is outside the range. In the new tree it rejects a
// repetition of such a node, which must be encoded by its index.
func (r *differenceReader) outside(n outsideNode) error {
	if !r.isNew {
		r.out = append(r.out, n)
		return nil
	}
	if slices.ContainsFunc(r.out, func(o outsideNode) bool {
		return o.hash == n.hash && (o.key == nil) == (n.key == nil)
	}) {
		return invalid("a node outside of the bounds is repeated")
	}
	return nil
}

func (r *differenceReader) again() (h Hash, kind int, err error) {
	i, err := r.byte()
	if err != nil {
		return h, 0, err
	}
	if int(i) >= len(r.out) {
		return h, 0, invalid("the old tree has no node %d outside of the bounds", i)
	}
	n := &r.out[i]
	if n.key != nil {
		return n.hash, expanded, r.cross(n.key)
	}
	if r.state == inside {
		return h, 0, invalid("rows inside the range are missing")
	}
	return n.hash, opaqueOutside, nil
}

// Same appends to the new tree a reference to the old tree's next opaque subtree inside the range.
func (w *Builder) Same() { w.b = append(w.b, tagSame) }

// Again appends to the new tree a reference to the old tree's i-th node outside the range, counting
// boundaries.
func (w *Builder) Again(i int) { w.b = append(w.b, tagAgain, byte(i)) }

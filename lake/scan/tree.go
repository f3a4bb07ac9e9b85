package scan

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"math"
	"math/big"
	"slices"

	"weir/app/units"
	"weir/client/ranges"
	"weir/ledger/proof"
)

// MinKey and MaxKey bound the range of all rows.
var (
	MinKey = []byte{proof.SentinelLow + 1}
	MaxKey = []byte{proof.SentinelHigh}
)

// Successor returns the smallest key above key.
func Successor(key []byte) []byte { return append(slices.Clone(key), 0) }

// Piece is the verified start of a key range.
type Piece struct {
	Entries []proof.Entry
	End     []byte // the exclusive end of the piece

	root        proof.Hash
	proof       []byte
	left, right []byte // the keys of the neighbours
	// If the node has sent a difference, changes replace Entries.
	isDifference bool
	changes      []proof.Change
}

// Range returns the first piece of the rows with lo <= key < hi.
func (r *Relation) Range(ctx context.Context, lo, hi []byte) (*Piece, error) {
	return r.tree(ctx, ranges.Tree{Unit: units.RowsOf(r.Def), Lo: lo, Hi: hi})
}

func (r *Relation) tree(ctx context.Context, q ranges.Tree) (*Piece, error) {
	part, root, err := r.request(ctx, ranges.Request{Trees: []ranges.Tree{q}}, q.Unit)
	if err != nil {
		return nil, err
	}
	p := &Piece{End: q.Hi, root: root, proof: part.Proof}
	switch {
	case part.Kind == ranges.Absent && q.Unit.Kind() != units.KindRows:
	case part.Kind == ranges.Unchanged && q.Known != nil && q.Known.Root == root:
		p.isDifference = true
	case part.Kind == ranges.Changes && q.Known != nil:
		var d *proof.Difference
		if d, err = proof.DecodeDifference(part.Proof); err == nil {
			p.isDifference = true
			p.changes, err = d.Verify(q.Known.Root, root, q.Lo, q.Hi)
		}
	case part.Kind == ranges.Rows && len(part.End) > 0 && bytes.Compare(part.End, q.Hi) <= 0:
		var rows *proof.Range
		if rows, err = proof.DecodeRange(part.Proof); err == nil {
			p.End = part.End
			p.left, p.right = rows.Bounds()
			p.Entries, err = rows.Verify(root, q.Lo, p.End)
		}
		if err == nil && len(p.Entries) == 0 && !bytes.Equal(p.End, q.Hi) {
			err = errors.New("it makes no progress")
		}
	default:
		err = errors.New("it does not match the request")
	}
	if err != nil {
		return nil, invalid(err)
	}
	return p, nil
}

// Changes returns the entries that were removed and added since an earlier state, for the keys from
// lo to end. end is at most hi.
func (r *Relation) Changes(ctx context.Context, since *Relation, lo, hi []byte) (
	removed, added []proof.Entry, end []byte, err error,
) {
	now, err := r.tree(ctx, ranges.Tree{
		Unit: units.RowsOf(r.Def), Lo: lo, Hi: hi,
		Known: &ranges.Known{Height: since.Height, Root: since.Root},
	})
	if err != nil {
		return nil, nil, nil, err
	}
	for _, c := range now.changes {
		if c.Old != nil {
			removed = append(removed, proof.Entry{Key: c.Key, Value: c.Old})
		}
		if c.New != nil {
			added = append(added, proof.Entry{Key: c.Key, Value: c.New})
		}
	}
	if now.isDifference {
		return removed, added, hi, nil
	}
	old, err := since.Range(ctx, lo, now.End)
	if err != nil {
		return nil, nil, nil, err
	}
	n, _ := slices.BinarySearchFunc(now.Entries, old.End, compareKey)
	return except(old.Entries, now.Entries), except(now.Entries[:n], old.Entries), old.End, nil
}

func compareKey(e proof.Entry, key []byte) int { return bytes.Compare(e.Key, key) }

// except returns the entries of a that b does not have.
func except(a, b []proof.Entry) (out []proof.Entry) {
	for _, e := range a {
		i, found := slices.BinarySearchFunc(b, e.Key, compareKey)
		if !found || !bytes.Equal(b[i].Value, e.Value) {
			out = append(out, e)
		}
	}
	return out
}

// Node is a leaf of the pruned tree of a range proof.
type Node struct {
	Depth int
	Kind  NodeKind
	Key   []byte // nil if it is opaque
	Value []byte // of a row
	// Hashes has the node's own hash, and then those of the ancestors of which it is the first leaf.
	Hashes []proof.Hash
}

// NodeKind is a tag of docs/spec/proof.md.
type NodeKind byte

// The tags of a range proof.
const (
	Opaque NodeKind = iota
	inner
	Row
	Boundary
)

// Nodes returns the leaves of the piece's proof in order. Their depths determine the tree's shape.
func (p *Piece) Nodes() []Node {
	b, nodes := p.proof, make([]Node, 0, len(p.Entries)+2*proof.MaxDepth)
	take := func(n int) []byte { // the proof is verified, so it has the bytes
		out := b[:n:n]
		b = b[n:]
		return out
	}
	field := func() []byte {
		n, size := binary.Uvarint(b)
		return take(size + int(n))[size:]
	}
	var walk func(depth int) proof.Hash
	walk = func(depth int) (h proof.Hash) {
		n, first := Node{Depth: depth, Kind: NodeKind(take(1)[0])}, len(nodes)
		switch n.Kind {
		case inner:
			left, right := walk(depth+1), walk(depth+1)
			h = proof.InnerHash(&left, &right)
		case Opaque:
			h = proof.Hash(take(len(h)))
		case Row:
			n.Key, n.Value = field(), field()
			h = proof.LeafHash(n.Key, n.Value)
		default:
			n.Key = field()
			h = sha256.Sum256(AppendLeaf(nil, sha256.Sum256(n.Key), proof.Hash(take(len(h)))))
		}
		if n.Kind != inner {
			nodes = append(nodes, n)
		}
		nodes[first].Hashes = append(nodes[first].Hashes, h)
		return h
	}
	walk(0)
	return nodes
}

// AppendLeaf appends the preimage of proof.LeafHash, given the hashes of the key and the value.
func AppendLeaf(b []byte, key, value proof.Hash) []byte {
	b = append(append(b, proof.DomainLeaf, sha256.Size), key[:]...)
	return append(append(b, sha256.Size), value[:]...)
}

// Split returns ascending keys from MinKey to MaxKey that divide the rows into about n ranges of
// similar size. It bisects the key space, and estimates a key's rank from its path in the tree.
func (r *Relation) Split(ctx context.Context, n int) ([][]byte, error) {
	cuts, step, reached := [][]byte{MinKey}, 1/float64(n), 0.0
	var bisect func(lo, hi []byte, from, to float64) error
	bisect = func(lo, hi []byte, from, to float64) error {
		if to < reached+step || to-from < step/4 || bytes.Compare(lo, hi) >= 0 || len(cuts) == n {
			return nil
		}
		key := between(lo, hi)
		p, err := r.Range(ctx, key, key)
		if err != nil {
			return err
		}
		rank := 0.0
		for _, node := range p.Nodes() {
			if rank += math.Ldexp(1, -node.Depth); node.Kind == Boundary {
				break
			}
		}
		if err := bisect(lo, p.left, from, rank); err != nil {
			return err
		}
		if rank >= reached+step && len(cuts) < n {
			cuts, reached = append(cuts, key), reached+step
		}
		return bisect(p.right, hi, rank, to)
	}
	var err error
	if n > 1 {
		err = bisect(MinKey, MaxKey, 0, 1)
	}
	return append(cuts, MaxKey), err
}

// between returns a key halfway from lo to hi, with lo < key <= hi.
func between(lo, hi []byte) []byte {
	size := max(len(lo), len(hi)) + 1
	number := func(key []byte) *big.Int {
		x := new(big.Int).SetBytes(key)
		return x.Lsh(x, uint(8*(size-len(key))))
	}
	sum := new(big.Int).Add(number(lo), number(hi))
	if key := sum.Rsh(sum, 1).FillBytes(make([]byte, size)); bytes.Compare(key, hi) < 0 {
		return key
	}
	return hi
}

package tree

import (
	"bytes"
	"encoding/binary"
	"slices"
	"sync/atomic"

	"weir/ledger/proof"
)

// Page is one node of the B+tree. Once hashed it does not change, and readers may share it.
type Page struct {
	level int // 0 for a leaf
	// body holds the entries: of a leaf each uvarint length, key, uvarint length, value; of an
	// inner page the smallest key below each child, next to one another, so that a search does
	// not touch the children.
	body []byte
	at   []uint32 // where each entry starts in body
	kids []*Ref   // inner: children
	fill []uint8  // level 1: the fill of each child, for the same reason

	// hashes holds the page's binary tree level by level: first one hash per entry, then
	// half as many, an odd last one moving up unchanged, and at the end the root.
	hashes  []proof.Hash
	fresh   uint32 // until hashed: entries whose hash is not known yet
	base    *Page  // until hashed: a hashed page that this one resembles
	aligned bool   // entries that are not fresh stand at the same place in base, as long as this
	hashed  bool

	// A bare leaf was made of new rows only. Most such leaves are never written or proved again, and
	// their hashes would take more memory than their rows. It keeps only the root in hashes, and all
	// its entries stay fresh.
	bare     bool
	root     [1]proof.Hash                // the memory of a bare leaf's hashes
	restored atomic.Pointer[[]proof.Hash] // all hashes of a bare leaf, once a proof has needed them

	from origin // of a leaf
}

// Level is the page's height above the leaf pages.
func (p *Page) Level() int { return p.level }

// Len is the number of entries.
func (p *Page) Len() int { return len(p.at) }

// Key returns the key of entry i; in an inner page the smallest key below child i.
func (p *Page) Key(i int) []byte {
	if p.level > 0 {
		end := p.end(i)
		return p.body[p.at[i]:end:end]
	}
	key, _ := cutField(p.body[p.at[i]:])
	return key
}

// Entry returns entry i of a leaf.
func (p *Page) Entry(i int) (key, value []byte) {
	key, rest := cutField(p.body[p.at[i]:])
	value, _ = cutField(rest)
	return key, value
}

// Child returns the reference to child i of an inner page.
func (p *Page) Child(i int) *Ref { return p.kids[i] }

// Fill returns the entry count, or OversizedFill, of each child of a page at level 1. The caller
// must not modify it.
func (p *Page) Fill() []uint8 { return p.fill }

// Size is about how many bytes of memory the page takes.
func (p *Page) Size() int {
	const fixed = 256
	return fixed + len(p.body) + 4*len(p.at) + 32*hashCount(p.Len()) + 113*len(p.kids)
}

// Body returns the encoded entries of a leaf.
func (p *Page) Body() []byte { return p.body }

// Hash returns the Merkle root of everything below the page, which must be hashed.
func (p *Page) Hash() proof.Hash { return p.hashes[len(p.hashes)-1] }

// cutField takes a uvarint length and that many bytes from the front of a valid body.
func cutField(b []byte) (field, rest []byte) {
	if n := int(b[0]); n < 0x80 {
		return b[1 : 1+n : 1+n], b[1+n:]
	}
	n, used := binary.Uvarint(b)
	end := used + int(n)
	return b[used:end:end], b[end:]
}

func appendField(b, field []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(field))), field...)
}

// floor returns the last entry at or after from with a key <= k, or from-1.
func (p *Page) floor(from int, k []byte) int {
	lo, hi := from, p.Len()
	for lo < hi {
		if mid := (lo + hi) / 2; bytes.Compare(p.Key(mid), k) <= 0 {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	return lo - 1
}

// ceil returns the first entry at or after from with a key >= k, or Len.
func (p *Page) ceil(from int, k []byte) int {
	lo, hi := from, p.Len()
	for lo < hi {
		if mid := (lo + hi) / 2; bytes.Compare(p.Key(mid), k) < 0 {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	return lo
}

// seek is ceil for the keys of a sorted batch, and also returns the value if the leaf has k. It
// tries entry from first, which is right when a batch appends rows or changes all of them.
func (p *Page) seek(from int, k []byte) (at int, value []byte) {
	for at = from; at < p.Len(); at = p.ceil(at+1, k) {
		key, rest := cutField(p.body[p.at[at]:])
		if order := bytes.Compare(key, k); order >= 0 {
			if order == 0 {
				value, _ = cutField(rest)
			}
			break
		}
	}
	return at, value
}

// row is an entry on its way into a new leaf; hash is nil until it is known.
type row struct {
	key, value []byte
	hash       *proof.Hash
}

// emptyLeaf returns a leaf with room for a body of the given size. The offsets are allocated with
// the page, which saves the collector an object and a search a cache miss.
func emptyLeaf(size int, base *Page, epoch uint32) *Page {
	leaf := new(struct {
		page Page
		at   [Fanout]uint32
	})
	p := &leaf.page
	p.at, p.body, p.base, p.from.epoch = leaf.at[:0], make([]byte, 0, size), hashedBase(base), epoch
	return p
}

// newLeaf makes a leaf of at most Fanout rows of the given encoded size, copying them.
func newLeaf(rows []row, size int, base *Page, epoch uint32) *Page {
	p := emptyLeaf(size, base, epoch)
	body, at := p.body, p.at[:len(rows)]
	for i := range rows {
		at[i] = uint32(len(body))
		body = appendField(appendField(body, rows[i].key), rows[i].value)
		if rows[i].hash == nil {
			p.fresh |= 1 << i
		}
	}
	p.body, p.at = body, at
	// The limit bounds what the first later write or proof has to hash again.
	if p.bare = p.fresh == 1<<len(rows)-1 && p.base == nil && size <= LeafBytes; p.bare {
		return p
	}
	p.hashes = make([]proof.Hash, hashCount(len(rows)))
	for i := range rows {
		if rows[i].hash != nil {
			p.hashes[i] = *rows[i].hash
		}
	}
	return p
}

// allHashes returns the binary tree of a hashed page. It is safe for concurrent use.
func (p *Page) allHashes() []proof.Hash {
	if !p.bare {
		return p.hashes
	}
	if hashes := p.restored.Load(); hashes != nil {
		return *hashes
	}
	hashes := make([]proof.Hash, hashCount(p.Len()))
	(&Page{body: p.body, at: p.at, hashes: hashes, fresh: p.fresh}).rehash()
	p.restored.Store(&hashes)
	return hashes
}

// newInner makes an inner page over at least one child. What base, the page that it replaces, has
// of children that stay is taken from there: looking at each child would cost more than all else.
func newInner(kids []*Ref, base *Page) *Page {
	n := len(kids)
	p := &Page{
		level: kids[0].Level() + 1, kids: append(make([]*Ref, 0, n), kids...),
		hashes: make([]proof.Hash, hashCount(n)), base: hashedBase(base),
	}
	if base != nil && base.level != p.level {
		base, p.base = nil, nil
	}
	p.aligned = p.base != nil && n == p.base.Len() && (base.hashed || base.aligned)
	if p.level == 1 {
		p.fill = make([]uint8, n)
	}
	var in [Fanout]int8 // where each child stands in base, -1: it is new
	next, sameKeys := 0, base != nil && n == base.Len()
	for i, kid := range p.kids {
		in[i] = -1
		if base != nil {
			if k := slices.Index(base.kids[next:], kid); k >= 0 {
				in[i], next = int8(next+k), next+k+1
			}
		}
		switch {
		case p.level > 1:
		case in[i] >= 0:
			p.fill[i] = base.fill[in[i]]
		default:
			p.fill[i] = kid.fill()
		}
		if k := int(in[i]); k >= 0 && base.fresh>>k&1 == 0 {
			p.hashes[i] = base.hashes[k]
			p.aligned = p.aligned && i == k
		} else {
			p.fresh |= 1 << i
		}
		sameKeys = sameKeys &&
			(int(in[i]) == i || in[i] < 0 && bytes.Equal(kid.first, base.Key(i)))
	}
	if sameKeys {
		p.body, p.at = base.body, base.at
		return p
	}
	p.setKeys(base, in[:n])
	return p
}

// setKeys notes the children's smallest keys; in says where base has them.
func (p *Page) setKeys(base *Page, in []int8) {
	p.at = make([]uint32, len(in))
	size := 0
	if base != nil {
		size = len(base.body) + 64
	}
	p.body = make([]byte, 0, size)
	for i, k := range in {
		p.at[i] = uint32(len(p.body))
		if k >= 0 {
			p.body = append(p.body, base.Key(int(k))...)
		} else {
			p.body = append(p.body, p.kids[i].first...)
		}
	}
}

// hashedBase skips pages of the same block that were never hashed. A bare leaf has no hashes to
// offer.
func hashedBase(p *Page) *Page {
	switch {
	case p == nil || p.bare:
		return nil
	case p.hashed:
		return p
	}
	return p.base
}

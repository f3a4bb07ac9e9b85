package pages

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"weir/internal/invariant"
	"weir/internal/txt"
	"weir/ledger/tree"
)

// ID is the identity of a page. It commits to everything below the page and to every cut.
type ID = [sha256.Size]byte

// domainPage is the first byte of a page's encoding.
const domainPage = tree.PageDomain

// levelMax is the greatest level of a page: trees are far lower.
const levelMax = 12

// locLen is the length of a stored location; that of a leaf is followed by that of the whole copy
// under it, zeros for none.
const locLen = 12

// linkLen is how long what an inner page at a level says of where a child is.
func linkLen(level int) int {
	if level == 1 {
		return 2 * locLen
	}
	return locLen
}

// SizeMax is the length of the longest stored page in bytes.
const SizeMax = 3 + tree.Fanout*(tree.KeyMax+tree.ValueMax+2*binary.MaxVarintLen32+2*locLen)

// ErrInvalid is in the chain of every error about bytes that are not what they should be.
var ErrInvalid = errors.New("invalid page")

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrInvalid, txt.Sprintf(format, args...))
}

// Append appends the canonical encoding of a hashed page, whose children must have their ids.
func Append(b []byte, p *tree.Page) []byte {
	b = append(b, domainPage, byte(p.Level()), byte(p.Len()))
	if p.Level() == 0 {
		return append(b, p.Body()...)
	}
	for i := range p.Len() {
		hash := p.Child(i).Hash()
		b = appendKey(b, p.Key(i))
		b = append(b, hash[:]...)
		b = appendCut(b, p, i)
	}
	return b
}

func appendKey(b, key []byte) []byte {
	return append(binary.AppendUvarint(b, uint64(len(key))), key...)
}

// appendCut appends what fixes the cuts of pages below child i: how many entries a leaf has, the
// id of any other.
func appendCut(b []byte, p *tree.Page, i int) []byte {
	if p.Level() == 1 {
		return append(b, p.Fill()[i])
	}
	id, ok := p.Child(i).ID()
	invariant.Check(ok, "a child page has no id")
	return append(b, id[:]...)
}

// innerID is the id of a hashed inner page, for which it uses buf. The Merkle root commits to all
// entries below, so what is left are keys, by which pages are found, and cuts.
func innerID(buf *[]byte, p *tree.Page) ID {
	root := p.Hash()
	b := append((*buf)[:0], domainPage, byte(p.Level()), byte(p.Len()))
	b = append(b, root[:]...)
	for i := range p.Len() {
		b = appendKey(b, p.Key(i))
	}
	if p.Level() == 1 {
		b = append(b, p.Fill()...)
	} else {
		for i := range p.Len() {
			b = appendCut(b, p, i)
		}
	}
	*buf = b
	return sha256.Sum256(b)
}

// SetIDs gives every page of a hashed tree that lacks it its id, children first, and returns
// the root page's. A page that is not in memory has one.
func SetIDs(r *tree.Ref) ID {
	var s idSetter
	return s.set(r)
}

// AppendUnnamed appends the pages below the root of a hashed tree that lack their ids, or the root
// if it has no inner pages below it. SetIDs of different ones can run at the same time.
func AppendUnnamed(refs []*tree.Ref, root *tree.Ref) []*tree.Ref {
	if root.HasID() {
		return refs
	}
	if root.Level() < 2 {
		return append(refs, root)
	}
	p := root.Page()
	for i := range p.Len() {
		if kid := p.Child(i); !kid.HasID() {
			refs = append(refs, kid)
		}
	}
	return refs
}

type idSetter struct{ buf []byte }

func (s *idSetter) set(r *tree.Ref) ID {
	if id, ok := r.ID(); ok {
		return id
	}
	p := r.Page()
	for i := 0; p.Level() > 1 && i < p.Len(); i++ { // leaves are not looked at
		if kid := p.Child(i); !kid.HasID() {
			s.set(kid)
		}
	}
	id := innerID(&s.buf, p)
	r.SetID(id)
	return id
}

// AppendStored appends what is stored of a page: its encoding, and for an inner page the
// locations of its children, which are local to the node and not hashed.
func AppendStored(b []byte, p *tree.Page) []byte {
	b = Append(b, p)
	if p.Level() == 0 {
		return b
	}
	for i := range p.Len() {
		loc := p.Child(i).Loc()
		invariant.Check(loc != (tree.Loc{}), "a child page is missing")
		b = appendLink(b, p.Level(), loc)
	}
	return b
}

func appendLink(b []byte, level int, loc tree.Loc) []byte {
	if b = AppendLoc(b, loc); level == 1 {
		b = AppendLoc(b, loc.Under())
	}
	return b
}

// cutLink reads what an inner page at a level says of where a child is from the front of b, which
// is long enough.
//
// Errors: ErrInvalid.
func cutLink(b []byte, level int) (tree.Loc, []byte, error) {
	loc, b, _ := CutLoc(b)
	if level > 1 {
		return loc, b, nil
	}
	under, b, _ := CutLoc(b)
	if under.Batch == 0 && under.Seq != 0 {
		return loc, b, invalid("a copy of a page is missing")
	}
	return loc.Over(under), b, nil
}

// AppendLoc appends a location: batch u64, number u32.
func AppendLoc(b []byte, loc tree.Loc) []byte {
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint64(b, loc.Batch), loc.Seq)
}

// CutLoc reads a location from the front of b.
func CutLoc(b []byte) (tree.Loc, []byte, bool) {
	if len(b) < locLen {
		return tree.Loc{}, nil, false
	}
	return tree.Loc{
		Batch: binary.BigEndian.Uint64(b), Seq: binary.BigEndian.Uint32(b[8:]),
	}, b[locLen:], true
}

// Child is an entry of an inner page.
type Child struct {
	Key  []byte   // smallest key below the child
	Hash [32]byte // Merkle root of the child
	Fill int      // of a leaf: how many entries it has, or tree.OversizedFill
	id   ID       // of any other
}

// ID is the page id of the child.
func (c *Child) ID() ID {
	if c.Fill > 0 {
		return tree.LeafID(tree.EntriesOf(c.Fill), c.Hash)
	}
	return c.id
}

// Decoded is a page, alone.
type Decoded struct {
	Level    int
	Len      int
	Body     []byte // level 0: the encoded entries
	Children []Child
}

// Decode reads a page's canonical encoding, of which it returns slices. It checks all that can
// be checked without the children, the order of keys included.
//
// Errors: ErrInvalid.
func Decode(b []byte) (Decoded, error) {
	d, rest, err := decode(b)
	if err == nil && len(rest) != 0 {
		err = invalid("%d extra bytes", len(rest))
	}
	return d, err
}

// decode reads a page and returns what follows it: nothing for a leaf.
func decode(b []byte) (d Decoded, rest []byte, err error) {
	if len(b) < 3 || len(b) > SizeMax || b[0] != domainPage {
		return Decoded{}, nil, invalid("head of a page")
	}
	d = Decoded{Level: int(b[1]), Len: int(b[2])}
	if d.Level > levelMax || d.Len < 1 || d.Len > tree.Fanout {
		return Decoded{}, nil, invalid("%d entries at level %d", d.Len, d.Level)
	}
	rest = b[3:]
	if d.Level == 0 {
		d.Body = rest
		return d, nil, checkBody(rest, d.Len)
	}
	d.Children = make([]Child, d.Len)
	for i := range d.Children {
		c := &d.Children[i]
		if c.Key, rest, err = field(rest, tree.KeyMax); err != nil {
			return Decoded{}, nil, err
		}
		if rest, err = c.cut(d.Level, rest); err != nil {
			return Decoded{}, nil, err
		}
		if i > 0 && bytes.Compare(d.Children[i-1].Key, c.Key) >= 0 {
			return Decoded{}, nil, invalid("keys are not in ascending order")
		}
	}
	return d, rest, nil
}

// cut takes the hash of a child of a page at a level, and what fixes its cuts.
func (c *Child) cut(level int, b []byte) (rest []byte, err error) {
	size := len(c.Hash) + len(c.id)
	if level == 1 {
		size = len(c.Hash) + 1
	}
	if len(b) < size {
		return nil, invalid("truncated")
	}
	copy(c.Hash[:], b)
	if level > 1 {
		copy(c.id[:], b[len(c.Hash):])
		return b[size:], nil
	}
	if c.Fill = int(b[len(c.Hash)]); c.Fill < 1 || tree.EntriesOf(c.Fill) > tree.Fanout {
		return nil, invalid("a leaf of %d entries", c.Fill)
	}
	return b[size:], nil
}

// checkBody checks the n entries of a leaf.
func checkBody(rest []byte, n int) error {
	var last []byte
	for i := range n {
		key, after, err := field(rest, tree.KeyMax)
		if err != nil {
			return err
		}
		if i > 0 && bytes.Compare(last, key) >= 0 {
			return invalid("keys are not in ascending order")
		}
		last = key
		if _, rest, err = field(after, tree.ValueMax); err != nil {
			return err
		}
	}
	if len(rest) != 0 {
		return invalid("%d extra bytes", len(rest))
	}
	return nil
}

// field takes a shortest-form uvarint length of 1 to limit, and that many bytes.
func field(b []byte, limit uint64) (f, rest []byte, err error) {
	n, used := binary.Uvarint(b)
	if used <= 0 || used > 1 && b[used-1] == 0 || n == 0 || n > limit ||
		n > uint64(len(b)-used) {
		return nil, nil, invalid("length of a field")
	}
	end := used + int(n)
	return b[used:end:end], b[end:], nil
}

// Load reads the page of a reference with get, which returns what is stored at a place, and opens
// it.
//
// Errors: those of Open and of get.
func Load(r *tree.Ref, get func(Loc) ([]byte, error), src tree.Source) (*tree.Page, error) {
	stored, kept, fresh, err := Read(r.Loc(), get)
	if err != nil {
		return nil, err
	}
	p, err := Open(r, stored, src)
	if err == nil && p.Level() == 0 {
		p.SetStored(r.Loc(), kept, fresh)
	}
	return p, err
}

// Open turns the stored bytes of a page, which it keeps, into the page of a reference. It is
// verified: by its id, by the hash and the smallest key that the parent has, and by the rules
// of a page alone. Children are references to src.
//
// Errors: ErrInvalid, tree.ErrPage.
func Open(r *tree.Ref, stored []byte, src tree.Source) (*tree.Page, error) {
	d, locs, err := decode(stored)
	if err != nil {
		return nil, err
	}
	if d.Level != r.Level() {
		return nil, invalid("a page at level %d, want %d", d.Level, r.Level())
	}
	var p *tree.Page
	var id ID
	if d.Level == 0 {
		if p, err = tree.LoadLeaf(d.Body, d.Len); err != nil {
			return nil, err
		}
		id = tree.LeafID(d.Len, p.Hash())
	} else {
		if p, err = openInner(d, locs, src); err != nil {
			return nil, err
		}
		id = innerID(new([]byte), p)
	}
	if want, _ := r.ID(); id != want || p.Hash() != r.Hash() ||
		!bytes.Equal(p.Key(0), r.First()) {
		return nil, invalid("page %x does not match its hash", want[:8])
	}
	return p, nil
}

func openInner(d Decoded, locs []byte, src tree.Source) (*tree.Page, error) {
	if len(locs) != d.Len*linkLen(d.Level) {
		return nil, invalid("%d bytes of locations for %d children", len(locs), d.Len)
	}
	kids := make([]*tree.Ref, d.Len)
	var err error
	for i := range d.Children {
		c := &d.Children[i]
		var loc tree.Loc
		if loc, locs, err = cutLink(locs, d.Level); err != nil {
			return nil, err
		}
		if c.Fill > 0 {
			kids[i] = tree.StoredLeaf(c.Key, c.Hash, c.Fill, loc, src)
		} else {
			kids[i] = tree.StoredRef(d.Level-1, c.Key, c.Hash, c.id, loc, src)
		}
	}
	return tree.LoadInner(kids)
}

// Save stores every page below a reference that is stored nowhere yet, children first; of the
// tree, only what Seal returns may be changed afterwards. put takes what is to be stored and tells
// where it will be. shared gets the places that stay in use: of pages at which Save stopped because
// they are stored, and of whole copies under new patches. put must not keep the bytes.
func Save(r *tree.Ref, put func(r *tree.Ref, stored []byte) tree.Loc, src tree.Source,
	shared func(at tree.Loc),
) {
	(&saver{put: put, src: src, shared: shared}).save(r)
}

type saver struct {
	put    func(r *tree.Ref, stored []byte) tree.Loc
	src    tree.Source
	shared func(at tree.Loc)
	buf    []byte
}

func (s *saver) save(r *tree.Ref) {
	if r.Loc() != (tree.Loc{}) {
		s.shared(r.Loc())
		return
	}
	p := r.Resident()
	invariant.Check(p != nil, "a page that is not stored has left memory")
	if p.Level() > 0 {
		for i := range p.Len() {
			s.save(p.Child(i))
		}
	}
	if under, kept, fresh, ok := p.Patch(); ok && p.Level() == 0 {
		invariant.Check(under.Loc != (tree.Loc{}), "a patch of a page that is missing")
		s.shared(under.Loc)
		s.buf = appendPatch(s.buf[:0], p, kept, fresh)
		r.Stored(s.put(r, s.buf).Over(under.Loc), s.src)
		return
	}
	s.buf = AppendStored(s.buf[:0], p)
	loc := s.put(r, s.buf)
	if p.Level() == 0 {
		p.Place().Loc = loc
	}
	r.Stored(loc, s.src)
}

package comet

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"

	"weir/ledger/refusal"
	"weir/ledger/wire"
)

// Root is what the verifier trusts before it reads a chain: a genesis document, or one header's
// height and hash. Exactly one of the two is set.
type Root struct {
	Genesis *Genesis
	Height  int64
	Hash    Hash
}

// ParseRoot reads "HEIGHT:HASH", the hash in hexadecimal.
func ParseRoot(text string) (Root, error) {
	height, hash, _ := strings.Cut(text, ":")
	h, err := strconv.ParseInt(height, 10, 64)
	b, err2 := hex.DecodeString(hash)
	if err != nil || err2 != nil || h <= 0 || len(b) != HashSize {
		return Root{}, refusal.New(refusal.Trust,
			"%.100q is not HEIGHT:HASH with a hash of 64 hexadecimal digits", text)
	}
	return Root{Height: h, Hash: Hash(b)}, nil
}

// String names the root: "genesis <hash>" or "header <height>:<hash>".
func (r *Root) String() string {
	if r.Genesis != nil {
		return "genesis " + r.Genesis.Hash.String()
	}
	return fmt.Sprintf("header %d:%s", r.Height, r.Hash)
}

// Names reports whether the root is this header.
func (r *Root) Names(h *Header) bool {
	return r.Genesis == nil && h.Height == r.Height && h.Hash() == r.Hash
}

// Anchor is the header that a HEIGHT:HASH root names, and the set that it names as next.
type Anchor struct {
	Header Header
	Next   Set
}

// Link leads to another validator set. The header names it as the next one, and is signed by the
// set in charge; or, in a long link, it was signed long after by the other set itself: see Long.
type Link struct {
	SignedHeader
	Next Set
}

// Chain leads from a root to one header. Anchor is present only if the chain starts at a header
// that a HEIGHT:HASH root names.
type Chain struct {
	Anchor *Anchor
	Links  []Link
	Final  SignedHeader
	// Certificate, in a chain without the first two, says who signs Final for a private database.
	Certificate *Certificate
}

// Relied is a validator set that a verified chain rests on.
type Relied struct {
	From       int64 // first height of which it was in charge, as far as the chain shows
	Hash       Hash
	Validators int
	Power      int64
	Equal      bool // all have the same power
	// Last is the time of the last header for which the chain needs its signatures.
	Last Time
}

// Verify checks the chain from root to its final header and returns the sets that it rests on,
// oldest first. Headers ascend in height and time; each is signed by more than 2/3 of the set
// in charge, and each link hands over to the set that its header names.
//
// A HEIGHT:HASH root may be any header of the chain: what stands before it does not count. If it is
// the final one, the chain rests on no set.
func (c *Chain) Verify(root *Root) ([]Relied, error) {
	w, err := c.walk(root)
	if err != nil || w == nil {
		return nil, err
	}
	return w.relied, nil
}

// Signed is a signed header with the set that signed it.
type Signed struct {
	SignedHeader
	Set Set
}

// Headers verifies the chain and returns all of its headers whose signatures that took.
func (c *Chain) Headers(root *Root) ([]Signed, error) {
	w, err := c.walk(root)
	if err != nil || w == nil {
		return nil, err
	}
	return w.signed, nil
}

func (c *Chain) walk(root *Root) (*walk, error) {
	if c.Certificate != nil {
		return nil, refusal.New(refusal.Chain, "the headers are from the private database %q",
			c.Certificate.Database.Name)
	}
	w, links, err := c.start(root)
	if err != nil || w == nil {
		return nil, err
	}
	for i := range links {
		if err := w.link(&links[i]); err != nil {
			return nil, err
		}
	}
	return w, w.follow(&c.Final)
}

// walk is how far the verification of a chain has come.
type walk struct {
	chainID string
	set     Set // in charge
	total   int64
	hash    Hash
	from    int64   // the least height that the next header may have
	last    *Header // nil: none yet
	relied  []Relied
	signed  []Signed
}

// enter puts a set in charge from a height on.
func (w *walk) enter(set Set, height int64) error {
	total, err := set.Check()
	if err != nil {
		return err
	}
	w.set, w.total, w.hash = set, total, set.Hash()
	w.relied = append(w.relied, Relied{
		From: height, Hash: w.hash, Validators: len(set), Power: total,
		Equal: set[0].Power == set[len(set)-1].Power, // they are sorted by it
	})
	return nil
}

// start begins at the root, and returns the links that come after it. It returns no walk if the
// root is the final header itself.
func (c *Chain) start(root *Root) (*walk, []Link, error) {
	if g := root.Genesis; g != nil {
		if c.Anchor != nil {
			return nil, nil, refusal.New(refusal.Root,
				"the headers start at height %d, not at the genesis document", c.Anchor.Header.Height)
		}
		w := &walk{chainID: g.ChainID, from: g.InitialHeight}
		return w, c.Links, w.enter(g.Set, g.InitialHeight)
	}
	if root.Names(&c.Final.Header) {
		return nil, nil, c.Final.Header.check()
	}
	for i := range c.Links {
		if l := &c.Links[i]; root.Names(&l.Header) {
			w, err := after(&l.Header, l.Next)
			return w, c.Links[i+1:], err
		}
	}
	if a := c.Anchor; a != nil && root.Names(&a.Header) {
		w, err := after(&a.Header, a.Next)
		return w, c.Links, err
	}
	return nil, nil, refusal.New(refusal.Root,
		"the file does not lead from header %d:%s to its answer: trust genesis.json, or fetch a proof "+
			"under this header with weir prove --trust",
		root.Height, root.Hash)
}

// after begins at a trusted header, with the set that follows it.
func after(h *Header, next Set) (*walk, error) {
	if err := h.check(); err != nil {
		return nil, err
	}
	if sum := next.Hash(); !bytes.Equal(sum[:], h.NextValidatorsHash) {
		return nil, refusal.New(refusal.Set,
			"the validator set that follows the trusted header is not the one that it names")
	}
	w := &walk{chainID: h.ChainID, from: h.Height + 1, last: h}
	return w, w.enter(next, w.from)
}

// follow verifies a header that comes after the last one and is signed by the set in charge.
func (w *walk) follow(sh *SignedHeader) error {
	if err := w.comesNext(&sh.Header); err != nil {
		return err
	}
	if err := VerifySigned(sh, w.chainID, w.set); err != nil {
		return err
	}
	w.relied[len(w.relied)-1].Last = sh.Header.Time
	w.signed = append(w.signed, Signed{*sh, w.set})
	return nil
}

func (w *walk) comesNext(h *Header) error {
	if h.Height < w.from || w.last != nil && !h.Time.After(w.last.Time) {
		return refusal.New(refusal.Root, "header %d does not follow the header before it", h.Height)
	}
	return nil
}

// link verifies a link and puts its set in charge.
func (w *walk) link(l *Link) error {
	h, sum := &l.Header, l.Next.Hash()
	if sum == w.hash {
		return refusal.New(refusal.Malformed, "header %d changes no validator set", h.Height)
	}
	from := h.Height + 1
	if l.Long() {
		if err := w.verifyLongLink(l); err != nil {
			return err
		}
		from = h.Height
	} else if err := w.follow(&l.SignedHeader); err != nil {
		return err
	}
	if !bytes.Equal(sum[:], h.NextValidatorsHash) {
		return refusal.New(refusal.Set,
			"the validator set that follows height %d is not the one that its header names", h.Height)
	}
	w.last, w.from = h, h.Height+1
	return w.enter(l.Next, from)
}

// Append appends the chain's canonical encoding.
func (c *Chain) Append(dst []byte) []byte {
	if c.Certificate != nil {
		return AppendSignedHeader(c.Certificate.append(append(dst, flagCertificate)), &c.Final)
	}
	if c.Anchor == nil {
		dst = append(dst, 0)
	} else {
		dst = AppendSet(AppendHeader(append(dst, 1), &c.Anchor.Header), c.Anchor.Next)
	}
	dst = binary.BigEndian.AppendUint16(dst, uint16(len(c.Links)))
	for i := range c.Links {
		dst = AppendSet(AppendSignedHeader(dst, &c.Links[i].SignedHeader), c.Links[i].Next)
	}
	return AppendSignedHeader(dst, &c.Final)
}

// DecodeChain reads what Chain.Append wrote.
func DecodeChain(r *wire.Reader) Chain {
	flag := r.U8()
	if flag == flagCertificate {
		return Chain{Certificate: decodeCertificate(r), Final: DecodeSignedHeader(r)}
	}
	return decodeNetworkChain(r, flag)
}

// flagCertificate begins the encoding of a chain with a certificate.
const flagCertificate = 2

func decodeNetworkChain(r *wire.Reader, flag uint8) (c Chain) {
	switch flag {
	case 0:
	case 1:
		h := DecodeHeader(r)
		c.Anchor = &Anchor{h, DecodeSet(r)}
	default:
		r.Fail(refusal.Malformed, "the chain of trust has the unknown flag %d", flag)
	}
	c.Links = make([]Link, r.Count(MaxLinks, minLink, "changes of the validator set"))
	for i := range c.Links {
		sh := DecodeSignedHeader(r)
		c.Links[i] = Link{sh, DecodeSet(r)}
		if r.Err() != nil {
			return c
		}
	}
	c.Final = DecodeSignedHeader(r)
	return c
}

package verify

import (
	"weir/app/headertree"
	names "weir/app/units"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/ledger/proof"
	"weir/ledger/wire"
)

// Old proves that a header is an ancestor of the newer header at which the header chain ends. Each
// checkpoint commits to a Merkle tree over the hashes of all earlier headers, so a proof file stays
// valid even if the keys that signed its header are later compromised.
type Old struct {
	Header comet.Header // has the app hash of the proven state; needs no signatures
	Tree
}

// Tree is the Merkle path from the app hash of a header to the hash of an older header.
type Tree struct {
	Units []byte // proves the root of the metadata unit under the newer app hash
	Leaf  []byte // proves the peaks of the header tree in that unit
	Path  []headertree.Hash
}

// Above is the data that Renew adds to a proof file: the link from a newer header to the file's
// header.
type Above struct {
	Chain comet.Chain // ends at the newer header, or at the file's if Tree is empty
	Tree
}

func (t *Tree) append(b []byte) []byte {
	b = append(wire.AppendBlob(wire.AppendBlob(b, t.Units), t.Leaf), byte(len(t.Path)))
	for i := range t.Path {
		b = append(b, t.Path[i][:]...)
	}
	return b
}

func decodeTree(r *wire.Reader) (t Tree) {
	t.Units, t.Leaf = r.Blob(MaxFile, "the proof of units"), r.Blob(MaxFile, "the proof of a leaf")
	n := int(r.U8())
	if n > headertree.MaxPath {
		r.Fail(refusal.TooLarge, "the path to a header has %d hashes, the limit is %d", n,
			headertree.MaxPath)
	}
	for range n {
		var h headertree.Hash
		copy(h[:], r.Take(len(h)))
		if r.Err() != nil {
			return t
		}
		t.Path = append(t.Path, h)
	}
	return t
}

// Append appends the encoding that a node sends.
func (a *Above) Append(b []byte) []byte { return a.append(a.Chain.Append(b)) }

// DecodeAbove decodes the output of Above.Append.
func DecodeAbove(b []byte) (*Above, error) {
	r := wire.NewReader(b)
	a := &Above{Chain: comet.DecodeChain(r)}
	a.Tree = decodeTree(r)
	if err := r.Done(); err != nil {
		return nil, err
	}
	return a, nil
}

// StateHeader returns the header whose app hash commits to the proven state.
func (e *Evidence) StateHeader() *comet.Header {
	if e.Old != nil {
		return &e.Old.Header
	}
	return &e.Chain.Final.Header
}

// Renew re-anchors a proof file to a newer header. The proven answer does not change.
func Renew(file []byte, a *Above) ([]byte, error) {
	own, err := HeaderOf(file)
	if err != nil {
		return nil, err
	}
	old := &Old{*own, a.Tree}
	if top := &a.Chain.Final.Header; len(a.Units) == 0 {
		if top.Height != own.Height || top.Hash() != own.Hash() {
			return nil, refusal.New(refusal.Root, "the node's header %d differs from the file's: %s, not %s",
				own.Height, top.Hash(), own.Hash())
		}
		old = nil
	}
	if p, err := DecodeAttested(file); err == nil {
		p.Old, p.Chain = old, a.Chain
		return p.Encode(), nil
	}
	e, err := Decode(file)
	if err != nil {
		return nil, err
	}
	e.Old, e.Chain = old, a.Chain
	return Build(e)
}

// HeaderOf returns the header that signs the answer in the proof of a query, in either form. It
// verifies nothing.
func HeaderOf(file []byte) (*comet.Header, error) {
	e, err := decodeHeaders(file)
	if err != nil {
		return nil, err
	}
	return e.StateHeader(), nil
}

// decodeHeaders is Decode, but of an attested file it returns only the headers.
func decodeHeaders(file []byte) (*Evidence, error) {
	if !IsAttested(file) {
		return Decode(file)
	}
	p, err := DecodeAttested(file)
	if err != nil {
		return nil, err
	}
	return p.headers(), nil
}

// VerifyAncestor verifies that a header is in the header tree of top, which must be trusted.
func (t *Tree) VerifyAncestor(old, top *comet.Header) error {
	return (&Old{*old, *t}).verifyAncestor(top)
}

// verifyAncestor verifies that the old header is in the header tree of top, the last header of the
// chain.
func (o *Old) verifyAncestor(top *comet.Header) error {
	if o.Header.Height >= top.Height {
		return refusal.New(refusal.Height, "header %d is not older than header %d", o.Header.Height,
			top.Height)
	}
	if o.Header.ChainID != top.ChainID || len(top.AppHash) != comet.HashSize {
		return refusal.New(refusal.Chain, "header %d is not from the chain of header %d",
			o.Header.Height, top.Height)
	}
	bad := func(err error) error {
		return refusal.New(refusal.Proof, "header %d does not prove the older headers: %v",
			top.Height, err)
	}
	units, err := proof.DecodeUnits(o.Units)
	if err != nil {
		return bad(err)
	}
	root, err := units.TreeRoot(proof.Hash(top.AppHash), names.System(names.KindMeta))
	if err != nil {
		return bad(err)
	}
	leaf, err := proof.DecodeKey(o.Leaf)
	if err != nil {
		return bad(err)
	}
	peaks, err := leaf.Verify(root, names.MetaHeaders)
	if err != nil {
		return bad(err)
	}
	tree, err := headertree.Decode(peaks)
	if err != nil {
		return bad(err)
	}
	if !tree.Contains(uint64(o.Header.Height), headertree.Hash(o.Header.Hash()), o.Path) {
		return refusal.New(refusal.Proof, "header %d:%s is not in the history of header %d",
			o.Header.Height, o.Header.Hash(), top.Height)
	}
	return nil
}

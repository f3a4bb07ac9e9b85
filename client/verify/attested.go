package verify

import (
	"bytes"
	"errors"

	"weir/app/attestation"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/ledger/wire"
)

// attestedMagic opens the file of an attested answer. Its last byte is the version of the format.
const attestedMagic = "WEIRATST\x00"

// AttestedProof is the content of a file that proves an attested answer.
type AttestedProof struct {
	ChainID     string
	GenesisHash comet.Hash
	Salt        [comet.HashSize]byte
	Document    []byte    // see package attestation
	Path        []Sibling // from the digest up to the root of the block's results
	Chain       comet.Chain
	Old         *Old // nil if the chain ends at the header after that block
}

// IsAttested reports whether a file says that it proves an attested answer.
func IsAttested(file []byte) bool { return bytes.HasPrefix(file, []byte(attestedMagic[:8])) }

// Encode returns the file.
func (p *AttestedProof) Encode() []byte {
	b := append(wire.AppendShort([]byte(attestedMagic), []byte(p.ChainID)), p.GenesisHash[:]...)
	b = p.Chain.Append(appendPath(wire.AppendBlob(append(b, p.Salt[:]...), p.Document), p.Path))
	if p.Old == nil {
		return append(b, 0)
	}
	return p.Old.append(comet.AppendHeader(append(b, 1), &p.Old.Header))
}

// DecodeAttested reads a file without verifying it. Byte strings alias b.
func DecodeAttested(b []byte) (*AttestedProof, error) {
	r := wire.NewReader(b)
	switch {
	case !IsAttested(b):
		return nil, refusal.New(refusal.Malformed, "this is not the proof of an attested answer")
	case len(b) > MaxFile:
		return nil, refusal.New(refusal.TooLarge, "the file has more than %d bytes", MaxFile)
	case string(r.Take(len(attestedMagic))) != attestedMagic && r.Err() == nil:
		return nil, refusal.New(refusal.Version,
			"the file has a format that this program does not know: install a newer release")
	}
	p := &AttestedProof{ChainID: string(r.Short(comet.MaxChainID, "the chain id"))}
	copy(p.GenesisHash[:], r.Take(comet.HashSize))
	copy(p.Salt[:], r.Take(comet.HashSize))
	p.Document = r.Blob(attestation.MaxBytes, "the document")
	p.Path, p.Chain = decodePath(r), comet.DecodeChain(r)
	switch r.U8() {
	case 0:
	case 1:
		p.Old = &Old{Header: comet.DecodeHeader(r)}
		p.Old.Tree = decodeTree(r)
	default:
		r.Fail(refusal.Malformed, "the file does not say whether it has been renewed")
	}
	if err := r.Done(); err != nil {
		return nil, err
	}
	return p, nil
}

// headers returns the part of the file that it has in common with a self-contained one.
func (p *AttestedProof) headers() *Evidence {
	e := &Evidence{ChainID: p.ChainID, GenesisHash: p.GenesisHash, Chain: p.Chain, Old: p.Old}
	e.Height = e.StateHeader().Height - 1
	return e
}

// VerifyAttested verifies the file of an attested answer. Every error is a *refusal.Error.
func VerifyAttested(file []byte, root comet.Root, opts Options) (*Report, error) {
	p, err := DecodeAttested(file)
	if err != nil {
		return nil, err
	}
	e := p.headers()
	rep := &Report{
		ChainID: p.ChainID, Root: root.String(), Height: e.Height, SQLChecked: true,
	}
	if _, err := e.header(&root, &opts, rep); err != nil {
		return nil, err
	}
	digest := attestation.Digest(p.Salt, p.Document)
	if !bytes.Equal(resultsRoot(0, digest[:], p.Path), e.StateHeader().LastResultsHash) {
		return nil, refusal.New(refusal.Proof, "the answer is not among the results of block %d",
			e.Height)
	}
	d, err := attestation.Decode(p.Document)
	if errors.Is(err, attestation.ErrUnknown) {
		return nil, refusal.New(refusal.Version, "%v: install a newer release", err)
	} else if err != nil {
		return nil, refusal.New(refusal.Malformed, "%v", err)
	}
	if err := opts.Demand.Check(&d.Rules); err != nil {
		return nil, err
	}
	rep.Attested, rep.SQL, rep.Rules = d, d.SQL, &d.Rules
	rep.Imports.Servers, rep.Imports.Problems = d.Links, d.LinkProblems
	return rep, nil
}

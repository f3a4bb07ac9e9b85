package verify

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"slices"
	"strings"

	"weir/app/outcome"
	"weir/client/verify/comet"
	"weir/client/verify/refusal"
	"weir/ledger/wire"
)

// callMagic opens the proof of a call. Its last byte is the version of the format.
const callMagic = "WEIRCALL\x00"

// maxResultPath is the height of the largest tree of results.
const maxResultPath = 32

// CallProof is the content of a file that proves the outcome of a signed call.
type CallProof struct {
	ChainID     string
	GenesisHash comet.Hash
	Transaction []byte
	Code        uint32
	Outcome     []byte      // see package outcome
	Path        []Sibling   // from the result up to the root of the block's results
	Chain       comet.Chain // to the header after that block
}

// Sibling is a step of a Merkle path.
type Sibling struct {
	Left bool
	Hash comet.Hash
}

// IsCall reports whether a file says that it proves a call.
func IsCall(file []byte) bool { return bytes.HasPrefix(file, []byte(callMagic[:8])) }

// Encode returns the file.
func (p *CallProof) Encode() []byte {
	b := append(wire.AppendShort([]byte(callMagic), []byte(p.ChainID)), p.GenesisHash[:]...)
	b = binary.BigEndian.AppendUint32(wire.AppendBlob(b, p.Transaction), p.Code)
	return p.Chain.Append(appendPath(wire.AppendBlob(b, p.Outcome), p.Path))
}

func appendPath(b []byte, path []Sibling) []byte {
	b = append(b, byte(len(path)))
	for _, s := range path {
		side := byte(0)
		if s.Left {
			side = 1
		}
		b = append(append(b, side), s.Hash[:]...)
	}
	return b
}

func decodePath(r *wire.Reader) []Sibling {
	path := make([]Sibling, r.U8())
	if len(path) > maxResultPath {
		r.Fail(refusal.TooLarge, "the path has more than %d hashes", maxResultPath)
	}
	for i := range path {
		side := r.U8()
		if path[i].Left = side == 1; side > 1 {
			r.Fail(refusal.Malformed, "a hash of the path is on neither side")
		}
		copy(path[i].Hash[:], r.Take(comet.HashSize))
	}
	return path
}

// DecodeCall reads a file without verifying it. Byte strings alias b.
func DecodeCall(b []byte) (*CallProof, error) {
	if !IsCall(b) {
		return nil, refusal.New(refusal.Malformed, "this is not the proof of a call")
	}
	r := wire.NewReader(b)
	if string(r.Take(len(callMagic))) != callMagic {
		return nil, refusal.New(refusal.Version,
			"the file has a format that this program does not know: install a newer release")
	}
	p := &CallProof{ChainID: string(r.Short(comet.MaxChainID, "the chain id"))}
	copy(p.GenesisHash[:], r.Take(comet.HashSize))
	p.Transaction, p.Code = r.Blob(MaxFile, "the transaction"), r.U32()
	p.Outcome = r.Blob(outcome.MaxBytes, "the outcome")
	p.Path, p.Chain = decodePath(r), comet.DecodeChain(r)
	if err := r.Done(); err != nil {
		return nil, err
	}
	return p, nil
}

// CallReport is what the proof of a call shows. The Height of its Report is that of the block.
type CallReport struct {
	Report
	Transaction   []byte
	Signer        [comet.KeySize]byte
	Role, Subject string
	Code          uint32 // 0 if the call was applied
	Outcome       *outcome.Outcome
}

// VerifyCall verifies the proof of a call. Every error is a *refusal.Error.
func VerifyCall(file []byte, root comet.Root, opts Options) (*CallReport, error) {
	p, err := DecodeCall(file)
	if err != nil {
		return nil, err
	}
	if err := opts.Demand.Check(nil); err != nil {
		return nil, err
	}
	header := &p.Chain.Final.Header
	e := &Evidence{
		ChainID: p.ChainID, GenesisHash: p.GenesisHash, Height: header.Height - 1, Chain: p.Chain,
	}
	rep := &CallReport{Transaction: p.Transaction, Code: p.Code}
	rep.ChainID, rep.Root, rep.Height, rep.SQLChecked = p.ChainID, root.String(), e.Height, true
	if _, err := e.header(&root, &opts, &rep.Report); err != nil {
		return nil, err
	}
	if !bytes.Equal(resultsRoot(p.Code, p.Outcome, p.Path), header.LastResultsHash) {
		return nil, refusal.New(refusal.Proof, "the outcome is not among the results of block %d",
			e.Height)
	}
	rep.Outcome, err = outcome.Decode(p.Outcome)
	if err != nil || rep.Outcome.Tx != sha256.Sum256(p.Transaction) {
		return nil, refusal.New(refusal.Proof, "the result is not the outcome of this transaction")
	}
	if err := p.readTransaction(rep); err != nil {
		return nil, err
	}
	return rep, nil
}

// resultsRoot returns the RFC 6962 root that the path leads to. A leaf is CometBFT's ExecTxResult.
func resultsRoot(code uint32, data []byte, path []Sibling) []byte {
	const codeTag, dataTag = 1 << 3, 2<<3 | 2 // of protobuf
	leaf := []byte{0}
	if code != 0 {
		leaf = binary.AppendUvarint(append(leaf, codeTag), uint64(code))
	}
	leaf = binary.AppendUvarint(append(leaf, dataTag), uint64(len(data)))
	h := sha256.Sum256(append(leaf, data...))
	for _, s := range path {
		left, right := h[:], s.Hash[:]
		if s.Left {
			left, right = right, left
		}
		h = sha256.Sum256(slices.Concat([]byte{1}, left, right))
	}
	return h[:]
}

// readTransaction checks the caller's signature, so that not even all validators can attribute a
// call to a key, and reports what was signed.
func (p *CallProof) readTransaction(rep *CallReport) error {
	const signatureAt, headerAt = 2, 70
	const headerSubject, operationStatement, statementSQL, statementPath = 10, 3, 1, 2
	if len(p.Transaction) < headerAt {
		return refusal.New(refusal.Malformed, "the transaction is cut short")
	}
	header := p.Transaction[headerAt:] // a call has no payloads
	copy(rep.Signer[:], field(header, headerSigner, 0))
	digest := signingDigest(p.ChainID, p.GenesisHash, header)
	if !comet.VerifySignature(&rep.Signer, digest[:], (*[64]byte)(p.Transaction[signatureAt:])) {
		return refusal.New(refusal.Signature, "the signature of the caller is invalid")
	}
	rep.Role = string(field(header, headerRole, 0))
	rep.Subject = string(field(header, headerSubject, 0))
	statement := field(field(header, headerOperation, 0), operationStatement, 0)
	var marked bool
	rep.SQL, marked = strings.CutPrefix(string(field(statement, statementSQL, 0)), outcome.Marker)
	if !marked {
		return refusal.New(refusal.Malformed, "the transaction is not a call")
	}
	const maxPath = 16
	for i := 0; i < maxPath && field(statement, statementPath, i) != nil; i++ {
		rep.Path = append(rep.Path, string(field(statement, statementPath, i)))
	}
	return nil
}

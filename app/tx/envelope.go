package tx

import (
	"crypto/sha256"
	"encoding/binary"

	"google.golang.org/protobuf/proto"

	weirv1 "weir/proto/weir/v1"
)

// The envelope, with u32 big-endian:
//
//	offset 0   version byte, 1
//	       1   scheme byte, 1 = Ed25519
//	       2   signature, 64 bytes
//	      66   u32 length of the header
//	      70   header, canonical protobuf weir.v1.Header
//	       .   payloads of the operations, in the order of the operations
const (
	Version       = 1
	SchemeEd25519 = 1

	SignatureSize = 64
	KeySize       = 32
	HashSize      = sha256.Size

	signatureAt = 2
	lengthAt    = signatureAt + SignatureSize
	headerAt    = lengthAt + 4
)

// Tx is a decoded transaction. All slices point into Raw, and nothing may be changed.
type Tx struct {
	Raw       []byte
	Hash      [HashSize]byte // SHA-256 of Raw
	Body      [HashSize]byte // SHA-256 of the header: what was signed, whatever the signature
	Header    *weirv1.Header
	Payloads  [][]byte      // one per operation, as transmitted; nil where the kind has none
	Batches   []Batch       // the operations with a lane, in order
	Laneless  bool          // some operation has no lane, so the nonce guards the body
	Stage     *weirv1.Stage // the only operation, if it is a part of a load
	Declared  uint64        // units of work that its SQL may do; 0 without any, or without such rules
	tableWork uint64        // what rows for tables count beside Rows: see TableRowWork
	Unpacked  uint64        // bytes of its payloads and packed texts, unpacked; 0 without such rules

	// AsksAttestation is set for a request for an attested answer.
	AsksAttestation bool

	// Import is the only operation, if it imports rows from another network.
	Import *weirv1.Import

	// Stamp is how many leading bits of the signing digest are zero, once Verify has seen it.
	Stamp int

	headerBytes []byte
	signature   []byte
	sealed      []sealed // the operations with a payload, in order
	texts       int      // bytes of those that came packed
	lists       int      // see listMemory
}

// Memory estimates the bytes that the transaction holds: its own, its unpacked texts, and the lists
// of its decoded header. Callers bound the rest by the number of transactions.
func (t *Tx) Memory() int { return len(t.Raw) + t.texts + t.lists }

// listMemory returns the memory of the repeated fields of a header, beyond its first operation. It
// can be forty times their encoded size.
func listMemory(h *weirv1.Header) int {
	const operation, schema, numbers = 256, 24, 80
	n := operation * (len(h.GetOperations()) - 1)
	for _, op := range h.GetOperations() {
		s := op.GetStatement()
		n += schema*len(s.GetPath()) + numbers*len(s.GetNumbers())
	}
	return n
}

// sealed is what an operation says of its payload.
type sealed struct {
	operation int
	length    uint32
	hash      [HashSize]byte
}

// HeaderBytes returns the header as transmitted.
func (t *Tx) HeaderBytes() []byte { return t.headerBytes }

// Signature returns the 64 bytes of the signature.
func (t *Tx) Signature() []byte { return t.signature }

// Signer returns the public key that must have signed.
func (t *Tx) Signer() (key [KeySize]byte) {
	copy(key[:], t.Header.GetSigner())
	return key
}

// Decode reads a transaction, and returns a *Reject unless raw is one: framed exactly, with a
// canonical header within the limits, and payloads of the declared lengths and hashes. It does
// not look at the signature. The result keeps raw.
func Decode(raw []byte, lim Limits) (*Tx, error) {
	if len(raw) > lim.TxBytes {
		return nil, tooLarge(raw, lim)
	}
	return decodeHashed(raw, sha256.Sum256(raw), lim)
}

func tooLarge(raw []byte, lim Limits) *Reject {
	return Rejectf(CodeTooLarge, "the transaction has %d bytes, more than %d", len(raw), lim.TxBytes)
}

// decodeHashed is Decode for bytes whose length has been checked and whose hash is known.
func decodeHashed(raw []byte, hash [HashSize]byte, lim Limits) (*Tx, error) {
	t, err := decodeForm(raw, lim)
	if err != nil {
		return nil, err
	}
	t.Hash = hash
	t.Body = sha256.Sum256(t.headerBytes)
	if rej := t.checkPayloads(); rej != nil {
		return nil, rej
	}
	return t, nil
}

// decodeForm is decodeHashed without a look at any hash.
func decodeForm(raw []byte, lim Limits) (*Tx, error) {
	header, payload, rej := split(raw, lim)
	if rej != nil {
		return nil, rej
	}
	h, rej := decodeHeader(header, lim)
	if rej != nil {
		return nil, rej
	}
	t := &Tx{
		Raw:         raw,
		Header:      h,
		headerBytes: header,
		lists:       listMemory(h),
		signature:   raw[signatureAt:lengthAt:lengthAt],
	}
	t.AsksAttestation = asksAttestation(h, lim)
	if rej := t.readOperations(lim); rej != nil {
		return nil, rej
	}
	if rej := t.readWork(lim); rej != nil {
		return nil, rej
	}
	if rej := t.cutPayloads(payload); rej != nil {
		return nil, rej
	}
	return t, nil
}

// split checks the fixed part and returns the header and what follows it.
func split(raw []byte, lim Limits) (header, payload []byte, rej *Reject) {
	if len(raw) < headerAt {
		return nil, nil, Rejectf(CodeMalformed,
			"the transaction has %d bytes, fewer than the fixed part of %d", len(raw), headerAt)
	}
	if raw[0] != Version {
		return nil, nil, Rejectf(CodeUnknownVersion, "unknown envelope version %d", raw[0])
	}
	if raw[1] != SchemeEd25519 {
		return nil, nil, Rejectf(CodeUnknownScheme, "unknown signature scheme %d", raw[1])
	}
	n := uint64(binary.BigEndian.Uint32(raw[lengthAt:]))
	if n > uint64(lim.HeaderBytes) {
		return nil, nil, Rejectf(CodeHeaderTooLarge, "the header has %d bytes, more than %d",
			n, lim.HeaderBytes)
	}
	if n > uint64(len(raw)-headerAt) {
		return nil, nil, Rejectf(CodeMalformed, "the header of %d bytes is cut short", n)
	}
	end := headerAt + int(n)
	return raw[headerAt:end:end], raw[end:], nil
}

// decodeHeader decodes a canonical header.
func decodeHeader(b []byte, lim Limits) (*weirv1.Header, *Reject) {
	h := new(weirv1.Header)
	if rej := checkCanonical(h.ProtoReflect().Descriptor(), b, lim.Rules); rej != nil {
		return nil, rej
	}
	if err := proto.Unmarshal(b, h); err != nil {
		return nil, Rejectf(CodeMalformed, "the header is not a protobuf message")
	}
	if rej := checkHeader(h, lim); rej != nil {
		return nil, rej
	}
	return h, nil
}

// cutPayloads assigns the bytes behind the header to the operations.
func (t *Tx) cutPayloads(rest []byte) *Reject {
	t.Payloads = make([][]byte, len(t.Header.GetOperations()))
	for _, s := range t.sealed {
		if uint64(s.length) > uint64(len(rest)) {
			return Rejectf(CodeMalformed, "the payload of operation %d is cut short", s.operation)
		}
		n := int(s.length)
		t.Payloads[s.operation], rest = rest[:n:n], rest[n:]
	}
	if len(rest) > 0 {
		return Rejectf(CodeMalformed, "%d bytes follow the last payload", len(rest))
	}
	return nil
}

// checkPayloads compares every payload with its hash.
func (t *Tx) checkPayloads() *Reject {
	for _, s := range t.sealed {
		if sha256.Sum256(t.Payloads[s.operation]) != s.hash {
			return Rejectf(CodePayloadHash,
				"the payload of operation %d differs from its hash", s.operation)
		}
	}
	return nil
}

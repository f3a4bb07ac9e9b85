package link

import (
	"encoding/binary"

	"weir/ledger/comet"
	"weir/ledger/refusal"
	"weir/ledger/wire"
)

// Message is the payload of an import. All proofs are under the app hash in Chain's final header.
type Message struct {
	Chain comet.Chain
	// Conflict, if set, is another header at the height of the final one.
	Conflict *comet.SignedHeader
	// Source is the id of the source relation. If it is 0, the message carries only headers.
	Source uint32
	// Limit is the number of rows after which validators end a piece of a table or view.
	Limit uint32
	Units []byte
	// These are key proofs. Schema is empty for public, and Watermark is optional.
	Definition, Status, Schema, Watermark []byte
	// Plan is the plan of a view that is imported in the order of offsets.
	Plan []byte
	// Range or Difference proves the entries of a tree with Lo <= key < Hi.
	Lo, Hi, Range, Difference []byte
	// Leaves proves a run of a log, and Payloads belong to its last leaves.
	Leaves   []byte
	Payloads [][]byte
}

const (
	messageFormat = 1
	maxBlob       = 4 << 20 // the maximum of tx_bytes
	maxLeaves     = 4096
)

func (m *Message) blobs() []*[]byte {
	return []*[]byte{
		&m.Units, &m.Definition, &m.Status, &m.Schema, &m.Watermark, &m.Plan, &m.Lo, &m.Hi, &m.Range,
		&m.Difference, &m.Leaves,
	}
}

// Encode returns the canonical encoding.
func (m *Message) Encode() []byte {
	b := m.Chain.Append([]byte{messageFormat})
	if m.Conflict == nil {
		b = append(b, 0, 0)
	} else {
		b = comet.AppendSignedHeader(append(b, 0, 1), m.Conflict)
	}
	b = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(b, m.Source), m.Limit)
	for _, field := range m.blobs() {
		b = wire.AppendBlob(b, *field)
	}
	b = binary.BigEndian.AppendUint16(b, uint16(len(m.Payloads)))
	for _, p := range m.Payloads {
		b = wire.AppendBlob(b, p)
	}
	return b
}

// Decode decodes a message. The result refers to b.
func Decode(b []byte) (*Message, error) {
	r := wire.NewReader(b)
	if format := r.U8(); format != messageFormat {
		r.Fail(refusal.Version, "the message has the unknown format %d", format)
	}
	m := &Message{Chain: comet.DecodeChain(r)}
	if m.Chain.Certificate != nil {
		r.Fail(refusal.Malformed, "the message has a certificate of a private database")
	}
	if r.Count(1, 1, "conflicting headers") == 1 {
		m.Conflict = new(comet.DecodeSignedHeader(r))
	}
	m.Source, m.Limit = r.U32(), r.U32()
	for _, field := range m.blobs() {
		*field = r.Blob(maxBlob, "a proof")
	}
	for range r.Count(maxLeaves, 4, "payloads") {
		m.Payloads = append(m.Payloads, r.Blob(maxBlob, "a payload"))
	}
	return m, r.Done()
}

package verify

import (
	"encoding/binary"

	"weir/app/logproof"
	"weir/app/logrows"
	"weir/client/verify/refusal"
	"weir/ledger/wire"
	"weir/stream/access"
	"weir/stream/catalog"
	"weir/stream/oracle"
)

// minLog is the smallest encoding of a proof of a log's rows, in bytes.
const minLog = 4 + 4

// appendLogs encodes what is proven of logs; a file without has nothing there.
func (e *Evidence) appendLogs(b []byte) []byte {
	if len(e.Logs) == 0 {
		return b
	}
	b = binary.BigEndian.AppendUint16(b, uint16(len(e.Logs)))
	for _, l := range e.Logs {
		b = wire.AppendBlob(b, l.Leaves)
		b = binary.BigEndian.AppendUint32(b, uint32(len(l.Payloads)))
		for _, p := range l.Payloads {
			b = wire.AppendBlob(b, p)
		}
	}
	return b
}

func (e *Evidence) decodeLogs(r *wire.Reader) {
	e.Logs = make([]logproof.Proof, r.Count(MaxRanges, minLog, "ranges of logs"))
	if len(e.Logs) == 0 {
		r.Fail(refusal.Malformed, "the format of the file requires batches of streams, but it has none")
	}
	for i := range e.Logs {
		l := &e.Logs[i]
		l.Leaves = r.Blob(MaxFile, "a proof of leaves")
		n := r.U32()
		if uint64(n)*4 > uint64(r.Len()) { // each has a length before it
			r.Fail(refusal.Malformed, "the encoding ends early")
			return
		}
		for range n {
			l.Payloads = append(l.Payloads, r.Blob(MaxFile, "a payload"))
		}
	}
}

// logRows proves the rows that the plan needs of logs, and adds them to those of its relations. A
// batch that two questions ask for counts once.
func (e *Evidence) logRows(
	l *ledger, spans []access.Span, rep *Report, rows map[uint32][]oracle.Row,
) error {
	if len(spans) != len(e.Logs) {
		return refusal.New(refusal.Incomplete,
			"the query reads %d ranges of streams, but the file proves %d",
			len(spans), len(e.Logs))
	}
	type batch struct {
		relation uint32
		leaf     uint64
	}
	seen, size := map[batch]bool{}, 0
	for i, span := range spans {
		if size += e.Logs[i].Size(); size > MaxFile {
			return refusal.New(refusal.TooLarge, "the batches unpack to more than %d bytes", MaxFile)
		}
		def := byID(rep.Relations, span.Relation)
		of := def
		if def.Kind != catalog.Stream {
			of = byID(rep.Relations, def.Of)
		}
		stream, err := logrows.New(of)
		if err != nil {
			return refusal.New(refusal.Row, "stream %d %q has an invalid definition: %v", of.ID, of.Name,
				err)
		}
		q := logproof.Question{Kind: def.Shown(), Span: span}
		batches, err := e.Logs[i].Verify(l.roots[of.ID], stream, q)
		if err != nil {
			return refusal.New(refusal.Incomplete,
				"rows of relation %d are not proven complete: %v", def.ID, err)
		}
		for _, b := range batches {
			if at := (batch{def.ID, b.Leaf}); !seen[at] {
				seen[at] = true
				rep.batches[of.ID] = append(rep.batches[of.ID], usedBatch{b.Leaf, b.First, b.End})
				for i := range b.Rows.Len {
					vals := b.Rows.Row(i)
					l.hold(vals)
					rows[def.ID] = append(rows[def.ID], oracle.Row{Vals: vals, Weight: 1})
				}
			}
		}
	}
	return nil
}

package window

import (
	"encoding/binary"
	"errors"
	"maps"
	"slices"
)

// Sizes of the state's entries, in bytes: big-endian words with the sign as two's complement. The
// words of protocol version 3 follow only if one of them is not None, so every value has one
// encoding.
const (
	producerSize = 1 + 3*8 // phase, watermark, last active, idle timeout
	streamSize   = 8       // watermark

	heldProducerSize = producerSize + 8 // withheld watermark
	longStreamSize   = streamSize + 3*8 // floor, last append, withheld watermark
)

// ErrEntry is returned for an entry that is not the encoding of any state.
var ErrEntry = errors.New("window: malformed event-time state entry")

// StreamEntry encodes the stream's own entry.
func (p *Producers) StreamEntry() []byte {
	b := binary.BigEndian.AppendUint64(nil, uint64(p.stream))
	b = appendSet(b, p.floor, p.active, p.withheld)
	if p.ceiling != noCeiling {
		b = binary.BigEndian.AppendUint64(b, uint64(p.ceiling))
	}
	return b
}

// appendSet appends words unless all of them are None.
func appendSet(b []byte, words ...int64) []byte {
	if slices.Max(words) == None {
		return b
	}
	for _, w := range words {
		b = binary.BigEndian.AppendUint64(b, uint64(w))
	}
	return b
}

func wordAt(b []byte, at int) int64 { return int64(binary.BigEndian.Uint64(b[at:])) }

// ProducerEntry encodes the entry of a known producer, nil for an unknown one.
func (p *Producers) ProducerEntry(name string) []byte {
	st := p.by[name]
	if st == nil {
		return nil
	}
	b := make([]byte, 0, producerSize)
	b = append(b, byte(st.Phase))
	b = binary.BigEndian.AppendUint64(b, uint64(st.Watermark))
	b = binary.BigEndian.AppendUint64(b, uint64(st.LastActive))
	return appendSet(binary.BigEndian.AppendUint64(b, uint64(st.IdleMicros)), st.withheld)
}

// TakeDirty returns the producers whose entries may have changed since the last call, in
// ascending order, and whether the stream's own entry has; it clears the marks.
func (p *Producers) TakeDirty() (producers []string, stream bool) {
	producers, stream = slices.Sorted(maps.Keys(p.dirty)), p.moved
	if len(producers) > 0 { // a cleared map keeps its size, which every later block would walk
		p.dirty = map[string]struct{}{}
	}
	p.moved = false
	return producers, stream
}

// LoadStream restores the stream's own entry.
func (p *Producers) LoadStream(b []byte) error {
	if n := len(b) - 8; (n == streamSize || n == longStreamSize) && wordAt(b, n) != noCeiling {
		b, p.ceiling = b[:n], wordAt(b, n)
	}
	switch {
	case len(b) == longStreamSize && max(wordAt(b, 8), wordAt(b, 16), wordAt(b, 24)) != None:
		p.floor, p.active, p.withheld = wordAt(b, 8), wordAt(b, 16), wordAt(b, 24)
	case len(b) != streamSize:
		return ErrEntry
	}
	p.stream = wordAt(b, 0)
	return nil
}

// LoadProducer restores the entry of one producer. Load the stream's entry first.
func (p *Producers) LoadProducer(name string, b []byte) error {
	withheld := int64(None)
	if len(b) == heldProducerSize && wordAt(b, producerSize) != None {
		b, withheld = b[:producerSize], wordAt(b, producerSize)
	}
	if len(b) != producerSize || Phase(b[0]) > Idle {
		return ErrEntry
	}
	st := Producer{
		Phase: Phase(b[0]), Watermark: wordAt(b, 1), LastActive: wordAt(b, 9),
		IdleMicros: wordAt(b, 17),
	}
	if p.cfg.Global || st.Phase == Open && st.Watermark < p.stream {
		return ErrEntry
	}
	p.put(name, st).withheld = withheld
	return nil
}

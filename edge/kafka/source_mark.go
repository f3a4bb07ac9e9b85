package kafka

import (
	"encoding/binary"
	"hash/crc32"
	"time"
)

// mark is stored with a position. Its encoding is the fields in big-endian order, with the time in
// Unix milliseconds. Earlier releases stored only the first three, the epoch, or nothing.
type mark struct {
	epoch int32 // leader epoch of the record before the position, or -1
	// caughtUp is a time at which none of the records from the position on had been written yet, or
	// else the time at which the source first read the partition.
	caughtUp time.Time
	topic    uint32 // checksum of the topic's name
	// partitions is the number of partitions that the topic had.
	partitions int32
}

const (
	epochSize     = 4
	shortMarkSize = 16 // without the number of partitions
	markSize      = 20
)

func (m mark) encode() []byte {
	b := binary.BigEndian.AppendUint32(nil, uint32(m.epoch))
	b = binary.BigEndian.AppendUint64(b, uint64(m.caughtUp.UnixMilli()))
	b = binary.BigEndian.AppendUint32(b, m.topic)
	return binary.BigEndian.AppendUint32(b, uint32(m.partitions))
}

// parseMark decodes a mark. What the bytes lack is taken to be the current time and this topic.
func (t *topic) parseMark(b []byte) mark {
	m := mark{epoch: -1, caughtUp: time.Now(), topic: t.checksum(), partitions: t.partitions}
	if len(b) >= epochSize {
		m.epoch = int32(binary.BigEndian.Uint32(b))
	}
	if len(b) >= shortMarkSize {
		m.caughtUp = time.UnixMilli(int64(binary.BigEndian.Uint64(b[epochSize:])))
		m.topic = binary.BigEndian.Uint32(b[shortMarkSize-4:])
	}
	if len(b) >= markSize {
		m.partitions = int32(binary.BigEndian.Uint32(b[shortMarkSize:]))
	}
	return m
}

func (t *topic) checksum() uint32 { return crc32.ChecksumIEEE([]byte(t.Topic)) }

// step is a value that applies to the positions from next on.
type step[T any] struct {
	next  int64
	value T
}

// steps is a step function over positions, in ascending order. The first step applies to all
// earlier positions too.
type steps[T any] []step[T]

// at returns the value at a position.
func (s steps[T]) at(next int64) T { return s.from(next)[0].value }

// from returns the steps that apply to position next or later ones.
func (s steps[T]) from(next int64) steps[T] {
	for len(s) > 1 && s[1].next <= next {
		s = s[1:]
	}
	return s
}

// Mark implements ingest.Reader. Its calls have ascending positions.
func (r *reader) Mark(next int64) []byte {
	r.epochs, r.caughtUp = r.epochs.from(next), r.caughtUp.from(next)
	return mark{r.epochs.at(next), r.caughtUp.at(next), r.checksum(), r.partitions}.encode()
}

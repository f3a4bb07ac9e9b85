package spool

import (
	"encoding/binary"
	"math"
	"time"

	"weir/edge/record"
)

// gap is the stored form of a record.Gap, with its times as stamps.
type gap struct {
	since, until Stamp
	missing      int64
	cause        string
}

// maxPrefix is the total size of the length prefixes of the client and the key.
const maxPrefix = 3

// pack encodes a record as the kind and body of an entry. ok is false if the record is too large.
func pack(r *record.Record, to []byte) (kind byte, body []byte, ok bool) {
	kind, body = kindRecord, to
	if len(r.Client) > math.MaxUint8 || len(r.Key) > math.MaxUint16 {
		return 0, nil, false
	}
	if r.ToDevice {
		kind |= flagToDevice
	}
	if r.Client != "" {
		kind |= flagClient
		body = append(append(body, byte(len(r.Client))), r.Client...)
	}
	if r.Key != nil {
		kind |= flagKey
		body = append(binary.LittleEndian.AppendUint16(body, uint16(len(r.Key))), r.Key...)
	}
	if r.Body == nil {
		kind |= flagNull
	}
	body = append(body, r.Body...)
	return kind, body, len(body) <= MaxBody
}

// unpack decodes the record in an entry. The record shares the entry's bytes.
func unpack(e *entry, c *Clock) (record.Record, error) {
	r := record.Record{Next: e.number + 1}
	at, sure := c.At(e.at)
	r.At, r.ClockUnverified = at, !sure
	if e.kind == kindGap {
		g, err := unpackGap(e.body)
		if err != nil {
			return r, err
		}
		r.Gap = &record.Gap{Missing: g.missing, Cause: g.cause}
		r.Gap.Since, _ = c.At(g.since)
		r.Gap.Until, _ = c.At(g.until)
		return r, nil
	}
	b := e.body
	r.ToDevice = e.kind&flagToDevice != 0
	if e.kind&flagClient != 0 {
		if len(b) < 1 || len(b) < 1+int(b[0]) {
			return r, errCorrupt
		}
		r.Client, b = string(b[1:1+int(b[0])]), b[1+int(b[0]):]
	}
	if e.kind&flagKey != 0 {
		if len(b) < 2 || len(b) < 2+int(binary.LittleEndian.Uint16(b)) {
			return r, errCorrupt
		}
		n := 2 + int(binary.LittleEndian.Uint16(b))
		r.Key, b = b[2:n:n], b[n:]
	}
	if e.kind&flagNull == 0 {
		r.Body = b[:len(b):len(b)]
	}
	return r, nil
}

// maxCause is the maximum stored length of a gap's cause, in bytes.
const maxCause = 1000

func (g *gap) append(b []byte) []byte {
	for _, s := range []Stamp{g.since, g.until} {
		b = binary.LittleEndian.AppendUint64(b, s.Boot)
		b = binary.LittleEndian.AppendUint64(b, uint64(s.Mono))
		b = binary.LittleEndian.AppendUint64(b, uint64(s.Wall))
	}
	b = binary.LittleEndian.AppendUint64(b, uint64(g.missing))
	return append(b, g.cause[:min(len(g.cause), maxCause)]...)
}

func unpackGap(b []byte) (g gap, err error) {
	const fixed = 7 * 8
	if len(b) < fixed {
		return g, errCorrupt
	}
	var n [7]uint64
	for i := range n {
		n[i] = binary.LittleEndian.Uint64(b[8*i:])
	}
	g.since = Stamp{Boot: n[0], Mono: int64(n[1]), Wall: int64(n[2])}
	g.until = Stamp{Boot: n[3], Mono: int64(n[4]), Wall: int64(n[5])}
	g.missing, g.cause = int64(n[6]), string(b[fixed:])
	return g, nil
}

// stamp returns the stamp for time at, or for now if at is zero. It uses the monotonic time elapsed
// since at, because the wall clock may have jumped by decades in between.
func stamp(c *Clock, at time.Time) Stamp {
	s := c.Now()
	if at.IsZero() {
		return s
	}
	return s.Earlier(time.Since(at))
}

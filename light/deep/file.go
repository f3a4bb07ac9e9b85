package deep

import (
	"bytes"
	"encoding/binary"

	"weir/app/link"
	"weir/client/verify/refusal"
	"weir/ledger/wire"
)

const (
	magic = "WEIRDEEP\x01"
	// MaxFile is the maximum size of a deep proof.
	MaxFile = 1 << 30
)

// file is the proof of one network, with those of its sources.
type file struct {
	proof        []byte
	units, links []byte // prove the unit of links, if the lineage has imported rows
	parts        []part
}

type part struct {
	relation uint32
	server   string
	*file
}

// Is reports whether b claims to be a deep proof.
func Is(b []byte) bool { return bytes.HasPrefix(b, []byte(magic)) }

func (f *file) append(b []byte) []byte {
	b = wire.AppendBlob(wire.AppendBlob(wire.AppendBlob(b, f.proof), f.units), f.links)
	b = binary.BigEndian.AppendUint16(b, uint16(len(f.parts)))
	for _, p := range f.parts {
		b = p.append(wire.AppendShort(binary.BigEndian.AppendUint32(b, p.relation), []byte(p.server)))
	}
	return b
}

func decode(b []byte) (*file, error) {
	if !Is(b) || len(b) > MaxFile {
		return nil, refusal.New(refusal.Malformed, "this is not a deep proof of at most %d MiB",
			MaxFile>>20)
	}
	r := wire.NewReader(b[len(magic):])
	f := read(r, 0)
	return f, r.Done()
}

func read(r *wire.Reader, level int) *file {
	if level > link.MaxLevel {
		r.Fail(refusal.TooLarge, "the file has more than %d levels of links", link.MaxLevel)
	}
	blob := func() []byte { return r.Blob(MaxFile, "a proof") }
	f := &file{proof: blob(), units: blob(), links: blob()}
	for n := r.Count(link.MaxLinks, 1, "parts"); n > 0 && r.Err() == nil; n-- {
		f.parts = append(f.parts,
			part{r.U32(), string(r.Short(link.MaxNameBytes, "a name")), read(r, level+1)})
	}
	return f
}

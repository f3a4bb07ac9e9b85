package lane

import (
	"encoding/binary"
	"fmt"

	"weir/app/tx"
	"weir/internal/invariant"
)

// SweepEntries is how many expired records a block forgets at most. More than a block of the
// default size can make, so nothing piles up.
const SweepEntries = 16_384

// swept says which buckets may hold records: those from next to greatest. Both 0 at first.
type swept struct{ next, greatest uint64 }

func (s swept) empty() bool { return s.next > s.greatest || s.greatest == 0 }

func (s swept) encode() []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, s.next), s.greatest)
}

func loadSwept(r Reader) (swept, error) {
	v, found, err := r.Probe(sweptKey())
	if err != nil || !found {
		return swept{}, err
	}
	if len(v) != 16 {
		return swept{}, errCodec
	}
	return swept{binary.BigEndian.Uint64(v), binary.BigEndian.Uint64(v[8:])}, nil
}

// Unswept reports whether the block of a height may find expired records to forget that the block
// before it has left.
func Unswept(r Reader, height uint64) (bool, error) {
	s, err := loadSwept(r)
	return !s.empty() && s.next+1 < height, err
}

// Ordered is State whose keys can be visited in order, from lo to below hi.
type Ordered interface {
	State
	Scan(lo, hi []byte, visit func(key, value []byte) bool)
}

// firstBucket is the first from one height to below another that has entries, else that other.
func firstBucket(st Ordered, from, to uint64) uint64 {
	st.Scan(bucketKey(from), bucketKey(to), func(key, _ []byte) bool {
		to = binary.BigEndian.Uint64(key[1:])
		return false
	})
	return to
}

// Sweep forgets records whose valid_until is below height, oldest first, at most limit of them,
// and returns how many entries it went through. Call it in a block that holds a transaction, and
// only then. It passes over heights without records at once: an idle network has millions.
func Sweep(st Ordered, height uint64, limit int) (int, error) {
	s, err := loadSwept(st)
	if err != nil || s.empty() {
		return 0, err
	}
	before, done := s, 0
	for !s.empty() && s.next < height && done < limit {
		n, err := loadCount(st, bucketKey(s.next))
		if err != nil {
			return done, err
		}
		if n == 0 {
			s.next = firstBucket(st, s.next+1, min(height, s.greatest+1))
			continue
		}
		for ; n > 0 && done < limit; done++ {
			n--
			if err := sweepEntry(st, s.next, n); err != nil {
				return done, err
			}
		}
		if n > 0 {
			st.Set(bucketKey(s.next), encodeCount(n))
			break
		}
		st.Delete(bucketKey(s.next))
		s.next++
	}
	if s != before {
		st.Set(sweptKey(), s.encode())
	}
	return done, nil
}

// sweepEntry deletes one bucket entry, and its record unless a younger one has replaced it.
func sweepEntry(st State, until uint64, index uint32) error {
	at := entryKey(until, index)
	key, found, err := st.Probe(at)
	if err != nil {
		return err
	}
	invariant.Check(found && len(key) > tx.KeySize, "lane: bucket %d lacks entry %d", until, index)
	st.Delete(at)
	v, found, err := st.Probe(key)
	if err != nil {
		return err
	}
	if !found {
		return nil
	}
	r, err := decodeRecord(v)
	if err != nil {
		return fmt.Errorf("expired record: %w", err)
	}
	if r.until != until {
		return nil
	}
	st.Delete(key)
	signer := r.hash
	if key[0] == kindNonce {
		copy(signer[:], key[1:])
	}
	n, err := loadCount(st, signerKey(signer))
	if err != nil {
		return err
	}
	invariant.Check(n > 0, "lane: a signer has a record and a count of 0")
	if n == 1 {
		st.Delete(signerKey(signer))
	} else {
		st.Set(signerKey(signer), encodeCount(n-1))
	}
	return nil
}

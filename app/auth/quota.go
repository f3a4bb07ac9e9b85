package auth

import (
	"encoding/binary"
	"fmt"

	"weir/app/tx"
)

// minute is one minute of block time, in microseconds.
const minute = 60_000_000

// bucket is a token bucket of the rows that a role may still write. It refills with block time. The
// refill is computed on read, so an idle role changes no state.
type bucket struct {
	left uint64
	at   int64 // block time at which left was valid, in Unix microseconds
}

func bucketKey(role string) []byte { return append([]byte{kindBucket}, role...) }

// loadBucket returns a role's bucket as of now. The bucket of a role that has not written yet is
// full.
func loadBucket(r Reader, role string, perMinute uint64, now int64) (bucket, error) {
	full := bucket{perMinute, now}
	v, found, err := r.Probe(bucketKey(role))
	if err != nil || !found {
		return full, err
	}
	if len(v) != 16 {
		return bucket{}, errCodec
	}
	b := bucket{binary.BigEndian.Uint64(v), int64(binary.BigEndian.Uint64(v[8:]))}
	passed := uint64(max(0, now-b.at))
	if passed >= minute {
		return full, nil
	}
	refill := passed * perMinute / minute
	if b.left+refill >= perMinute {
		return full, nil
	}
	// Advance the time only for complete rows, so that frequent reads lose no fractions.
	return bucket{b.left + refill, b.at + int64((refill*minute+perMinute-1)/perMinute)}, nil
}

func (b bucket) encode() []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, b.left), uint64(b.at))
}

// quotas returns the roles whose buckets the member's rows are charged to, with their rates. These
// are the member's role and its organisation.
func (m Member) quotas(r Reader) (names []string, perMinute []uint64, err error) {
	for _, role := range []string{m.Role, m.Org} {
		if role == "" || len(names) > 0 && names[0] == role || m.Network {
			continue
		}
		of, err := LoadMembership(r, role)
		if err != nil {
			return nil, nil, err
		}
		if of.RowsPerMinute > 0 {
			names, perMinute = append(names, role), append(perMinute, of.RowsPerMinute)
		}
	}
	return names, perMinute, nil
}

// CheckRows returns a QUOTA rejection unless the member may write this many rows at time now.
func (m Member) CheckRows(r Reader, rows uint64, now int64) error {
	names, perMinute, err := m.quotas(r)
	for i, role := range names {
		b, err := loadBucket(r, role, perMinute[i], now)
		if err != nil {
			return err
		}
		if rows > b.left {
			return b.refuse(role, perMinute[i], rows, now)
		}
	}
	return err
}

// TakeRows charges rows to the member's quotas, or returns a QUOTA rejection.
func (m Member) TakeRows(st State, rows uint64, now int64) error {
	if rows == 0 {
		return nil
	}
	names, perMinute, err := m.quotas(st)
	if err == nil && len(names) > 0 {
		err = m.CheckRows(st, rows, now)
	}
	if err != nil {
		return err
	}
	for i, role := range names {
		b, err := loadBucket(st, role, perMinute[i], now)
		if err != nil {
			return err
		}
		b.left -= rows
		st.Set(bucketKey(role), b.encode())
	}
	return nil
}

// refuse returns a QUOTA rejection that states when the rows will fit.
func (b bucket) refuse(role string, perMinute, rows uint64, now int64) *tx.Reject {
	if rows > perMinute {
		rej := tx.Rejectf(tx.CodeQuota,
			"the transaction writes %d rows, but role %q may write %d in a minute", rows, role, perMinute)
		rej.Hint = fmt.Sprintf("Write at most %d rows in a transaction.", perMinute)
		return rej
	}
	wait := ((rows-b.left)*minute+perMinute-1)/perMinute - uint64(max(0, now-b.at))
	return tx.Rejectf(tx.CodeQuota, "role %q may write %d rows in a minute: try again in %d seconds",
		role, perMinute, (wait+999_999)/1_000_000)
}

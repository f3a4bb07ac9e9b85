package auth

import (
	"bytes"
	"encoding/binary"
	"testing"

	"weir/internal/fuzztest"
	"weir/protocol"
)

func FuzzParameters(f *testing.F) {
	defaults := DefaultParameters()
	for version := protocol.First; version <= protocol.Newest; version++ {
		f.Add(version, defaults.encode(protocol.For(version)))
	}
	f.Fuzz(func(t *testing.T, version uint32, b []byte) {
		st := mapState{}
		st.Set([]byte{kindProtocol}, binary.BigEndian.AppendUint32(nil, version))
		st.Set([]byte{kindDraft}, binary.BigEndian.AppendUint32(nil, protocol.DraftOf(version)))
		st.Set([]byte{kindParameters}, b)
		p, err := LoadParameters(st)
		if err == nil && (p.Check() != nil || !bytes.Equal(p.encode(protocol.For(version)), b)) {
			t.Errorf("%+v is accepted", p)
		}
	})
}

func FuzzMembership(f *testing.F) {
	encode := func(m Membership) []byte {
		st := mapState{}
		SetMembership(st, "r", m)
		return st[string(membershipKey("r"))]
	}
	fuzztest.Canonical(f, func(b []byte) ([]byte, bool) {
		m, err := decodeMembership(b)
		return encode(m), err == nil
	}, encode(Membership{Org: "alpha", RowsPerMinute: 1, StampBits: 2, Shares: 3}))
}

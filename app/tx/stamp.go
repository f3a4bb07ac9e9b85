package tx

import (
	"crypto/sha256"
	"encoding/hex"
	"math/bits"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	weirv1 "weir/proto/weir/v1"
)

// A stamp is a Hashcash-style proof of work: the number of leading zero bits in the signing digest.
// It is free to verify, because every node computes that digest anyway. The signer has to try
// nonces until there are enough zeros.

// stampOf returns the number of leading zero bits in digest.
func stampOf(digest [HashSize]byte) (n int) {
	for _, b := range digest {
		n += bits.LeadingZeros8(b)
		if b != 0 {
			break
		}
	}
	return n
}

// StampOf returns the stamp of an encoded transaction, or 0 if it has no header. It does not verify
// the signature.
func StampOf(raw []byte, d Domain, lim Limits) int {
	header, _, rej := split(raw, lim)
	if rej != nil {
		return 0
	}
	return stampOf(d.Digest(header))
}

// Stamp searches for a nonce that gives the header a stamp of want bits, and sets it. All other
// fields, including the signer, must already be set. It polls stopped periodically, and returns
// false if that reports true.
func Stamp(header *weirv1.Header, d Domain, want int, stopped func() bool) bool {
	const first = 1 << 63 // gives all nonces the same encoded length
	header.Nonce = first | header.GetNonce()
	//weir:encoding the same bytes are made when the header is signed
	b, err := proto.MarshalOptions{Deterministic: true}.Marshal(header)
	if err != nil {
		return false
	}
	prefix := d.prefix()
	message := append(prefix, b...)
	at := len(prefix) + nonceAt(b)
	for n := header.GetNonce(); ; n++ {
		n |= first
		protowire.AppendVarint(message[:at], n)
		if stampOf(sha256.Sum256(message)) >= want {
			header.Nonce = n
			return true
		}
		if n%(1<<16) == 0 && stopped() {
			return false
		}
	}
}

// nonceAt returns the offset of the nonce's value in an encoded header.
func nonceAt(header []byte) int {
	for at := 0; ; {
		field, kind, n := protowire.ConsumeTag(header[at:])
		if at += n; field == 4 {
			return at
		}
		at += protowire.ConsumeFieldValue(field, kind, header[at:])
	}
}

// VisitorWriter returns the only writer name available to an unregistered key that signs with a
// stamp. With any other name, keys could interfere with each other's lanes.
func VisitorWriter(key []byte) string { return hex.EncodeToString(key[:min(8, len(key))]) }

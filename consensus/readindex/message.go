package readindex

import (
	"encoding/binary"
	"slices"

	"github.com/cometbft/cometbft/crypto"
	"github.com/cometbft/cometbft/crypto/ed25519"

	"weir/consensus/remotesigner"
)

// nonce identifies one request: random bytes for the round, and more for the attempt.
type nonce [roundBytes + 4]byte

const roundBytes = 16

// vote is a validator's answer to a request.
type vote struct {
	nonce     nonce
	height    int64 // the highest height that the validator has precommitted or committed
	key       ed25519.PubKey
	signature []byte
}

const voteBytes = len(nonce{}) + 8 + ed25519.PubKeySize + ed25519.SignatureSize

// signDomain is the domain separator. It starts with a zero byte, whereas consensus votes and
// proposals start with their length, so no signature made here is valid for them.
const signDomain = "\x00weir read index\x00"

func (v *vote) signBytes(chainID string) []byte {
	b := slices.Concat([]byte(signDomain), v.nonce[:])
	return append(binary.BigEndian.AppendUint64(b, uint64(v.height)), chainID...)
}

func signVote(key crypto.PrivKey, chainID string, n nonce, height int64) (v vote, err error) {
	v = vote{nonce: n, height: height, key: key.PubKey().Bytes()}
	v.signature, err = key.Sign(v.signBytes(chainID))
	return v, err
}

func (v *vote) verify(chainID string) bool {
	b := v.signBytes(chainID)
	return v.key.VerifySignature(b, v.signature) ||
		v.key.VerifySignature(remotesigner.RawSignBytes(chainID, b), v.signature)
}

func (v *vote) encode() []byte {
	height := binary.BigEndian.AppendUint64(nil, uint64(v.height))
	return slices.Concat(v.nonce[:], height, v.key, v.signature)
}

func decodeVote(b []byte) (v vote, ok bool) {
	if len(b) != voteBytes {
		return v, false
	}
	v.nonce, b = nonce(b), b[len(v.nonce):]
	v.height, b = int64(binary.BigEndian.Uint64(b)), b[8:]
	v.key, v.signature = b[:ed25519.PubKeySize], b[ed25519.PubKeySize:]
	return v, true
}

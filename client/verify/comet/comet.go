package comet

import (
	"weir/ledger/comet"
	"weir/ledger/wire"
)

// Trust roots, and the chains of headers that lead from them.
type (
	Root        = comet.Root
	Genesis     = comet.Genesis
	Predecessor = comet.Predecessor
	Chain       = comet.Chain
	Anchor      = comet.Anchor
	Link        = comet.Link
	Relied      = comet.Relied
	Signed      = comet.Signed
	Certificate = comet.Certificate
	Database    = comet.Database
	Membership  = comet.Membership
)

// The structures of CometBFT.
type (
	Header       = comet.Header
	SignedHeader = comet.SignedHeader
	BlockID      = comet.BlockID
	Commit       = comet.Commit
	CommitSig    = comet.CommitSig
	Flag         = comet.Flag
	Set          = comet.Set
	Validator    = comet.Validator
	Address      = comet.Address
	Hash         = comet.Hash
	Time         = comet.Time
)

// Constants of CometBFT's formats.
const (
	BlockProtocol = comet.BlockProtocol
	MaxChainID    = comet.MaxChainID
	HashSize      = comet.HashSize
	KeySize       = comet.KeySize
	SignatureSize = comet.SignatureSize
	FlagAbsent    = comet.FlagAbsent
	FlagCommit    = comet.FlagCommit
	FlagNil       = comet.FlagNil
)

// ParseRoot reads "HEIGHT:HASH", with the hash in hexadecimal.
func ParseRoot(text string) (Root, error) { return comet.ParseRoot(text) }

// DecodeMembership reads what Membership.Append wrote.
func DecodeMembership(b []byte) (*Membership, error) { return comet.DecodeMembership(b) }

// ParseGenesis reads the exact bytes of a genesis file.
func ParseGenesis(raw []byte) (*Genesis, error) { return comet.ParseGenesis(raw) }

// VerifySigned checks that more than 2/3 of the power of set has signed the header on this chain.
func VerifySigned(sh *SignedHeader, chainID string, set Set) error {
	return comet.VerifySigned(sh, chainID, set)
}

// VerifySignature reports whether sig is key's signature over msg under ZIP-215.
func VerifySignature(key *[KeySize]byte, msg []byte, sig *[SignatureSize]byte) bool {
	return comet.VerifySignature(key, msg, sig)
}

// AppendHeader appends the canonical encoding of h.
func AppendHeader(dst []byte, h *Header) []byte { return comet.AppendHeader(dst, h) }

// AppendSignedHeader appends the canonical encoding of sh.
func AppendSignedHeader(dst []byte, sh *SignedHeader) []byte {
	return comet.AppendSignedHeader(dst, sh)
}

// AppendSet appends the canonical encoding of s.
func AppendSet(dst []byte, s Set) []byte { return comet.AppendSet(dst, s) }

// DecodeChain reads what Chain.Append wrote.
func DecodeChain(r *wire.Reader) Chain { return comet.DecodeChain(r) }

// DecodeHeader reads what AppendHeader wrote.
func DecodeHeader(r *wire.Reader) Header { return comet.DecodeHeader(r) }

// DecodeSignedHeader reads what AppendSignedHeader wrote.
func DecodeSignedHeader(r *wire.Reader) SignedHeader { return comet.DecodeSignedHeader(r) }

// DecodeSet reads what AppendSet wrote.
func DecodeSet(r *wire.Reader) Set { return comet.DecodeSet(r) }

package members

import (
	"encoding/hex"
	"strings"

	"weir/app/replicated"
)

// Head is what consensus says of a block beside its transactions.
type Head struct {
	Height int64
	Now    int64  // block time, microseconds since 1970 UTC
	Hash   []byte // of the header
	Votes  []Vote // for the block before
	Faults []Fault
	// Proposer is the address of who proposed the block.
	Proposer string
}

// Vote is what the last commit says of a validator who was to sign.
type Vote struct {
	Validator string // address, as in Validators
	Present   bool   // it voted, for the block or for none
}

// Fault is proven misbehaviour.
type Fault struct {
	Validator string
	Time      int64 // at which it happened, microseconds since 1970 UTC
}

// Founder is a validator of the genesis file.
type Founder = replicated.Founder

// AddressText writes the address of a validator as the tables do.
func AddressText(address []byte) string { return strings.ToUpper(hex.EncodeToString(address)) }

package members

import (
	"encoding/hex"

	"weir/app/replicated"
	"weir/internal/txt"
)

// Head is the information that consensus supplies with a block, apart from its transactions.
type Head struct {
	Height int64
	Now    int64  // block time, in Unix microseconds
	Hash   []byte // of the header
	Votes  []Vote // for the previous block
	Faults []Fault
	// Proposer is the address of the validator that proposed the block.
	Proposer string
}

// Vote is one validator's entry in the previous block's commit.
type Vote struct {
	Validator string // address, as in Validators
	Present   bool   // it voted, either for the block or for nil
}

// Fault is evidence of a validator's misbehaviour.
type Fault struct {
	Validator string
	Time      int64 // of the offence, in Unix microseconds
}

// Founder is a validator in the genesis file.
type Founder = replicated.Founder

// AddressText formats a validator address as the system tables store it.
func AddressText(address []byte) string { return txt.ToUpper(hex.EncodeToString(address)) }

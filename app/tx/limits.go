package tx

import (
	"math"

	"weir/protocol"
	"weir/protocol/feature"
)

// Limits are the bounds that every replica applies to a transaction. They are agreed state: a
// network has the same ones everywhere, from its genesis on.
type Limits struct {
	TxBytes         int    // a whole transaction
	HeaderBytes     int    // its header
	Operations      int    // operations of a body
	Work            uint64 // of a block, and so of a body that declares work: see Tx.Work
	BatchRows       uint32 // rows of a batch
	RawPayload      uint32 // bytes of a payload after decompression
	NameBytes       int    // a role or writer name
	SQLBytes        int    // the text of a statement
	TextBytes       int    // all texts of a body that come compressed, unpacked
	ReasonBytes     int    // the text of a suspension
	ValidUntilAhead uint64 // blocks from the judging block to valid_until
	SignerRecords   uint32 // remembered nonces and rejections of one signer

	// Rules say which fields a header has. They stand here so that whoever keeps a verdict beside
	// the limits that it was found with keeps it for one version alone.
	Rules protocol.Rules
}

const (
	// FirstTxBytes is the default of the parameter tx_bytes in protocol versions 1 and 2. Writers that
	// combine rows into batches keep to it on every network.
	FirstTxBytes = 512 << 10
	// largeTxBytes is its default from version 3 on. It allows the largest row, even as the
	// compressed text of a statement.
	largeTxBytes = 1536 << 10
)

// DefaultLimits returns the limits of a new network, and the newest rules.
func DefaultLimits() Limits { return LimitsOf(protocol.Rules{}) }

// LimitsOf returns the limits of a network that has set no others, under the rules of a version.
func LimitsOf(by protocol.Rules) Limits {
	lim := Limits{
		TxBytes:         FirstTxBytes,
		HeaderBytes:     128 << 10,
		Operations:      16,
		Work:            2_000_000,
		BatchRows:       8192,
		RawPayload:      4 << 20,
		NameBytes:       64,
		SQLBytes:        64 << 10,
		ReasonBytes:     256,
		ValidUntilAhead: 1000,
		SignerRecords:   10_000,
		Rules:           by,
	}
	if by.Supports(feature.LargeBodies) {
		lim.HeaderBytes = 512 << 10
		lim.SQLBytes = 480 << 10
		lim.TextBytes = 4 << 20
		lim.Operations = 16384
	}
	if by.Supports(feature.LargeValues) {
		lim.TxBytes, lim.HeaderBytes, lim.SQLBytes = largeTxBytes, largeTxBytes, lim.TextBytes
	}
	return lim
}

// MaxAppends is how many operations of a body, the first ones, may be appends: the leaf of a log
// has one byte for the number of the operation.
const MaxAppends = 256

// MaxPath is how many schemas the search path of a statement may have.
const MaxPath = 16

// FullBatches is how many batches of the greatest size have as many rows as a body may have.
const FullBatches = 16

// BodyRows is how many rows all batches of a body may have together.
func (l *Limits) BodyRows() uint64 { return FullBatches * uint64(l.BatchRows) }

// BodyUnpacked is how many bytes the payloads of a body may have together, unpacked. What fits a
// transaction as it is may always be packed.
func (l *Limits) BodyUnpacked() uint64 { return max(uint64(l.RawPayload), uint64(l.TxBytes)) }

// BlockGrowth is how many times its greatest size a block may have, unpacked.
const BlockGrowth = 4

// BlockUnpacked is the greatest sum of Tx.Unpacked in a block of at most so many bytes. Every body
// fits an empty block.
func (l *Limits) BlockUnpacked(blockBytes uint64) uint64 {
	grown := BlockGrowth * min(blockBytes, math.MaxUint64/BlockGrowth)
	return max(grown, l.BodyUnpacked()+uint64(l.TextBytes))
}

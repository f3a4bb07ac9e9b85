package auth

import (
	"slices"

	"weir/app/tx"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
)

// Parameters are the agreed numbers of a network. In genesis each may be left out for its
// default.
type Parameters struct {
	TxBytes          uint32 `json:"tx_bytes"`           // of a transaction
	BlockBytes       uint32 `json:"block_bytes"`        // of a block's transactions
	BlockWork        uint64 `json:"block_work"`         // metered rows of a block
	StepRows         uint64 `json:"step_rows"`          // metered rows per view and block
	Views            uint32 `json:"views"`              // live views
	BatchRows        uint32 `json:"batch_rows"`         // rows of a batch
	ValidUntilAhead  uint64 `json:"valid_until_ahead"`  // blocks
	SignerRecords    uint32 `json:"signer_records"`     // nonces and rejections per signer
	CheckpointWork   uint64 `json:"checkpoint_work"`    // payload bytes, or as much work, between two
	CheckpointBlocks uint64 `json:"checkpoint_blocks"`  // changed blocks between checkpoints
	IdleTimeoutMS    uint64 `json:"idle_timeout_ms"`    // until a silent producer is left out
	GatewayIdleMS    uint64 `json:"gateway_idle_ms"`    // the same for gateway lanes
	MaxAheadMS       uint64 `json:"max_ahead_ms"`       // of event time before block time
	DrainRows        uint32 `json:"drain_rows"`         // rows that leave by time, per block
	RawPayloadBytes  uint32 `json:"raw_payload_bytes"`  // of a payload, decompressed
	BlockTxs         uint32 `json:"block_transactions"` // transactions of a block
	BackfillRows     uint64 `json:"backfill_rows"`      // of history that new views read, per block
	ViewWork         uint64 `json:"view_work"`          // metered rows of all views, per block
	StepDebt         uint64 `json:"step_debt"`          // metered rows a view may owe
	SegmentLeaves    uint32 `json:"segment_leaves"`     // batches of a segment of a log
	SegmentBytes     uint64 `json:"segment_bytes"`      // payload bytes of a segment
	SegmentMS        uint64 `json:"segment_ms"`         // between its first and last batch
	// ViewEntries is how many entries of state a view may keep. It and what follows belong to version
	// 2 of the rules.
	ViewEntries uint64 `json:"view_entries"`
	IdleBlocks  uint64 `json:"idle_blocks"` // between two checkpoints, at most
	CallWork    uint64 `json:"call_work"`   // units of work of one call of a function
	EpochMS     uint64 `json:"epoch_ms"`    // between two elections
	EvidenceMS  uint64 `json:"evidence_ms"` // how long misbehaviour can be punished, and bonds unbind
	PowerUnit   uint64 `json:"power_unit"`  // weight for each unit of voting power
	Seats       uint64 `json:"seats"`       // the most validators; 0: no limit
	Pass        uint64 `json:"pass"`        // sixths of all votes that a proposal must exceed
	GreatPass   uint64 `json:"great_pass"`  // the same where it is about members or these rules
	ReadyPower  uint64 `json:"ready_power"` // sixths of all power that must support an upgrade
	OpenLoads   uint64 `json:"open_loads"`  // loads of an organisation that are under way
	LoadBytes   uint64 `json:"load_bytes"`  // of payload that they have together
	// Wasm is 1 if functions in WebAssembly can be created. It belongs to version 3.
	Wasm uint64 `json:"wasm,omitempty"`
}

// MinTxBytes is the least value of tx_bytes.
const MinTxBytes = 4 << 10

// DefaultParameters returns the parameters of a new network.
func DefaultParameters() Parameters { return ParametersOf(protocol.Newest) }

// ParametersOf returns those of a new network that begins with a version of the rules.
func ParametersOf(version uint32) Parameters {
	p, rules := firstDefaults(), protocol.For(version)
	if !rules.Has(legacy.UnmeteredCalls) {
		p.ViewWork = 8_000_000
	}
	if !rules.Has(legacy.IdleViewsReserveWork) {
		p.Views, p.ViewWork = 4096, 6_000_000
	}
	if rules.Supports(feature.LargeValues) {
		p.TxBytes, p.BlockBytes = uint32(tx.LimitsOf(rules).TxBytes), 2<<20
	}
	return p
}

// firstDefaults are those of version 1, with what later ones added.
func firstDefaults() Parameters {
	lim := tx.LimitsOf(protocol.For(protocol.First))
	return Parameters{
		TxBytes:          uint32(lim.TxBytes),
		BlockBytes:       1 << 20,
		BlockWork:        lim.Work,
		StepRows:         200_000,
		Views:            256,
		BatchRows:        lim.BatchRows,
		ValidUntilAhead:  lim.ValidUntilAhead,
		SignerRecords:    lim.SignerRecords,
		CheckpointWork:   64 << 20,
		CheckpointBlocks: 500,
		IdleTimeoutMS:    10 * 60 * 1000,
		GatewayIdleMS:    10 * 1000,
		MaxAheadMS:       60 * 60 * 1000,
		DrainRows:        10_000,
		RawPayloadBytes:  lim.RawPayload,
		BlockTxs:         5000,
		BackfillRows:     100_000,
		ViewWork:         64_000_000,
		StepDebt:         20_000_000,
		SegmentLeaves:    1024,
		SegmentBytes:     16 << 20,
		SegmentMS:        60 * 60 * 1000,
		ViewEntries:      200_000_000,
		IdleBlocks:       10_000,
		CallWork:         10_000,
		EpochMS:          10 * 60 * 1000,
		EvidenceMS:       48 * 60 * 60 * 1000,
		PowerUnit:        1,
		Pass:             3,
		GreatPass:        4,
		ReadyPower:       5,
		OpenLoads:        4,
		LoadBytes:        2 << 30,
	}
}

// bound is the range of one parameter, both ends allowed.
type bound struct {
	since    feature.Since
	name     string
	value    uint64
	min, max uint64
}

// bounds lists the parameters in the order of their encoding. New ones are appended.
func (p *Parameters) bounds() []bound {
	const day = 24 * 60 * 60 * 1000
	return []bound{
		{1, "tx_bytes", uint64(p.TxBytes), MinTxBytes, 4 << 20},
		{1, "block_bytes", uint64(p.BlockBytes), 4 << 10, 64 << 20},
		{1, "block_work", p.BlockWork, 8192, 1 << 40},
		{1, "step_rows", p.StepRows, 8192, 1 << 40},
		{1, "views", uint64(p.Views), 1, 1 << 16},
		{1, "batch_rows", uint64(p.BatchRows), 1, 1 << 20},
		{1, "valid_until_ahead", p.ValidUntilAhead, 1, 1 << 20},
		{1, "signer_records", uint64(p.SignerRecords), 1, 1 << 20},
		{1, "checkpoint_work", p.CheckpointWork, 1, 1 << 40},
		{1, "checkpoint_blocks", p.CheckpointBlocks, 1, 1 << 20},
		{1, "idle_timeout_ms", p.IdleTimeoutMS, 1, 365 * day},
		{1, "gateway_idle_ms", p.GatewayIdleMS, 1, 365 * day},
		{1, "max_ahead_ms", p.MaxAheadMS, 1, 365 * day},
		{1, "drain_rows", uint64(p.DrainRows), 1, 1 << 24},
		{1, "raw_payload_bytes", uint64(p.RawPayloadBytes), 4 << 10, 64 << 20},
		{1, "block_transactions", uint64(p.BlockTxs), 1, 1 << 20},
		{1, "backfill_rows", p.BackfillRows, 1, 1 << 40},
		{1, "view_work", p.ViewWork, 1, 1 << 50},
		{1, "step_debt", p.StepDebt, 0, 1 << 50},
		{1, "segment_leaves", uint64(p.SegmentLeaves), 1, 1 << 20},
		{1, "segment_bytes", p.SegmentBytes, 1, 1 << 40},
		{1, "segment_ms", p.SegmentMS, 1, 365 * day},
		{2, "view_entries", p.ViewEntries, 1, 1 << 50},
		{2, "idle_blocks", p.IdleBlocks, 1, 1 << 30},
		{2, "call_work", p.CallWork, 1, 1 << 40},
		{2, "epoch_ms", p.EpochMS, 1000, 365 * day},
		{2, "evidence_ms", p.EvidenceMS, 1000, 365 * day},
		{2, "power_unit", p.PowerUnit, 1, 1 << 60},
		{2, "seats", p.Seats, 0, 10_000},
		{2, "pass", p.Pass, 3, 5},
		{2, "great_pass", p.GreatPass, 4, 5},
		{2, "ready_power", p.ReadyPower, 4, 5},
		{2, "open_loads", p.OpenLoads, 0, 1 << 10},
		{2, "load_bytes", p.LoadBytes, 0, 1 << 50},
		{3, "wasm", p.Wasm, 0, 1},
	}
}

// boundsOf are those that a version of the rules has.
func (p *Parameters) boundsOf(r protocol.Rules) []bound {
	return slices.DeleteFunc(p.bounds(), func(b bound) bool { return !r.Supports(b.since) })
}

// checkVersion refuses a parameter that the rules of a version do not have.
func (p *Parameters) checkVersion(version uint32) error {
	usual := DefaultParameters()
	all := p.bounds()
	for i, b := range usual.bounds() {
		if !protocol.For(version).Supports(b.since) && all[i].value != b.value {
			return bad("the parameter %s requires protocol_version %d", b.name, b.since)
		}
	}
	return nil
}

// Check returns a *tx.Reject unless every parameter lies within its range and a transaction of
// the greatest size fits into a block.
func (p *Parameters) Check() error {
	for _, b := range p.bounds() {
		if b.value < b.min || b.value > b.max {
			return bad("parameter %s is %d, but must be %d to %d", b.name, b.value, b.min, b.max)
		}
	}
	if p.TxBytes > p.BlockBytes {
		return bad("tx_bytes is %d, more than block_bytes, %d", p.TxBytes, p.BlockBytes)
	}
	if p.ViewWork < p.StepRows+p.BackfillRows {
		return bad("view_work is %d, less than step_rows and backfill_rows, %d", p.ViewWork,
			p.StepRows+p.BackfillRows)
	}
	if lim := p.TxLimits(protocol.For(protocol.First)); lim.BodyRows() > p.BlockWork {
		return bad("block_work is %d, less than one body may hold", p.BlockWork)
	}
	return nil
}

// TxLimits returns the limits of transactions that the parameters set, under the rules.
func (p *Parameters) TxLimits(by protocol.Rules) tx.Limits {
	lim := tx.LimitsOf(by)
	lim.TxBytes = int(p.TxBytes)
	lim.Work = p.BlockWork
	lim.BatchRows = p.BatchRows
	lim.RawPayload = p.RawPayloadBytes
	lim.ValidUntilAhead = p.ValidUntilAhead
	lim.SignerRecords = p.SignerRecords
	return lim
}

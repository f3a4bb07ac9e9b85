package auth

import (
	"slices"
	"strconv"

	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol"
	"weir/protocol/feature"
)

// Range is a parameter with the inclusive range of values that a vote may give it. Parameters.Check
// narrows the range further where parameters depend on each other.
type Range struct {
	Name            string
	Value, Min, Max uint64
}

// Headroom is the maximum multiple of its default for a parameter that bounds the time or memory of
// a block. The defaults keep a block within seconds. A block that took hours, or more memory than
// the validators have, would also block the vote to lower the parameter again.
const Headroom = 8

// safeRange narrows the range that a parameter's encoding allows to the values under which the
// network can still vote. Parameters that are not listed are limited by Headroom.
func safeRange(b bound, standard uint64, defaults *Parameters) (lo, hi uint64) {
	switch b.name {
	case "signer_records":
		// A client's transaction stays on record for up to MinVotedAhead blocks. With fewer records, a
		// key that sends one transaction per block would lock itself out.
		return MinVotedAhead, b.max
	case "valid_until_ahead":
		return MinVotedAhead, b.max
	case "block_work":
		return 1 << 16, Headroom * standard // a vote needs work too
	case "block_transactions":
		// A full mempool must drain before a vote queued behind it expires, and a block must not create
		// more records than the next one can delete (lane.SweepEntries).
		return 16, 16_384
	case "block_bytes":
		return b.min, 16 << 20
	case "step_rows": // view_work bounds each block
		return b.min, Headroom * defaults.ViewWork
	case "checkpoint_work":
		return b.min, 4 * standard // payloads and 4x as much journal stay in memory
	case "checkpoint_blocks", // bounded by idle_blocks
		"step_debt",                                // view_work bounds each block
		"view_entries", "open_loads", "load_bytes", // held on disk
		"idle_timeout_ms", "gateway_idle_ms", "max_ahead_ms",
		"segment_leaves", "segment_bytes", "segment_ms",
		"epoch_ms", "evidence_ms", "power_unit", "seats", "pass", "great_pass", "ready_power",
		"wasm":
		return b.min, b.max
	}
	return b.min, Headroom * standard
}

// safeVersion is the first protocol version with safe ranges. Its defaults determine them.
const safeVersion = 3

// SafeRanges returns the safe range of each parameter of a protocol version. No value in these
// ranges can prevent the vote that would undo it. Blocks with legacy.UnsafeParameters ignore
// them.
func (p *Parameters) SafeRanges(r protocol.Rules) []Range {
	defaults := ParametersOf(safeVersion)
	standard := defaults.bounds()
	var out []Range
	for i, b := range p.boundsOf(r) {
		lo, hi := safeRange(b, standard[i].value, &defaults)
		out = append(out, Range{b.name, b.value, max(lo, b.min), min(hi, b.max)})
	}
	return out
}

func (r Range) check() error {
	if r.Value < r.Min || r.Value > r.Max {
		return bad("parameter %s is %d, but must be %d to %d, or the network might be unable to vote "+
			"on it again", r.Name, r.Value, r.Min, r.Max)
	}
	return nil
}

// CheckSafe returns a *tx.Reject unless every parameter is within its safe range.
func (p *Parameters) CheckSafe(rules protocol.Rules) error {
	for _, r := range p.SafeRanges(rules) {
		if err := r.check(); err != nil {
			return err
		}
	}
	return nil
}

// CheckSafeValue rejects a value outside the safe range of a parameter, and leaves other errors in
// the name or value to Parameters.Set. It ignores the other parameters, because a network that
// started on version 2 may have unsafe values and has to correct them one at a time.
func CheckSafeValue(rules protocol.Rules, name, value string) *tx.Reject {
	n, err := strconv.ParseUint(value, 10, 64)
	if err != nil {
		return nil
	}
	for _, r := range new(Parameters).SafeRanges(rules) {
		if r.Value = n; r.Name == name && r.check() != nil {
			rej := tx.RejectSQL("22023", "invalid value for parameter "+txt.Quote(name)+": "+value)
			rej.Detail = tx.AsReject(r.check()).Message
			rej.Hint = "Choose a value from " + strconv.FormatUint(r.Min, 10) + " to " +
				strconv.FormatUint(r.Max, 10) + "."
			return rej
		}
	}
	return nil
}

// IsVoted reports whether name is a parameter, or the policy, that a vote can change in some
// protocol version.
func IsVoted(name string) bool {
	return name == "policy" || slices.ContainsFunc(new(Parameters).bounds(), func(b bound) bool {
		return b.name == name
	})
}

// Voted returns the parameters and the policy by name, formatted as SHOW prints them.
func Voted(r Reader, p Parameters, rules protocol.Rules) (map[string]string, error) {
	out := map[string]string{}
	for _, b := range p.boundsOf(rules) {
		out[b.name] = strconv.FormatUint(b.value, 10)
	}
	if !rules.Supports(feature.Members) {
		return out, nil
	}
	policy, err := LoadPolicy(r)
	out["policy"] = policy
	return out, err
}

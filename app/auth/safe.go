package auth

import (
	"slices"
	"strconv"

	"weir/app/protocol"
	"weir/app/tx"
)

// Range is a parameter with the values that a vote may give it, both ends included. Check narrows
// them further where parameters depend on each other.
type Range struct {
	Name            string
	Value, Min, Max uint64
}

// Headroom is how many times its default a parameter may be that bounds the time or memory of a
// block. The defaults keep a block within seconds. One that takes hours, or more memory than the
// validators have, would also keep out the vote that lowers the parameter again.
const Headroom = 8

// safeRange narrows the range that a parameter's encoding allows to the values under which the
// network can still vote. A parameter that is not named here gets Headroom.
func safeRange(b bound, usual uint64, defaults *Parameters) (lo, hi uint64) {
	switch b.name {
	case "signer_records":
		// A client's transaction stays on record for up to LeastVotedAhead blocks. With fewer records
		// a key that sends one transaction per block locks itself out.
		return LeastVotedAhead, b.max
	case "valid_until_ahead":
		return LeastVotedAhead, b.max
	case "block_work":
		return 1 << 16, Headroom * usual // a vote is work too
	case "block_transactions":
		// A full pool must drain before the vote behind it expires, and a block must not make more
		// records than the next one sweeps (lane.SweepEntries).
		return 16, 16_384
	case "block_bytes":
		return b.min, 16 << 20
	case "step_rows", "backfill_rows":
		return b.min, Headroom * defaults.ViewWork
	case "checkpoint_work":
		return b.min, 4 * usual // payloads and four times as much journal wait in memory
	case "checkpoint_blocks", // idle_blocks bounds it
		"step_debt",                                // view_work bounds what one block does
		"view_entries", "open_loads", "load_bytes", // they are on disk
		"idle_timeout_ms", "gateway_idle_ms", "max_ahead_ms",
		"segment_leaves", "segment_bytes", "segment_ms",
		"epoch_ms", "evidence_ms", "power_unit", "seats", "pass", "great_pass", "ready_power":
		return b.min, b.max
	}
	return b.min, Headroom * usual
}

// safeVersion is the first protocol version with SafeParameters. Its defaults set the safe ranges.
const safeVersion = 3

// SafeRanges lists the parameters that a protocol version has. No value within these ranges locks
// out the vote that would undo it. Blocks enforce them under rules.SafeParameters; on earlier
// versions only the admission of nodes does.
func (p *Parameters) SafeRanges(r protocol.Rules) []Range {
	defaults := ParametersOf(safeVersion)
	usual := defaults.bounds()
	var out []Range
	for i, b := range p.boundsOf(r) {
		lo, hi := safeRange(b, usual[i].value, &defaults)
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
func (p *Parameters) CheckSafe(by protocol.Rules) error {
	for _, r := range p.SafeRanges(by) {
		if err := r.check(); err != nil {
			return err
		}
	}
	return nil
}

// CheckSafeValue refuses a value outside the safe range of a parameter. Whatever else is wrong with
// the name or the value is left to Parameters.Set. The other parameters do not matter: a network
// that began with version 2 may have unsafe ones, and has to correct them one at a time.
func CheckSafeValue(by protocol.Rules, name, value string) *tx.Reject {
	n, err := strconv.ParseUint(value, 10, 64)
	if err != nil {
		return nil
	}
	for _, r := range new(Parameters).SafeRanges(by) {
		if r.Value = n; r.Name == name && r.check() != nil {
			rej := tx.RejectSQL("22023", "invalid value for parameter "+strconv.Quote(name)+": "+value)
			rej.Detail = tx.AsReject(r.check()).Message
			rej.Hint = "Choose a value from " + strconv.FormatUint(r.Min, 10) + " to " +
				strconv.FormatUint(r.Max, 10) + "."
			return rej
		}
	}
	return nil
}

// IsVoted reports whether votes change the setting of a name, in any protocol version.
func IsVoted(name string) bool {
	return name == "policy" || slices.ContainsFunc(new(Parameters).bounds(), func(b bound) bool {
		return b.name == name
	})
}

// Voted returns the settings that votes change, by name, as SHOW prints them.
func Voted(r Reader, p Parameters, by protocol.Rules) (map[string]string, error) {
	out := map[string]string{}
	for _, b := range p.boundsOf(by) {
		out[b.name] = strconv.FormatUint(b.value, 10)
	}
	if !by.Members {
		return out, nil
	}
	policy, err := LoadPolicy(r)
	out["policy"] = policy
	return out, err
}

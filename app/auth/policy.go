package auth

import (
	"encoding/binary"
	"encoding/json"
	"strconv"

	"weir/app/protocol"
	"weir/app/tx"
)

// The policies that have names: who validates, and whose vote weighs what.
const (
	// Authority: each organisation has one vote, and its validators share one weight.
	Authority = "authority"
	// Stake: organisations validate with the units that they have bonded themselves.
	Stake = "stake"
	// Delegated: everybody bonds units for validators, and the greatest ones have the seats.
	Delegated = "delegated"
)

// SetPolicy writes the name of a policy, or the text of a query of the network's own.
func SetPolicy(st State, policy string) { st.Set([]byte{kindPolicy}, []byte(policy)) }

// LoadPolicy returns it.
func LoadPolicy(r Reader) (string, error) {
	v, found, err := r.Probe([]byte{kindPolicy})
	if err == nil && !found {
		return Authority, nil
	}
	return string(v), err
}

// LeastVotedAhead is the least valid_until_ahead that a vote can set. With less, the next vote of a
// client would be refused like all that it signs.
const LeastVotedAhead = 1000

// Set returns the parameters with another value for one, judged all together.
func (p Parameters) Set(name, value string) (Parameters, *tx.Reject) {
	n, err := strconv.ParseUint(value, 10, 64)
	if err != nil {
		return p, tx.RejectSQL("22023", "parameter "+strconv.Quote(name)+" requires a whole number")
	}
	known := false
	for _, b := range p.bounds() {
		known = known || b.name == name
	}
	if !known {
		return p, tx.RejectSQL("42704", "unrecognized parameter "+strconv.Quote(name))
	}
	text, err := json.Marshal(map[string]uint64{name: n})
	if err == nil {
		err = json.Unmarshal(text, &p)
	}
	if err == nil {
		err = p.Check()
	}
	if err == nil && name == "valid_until_ahead" && n < LeastVotedAhead {
		err = bad("a vote cannot set it below %d: clients sign that far ahead", LeastVotedAhead)
	}
	if err != nil {
		rej := tx.RejectSQL("22023", "invalid value for parameter "+strconv.Quote(name)+": "+value)
		if why := tx.AsReject(err); why != nil {
			rej.Detail = why.Message
		}
		return p, rej
	}
	return p, nil
}

// SetParameters writes the parameters in the form of a version.
func SetParameters(st State, version uint32, p Parameters) {
	st.Set([]byte{kindParameters}, p.encode(protocol.For(version)))
}

// LoadProposals returns the number of the next proposal, and those that are open.
func LoadProposals(r Reader) (next int64, open []int64) {
	v, _, _ := r.Probe([]byte{kindProposals})
	for i := 0; i+8 <= len(v); i += 8 {
		open = append(open, int64(binary.BigEndian.Uint64(v[i:])))
	}
	if len(open) == 0 {
		return 1, nil
	}
	return open[0], open[1:]
}

// SetProposals writes them.
func SetProposals(st State, next int64, open []int64) {
	v := binary.BigEndian.AppendUint64(nil, uint64(next))
	for _, id := range open {
		v = binary.BigEndian.AppendUint64(v, uint64(id))
	}
	st.Set([]byte{kindProposals}, v)
}

package auth

import (
	"encoding/binary"
	"encoding/json"
	"strconv"

	"weir/app/tx"
	"weir/internal/txt"
	"weir/protocol"
)

// The built-in policies, which determine the validators and the weight of votes.
const (
	// Authority gives each organisation one vote, and one weight that its validators share.
	Authority = "authority"
	// Stake weights validators by the stake that their own organisation has bonded.
	Stake = "stake"
	// Delegated lets anybody bond stake to validators, and seats those with the most.
	Delegated = "delegated"
)

// SetPolicy stores the policy, which is a built-in name or the text of a custom query.
func SetPolicy(st State, policy string) { st.Set([]byte{kindPolicy}, []byte(policy)) }

// LoadPolicy returns the stored policy, or Authority if there is none.
func LoadPolicy(r Reader) (string, error) {
	v, found, err := r.Probe([]byte{kindPolicy})
	if err == nil && !found {
		return Authority, nil
	}
	return string(v), err
}

// MinVotedAhead is the lowest valid_until_ahead that a vote can set. With a lower value, every
// transaction that clients sign would be refused, including the next vote.
const MinVotedAhead = 1000

// Set returns a copy of p with one parameter changed, after validating the parameters together.
func (p Parameters) Set(name, value string) (Parameters, *tx.Reject) {
	return p.SetUnder(protocol.Rules{}, name, value)
}

// SetUnder is like Set, but knows only the parameters of the given rules.
func (p Parameters) SetUnder(r protocol.Rules, name, value string) (Parameters, *tx.Reject) {
	n, err := strconv.ParseUint(value, 10, 64)
	if err != nil {
		return p, tx.RejectSQL("22023", "parameter "+txt.Quote(name)+" requires a whole number")
	}
	known := false
	for _, b := range p.boundsOf(r) {
		known = known || b.name == name
	}
	if !known {
		return p, tx.RejectSQL("42704", "unrecognized parameter "+txt.Quote(name))
	}
	text, err := json.Marshal(map[string]uint64{name: n})
	if err == nil {
		err = json.Unmarshal(text, &p)
	}
	if err == nil {
		err = p.Check()
	}
	if err == nil && name == "valid_until_ahead" && n < MinVotedAhead {
		err = bad("a vote cannot set it below %d: clients sign that far ahead", MinVotedAhead)
	}
	if err != nil {
		rej := tx.RejectSQL("22023", "invalid value for parameter "+txt.Quote(name)+": "+value)
		if why := tx.AsReject(err); why != nil {
			rej.Detail = why.Message
		}
		return p, rej
	}
	return p, nil
}

// SetParameters stores the parameters in the format of the given protocol version.
func SetParameters(st State, version uint32, p Parameters) {
	st.Set([]byte{kindParameters}, p.encode(protocol.For(version)))
}

// LoadProposals returns the id of the next proposal and the ids of the open ones.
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

// SetProposals stores the id of the next proposal and the ids of the open ones.
func SetProposals(st State, next int64, open []int64) {
	v := binary.BigEndian.AppendUint64(nil, uint64(next))
	for _, id := range open {
		v = binary.BigEndian.AppendUint64(v, uint64(id))
	}
	st.Set([]byte{kindProposals}, v)
}

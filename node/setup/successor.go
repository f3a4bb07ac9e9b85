package setup

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"time"

	"weir/app/auth"
	"weir/app/members"
	"weir/protocol"
)

// Successor is a network that continues the state of another one. Its genesis file exists only
// after SetState.
type Successor struct {
	Network
	predecessor auth.Predecessor
	height      int64 // of the predecessor's last block
}

// chainSuffix matches the hash at the end of a founded network's chain id.
var chainSuffix = regexp.MustCompile(`-[0-9a-f]{32}$`)

// NewSuccessor computes the chain id and the validators of the successor of a chain, whose last
// block has the given height and time. All founders start with equal power, until the inherited
// policy's next election.
func NewSuccessor(
	chainID string, height int64, last time.Time, p auth.Predecessor, all []*Organisation,
) (*Successor, error) {
	all = sortedByName(all)
	if err := checkDistinct(all); err != nil {
		return nil, err
	}
	name := chainSuffix.ReplaceAllString(chainID, "")
	s := &Successor{predecessor: p, height: height, Network: Network{
		Plan: &Plan{
			Name:        name[:min(len(name), maxNetworkName)],
			GenesisTime: last.UTC().Truncate(time.Microsecond).Add(2 * time.Microsecond),
		},
		Organisations: all, Powers: slices.Repeat([]int64{equalPower}, len(all)),
	}}
	inputs := sha256.New()
	fmt.Fprintf(inputs, "weir/successor/1\n%x\n%s\n", sha256.Sum256(p.Genesis), p.LastHeader)
	for _, o := range all {
		text, err := o.signBytes()
		if err != nil {
			return nil, err
		}
		inputs.Write(text)
	}
	s.ChainID = fmt.Sprintf("%s-%x", s.Plan.Name, inputs.Sum(nil)[:16])
	return s, nil
}

// RecoveryTime returns the time of the recovery block, which lies between the two chains.
func (s *Successor) RecoveryTime() time.Time { return s.Plan.GenesisTime.Add(-time.Microsecond) }

// Founders returns the validators of the first block.
func (s *Successor) Founders() (list []members.Founder) {
	for i, o := range s.Organisations {
		list = append(list, members.Founder{Node: o.Node, Key: o.Validator, Power: s.Powers[i]})
	}
	return list
}

// SetState computes the genesis file from the outcome of the recovery block. The successor has the
// protocol version of the state that it continues, however old that is.
func (s *Successor) SetState(version uint32, p auth.Parameters, appHash [32]byte) error {
	s.Plan.Protocol, s.Plan.Draft, s.Plan.Parameters = version, protocol.DraftOf(version), p
	s.predecessor.RecoveredAppHash = fmt.Sprintf("%x", appHash)
	return s.encodeGenesis(&s.predecessor, s.height+2)
}

package evidence

import (
	"bytes"
	"slices"

	"github.com/cometbft/cometbft/types"

	"weir/client/verify/comet"
	"weir/consensus"
)

// setChange is a validator set change: the last header before it, which names the new set, and the
// first header that the new set signed.
type setChange struct {
	before comet.SignedHeader
	first  comet.SignedHeader
	set    comet.Set
	stable bool // first also names its own set as the next one
}

func setChanges(changes []consensus.Transition) ([]setChange, error) {
	out := make([]setChange, len(changes))
	for i, t := range changes {
		set, err := cometSet(t.First.ValidatorSet)
		if err != nil {
			return nil, err
		}
		out[i] = setChange{
			before: ConvertSigned(t.Before.SignedHeader), first: ConvertSigned(t.First.SignedHeader),
			set:    set,
			stable: bytes.Equal(t.First.ValidatorsHash, t.First.NextValidatorsHash),
		}
	}
	return out, nil
}

// link returns the fewest links from set to the set that signed the header final. Each link skips
// to the furthest header that was signed by more than 2/3 of the previous set's voting power.
func link(set comet.Set, list []setChange, final *types.Header) (links []comet.Link) {
	last := lastSigned(list)
	for len(list) > 0 {
		if sum := set.Hash(); bytes.Equal(sum[:], final.ValidatorsHash) {
			return links // this set signs final, so later changes cancel out
		}
		offset := len(last.changes) - len(list)
		i := last.farthest(set) - offset
		for ; i > 0; i-- {
			if s := &list[i]; s.stable && hasQuorum(s.first.Commit.PowerIn(s.set, set), set) {
				break
			}
		}
		next := comet.Link{SignedHeader: list[0].before, Next: list[0].set}
		if i > 0 {
			next.SignedHeader, next.Next = list[i].first, list[i].set
		} else {
			i = 0
		}
		if !slices.Equal(next.Next, set) { // verifiers refuse a link that changes nothing
			links = append(links, next)
		}
		set, list = next.Next, list[i+1:]
	}
	return links
}

func hasQuorum(signed int64, set comet.Set) bool {
	var total int64
	for i := range set {
		total += set[i].Power
	}
	return signed*3 > total*2
}

// signerIndex maps each validator key to the index of the last change that it signed.
type signerIndex struct {
	changes []setChange
	key     map[[comet.KeySize]byte]int
}

func lastSigned(list []setChange) *signerIndex {
	s := &signerIndex{list, map[[comet.KeySize]byte]int{}}
	for i := range list {
		for j := range list[i].set {
			c := list[i].first.Commit.Signatures
			if j < len(c) && c[j].Flag == comet.FlagCommit {
				s.key[list[i].set[j].Key] = i
			}
		}
	}
	return s
}

// farthest returns the index of the last change that more than 2/3 of set could have signed, or -1.
// Later changes need not be examined.
func (s *signerIndex) farthest(set comet.Set) int {
	type seat struct {
		last  int
		power int64
	}
	seats := make([]seat, len(set))
	for i := range set {
		last, ok := s.key[set[i].Key]
		if !ok {
			last = -1
		}
		seats[i] = seat{last, set[i].Power}
	}
	slices.SortFunc(seats, func(a, b seat) int { return b.last - a.last })
	var power int64
	for _, v := range seats {
		if power += v.power; hasQuorum(power, set) {
			return v.last
		}
	}
	return -1
}

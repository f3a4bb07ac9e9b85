package tx

import weirv1 "weir/proto/weir/v1"

const (
	// MaxLease is the maximum number of sequence values in one lease. A request for more gets this
	// many.
	MaxLease = 8192
	// MaxRanges is the maximum number of leased ranges that a statement may carry.
	MaxRanges = 1024
)

// Numbers is a range of Count sequence values from First on, in steps of the increment, that were
// leased in the given epoch. If Count is 0, First is the session's last value, for currval.
type Numbers struct {
	Sequence, Epoch uint32
	First           int64
	Count           uint32
}

// NumbersOf returns the ranges that a statement carries.
func NumbersOf(s *weirv1.Statement) []Numbers {
	out := make([]Numbers, len(s.GetNumbers()))
	for i, n := range s.GetNumbers() {
		out[i] = Numbers{n.GetSequence(), n.GetEpoch(), n.GetFirst(), n.GetCount()}
	}
	return out
}

// Bring adds ranges to a statement.
func Bring(s *weirv1.Statement, list []Numbers) {
	for _, n := range list {
		s.Numbers = append(s.Numbers, &weirv1.Numbers{
			Sequence: n.Sequence, Epoch: n.Epoch, First: n.First, Count: n.Count,
		})
	}
}

// LeaseOp returns the operation that leases count values from a sequence.
func LeaseOp(sequence, count uint32) *weirv1.Operation {
	return &weirv1.Operation{Kind: &weirv1.Operation_Lease{
		Lease: &weirv1.Lease{Sequence: sequence, Count: count},
	}}
}

func checkLease(l *weirv1.Lease) *Reject {
	if l.GetSequence() == 0 || l.GetCount() == 0 {
		return Rejectf(CodeMalformed, "a lease names a sequence and how many numbers it takes")
	}
	return nil
}

func checkNumbers(list []*weirv1.Numbers) *Reject {
	if len(list) > MaxRanges {
		return Rejectf(CodeMalformed, "the statement has numbers of %d leases, more than %d", len(list),
			MaxRanges)
	}
	for _, n := range list {
		if n.GetSequence() == 0 || (n.GetEpoch() == 0) != (n.GetCount() == 0) {
			return Rejectf(CodeMalformed, "a leased range needs a sequence, an epoch and a count")
		}
	}
	return nil
}

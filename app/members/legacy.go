package members

import "weir/stream/value"

// legacyTopDelegates limits the policy "delegated" in version 2; see legacy.KeysTakeAllSeats.
const legacyTopDelegates = " ORDER BY weight DESC, b.validator LIMIT 100"

// legacyLiable reports whether version 2 slashes unbonding stake for an offence at the given time:
// only if the unbonding period had not begun by then.
func (s *State) legacyLiable(r []value.Datum, at int64) bool {
	free := r[unbondingFree]
	return free.IsNull() || free.I-int64(s.Params.EvidenceMS)*1000 >= at
}

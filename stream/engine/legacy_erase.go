package engine

// legacyForgetCorrections ends ForgetCorrections under legacy.ErasureDiscardsTotals.
func (e *Engine) legacyForgetCorrections(v *view, in uint32, first, end int64, k *Backlogs) (
	found, ok bool,
) {
	if v.retracts && e.awaitsCorrections(v, in) {
		return true, false
	}
	return e.forget(v, changePrefix(keyInserted, in), k, func(group []byte) bool {
		return first <= correctedOffset(group) && correctedOffset(group) < end
	})
}

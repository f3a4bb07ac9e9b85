package replicated

import "weir/stream/state"

// ScanBackward is like Scan, in descending order. It does not use gaps, and instead charges for
// each deleted key that it passes.
func (o *Overlay) ScanBackward(lo, hi []byte, visit func(key, value []byte) bool) {
	o.charge(ScanWork, 0)
	o.pages.count(hi, nil)
	o.dequeue()
	o.indexKeys()
	emit := func(key, value []byte) bool {
		o.charge(0, int64(len(key)+len(value)+ScanEntryBytes))
		if value == nil {
			o.charge(1, 0)
			return true
		}
		return visit(key, value)
	}
	written, ok := o.keyBelow(hi, lo)
	stopped := false
	state.ScanBackward(o.base, lo, hi, func(key, value []byte) bool {
		for ok && written >= string(key) {
			k := written
			written, ok = o.keyBelow([]byte(k), lo)
			if stopped = !emit([]byte(k), o.cur[k]); stopped || k == string(key) {
				return !stopped
			}
		}
		stopped = !emit(key, value)
		return !stopped
	})
	for ok && !stopped {
		stopped = !emit([]byte(written), o.cur[written])
		written, ok = o.keyBelow([]byte(written), lo)
	}
}

// keyBelow returns the greatest written key with lo <= key < hi. A nil hi means no upper bound.
func (o *Overlay) keyBelow(hi, lo []byte) (key string, ok bool) {
	if hi == nil {
		key, ok = o.keys.Max()
	} else {
		o.keys.DescendLessOrEqual(string(hi), func(k string) bool {
			key, ok = k, k != string(hi)
			return !ok
		})
	}
	return key, ok && key >= string(lo)
}

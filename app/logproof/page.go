package logproof

// Upto returns the last offset up to which q can be answered with a proof of about limit bytes.
// That is q's own upper bound if everything fits. The range always includes at least one batch.
// Upto returns the errors of eventlog.Log.
func (l Log) Upto(q Question, limit int) (last int64, err error) {
	first, stop, err := l.find(&q)
	if err != nil {
		return 0, err
	}
	size, some := 0, false
	for at := first; at < stop; at++ {
		raw, err := l.Leaf(at)
		if err != nil {
			return 0, err
		}
		lf := decoded(at, raw)
		size += len(raw)
		if q.needs(lf) {
			payload, err := l.payload(at, lf)
			if err != nil {
				return 0, err
			}
			size += sizeOf(payload)
		}
		if size > limit && some && int64(lf.FirstOffset) > q.Span.Offset.From {
			return int64(lf.FirstOffset) - 1, nil
		}
		some = some || end(lf) > max(q.Span.Offset.From, 0)
	}
	return q.Span.Offset.To, nil
}

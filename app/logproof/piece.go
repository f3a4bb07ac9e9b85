package logproof

// Upto is the offset up to which a question can be answered at once, in a proof of about limit
// bytes: the question's own bound if that is all of it. It is at least that of one more batch.
//
// Errors: those of eventlog.Log.
func (l Log) Upto(q Question, limit int) (last int64, err error) {
	first, behind, err := l.find(&q)
	if err != nil {
		return 0, err
	}
	size, some := 0, false
	for at := first; at < behind; at++ {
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

package window

// TumbleStart returns the start of the tumbling window of the given size that holds ts: the
// greatest offset + k*size that is not above ts. Size must be positive.
func TumbleStart(ts, size, offset int64) int64 {
	d := satSub(ts, offset) % size
	if d < 0 {
		d += size
	}
	return satSub(ts, d)
}

// HopStarts appends the starts of the sliding windows that hold ts, in ascending order: every
// offset + k*slide in (ts - size, ts]. Size and slide must be positive.
func HopStarts(dst []int64, ts, size, slide, offset int64) []int64 {
	last, n := lastHop(ts, size, slide, offset)
	for k := n - 1; k >= 0; k-- {
		dst = append(dst, satSub(last, k*slide))
	}
	return dst
}

// lastHop returns the start of the last sliding window that holds ts, and their number.
func lastHop(ts, size, slide, offset int64) (start, n int64) {
	start = TumbleStart(ts, slide, offset)
	return start, max(0, (satSub(size, satSub(ts, start))+slide-1)/slide)
}

// FirstHop returns the first result of HopStarts and the number of its results, in constant time.
// If there are none, start is that of the next window.
func FirstHop(ts, size, slide, offset int64) (start, n int64) {
	last, n := lastHop(ts, size, slide, offset)
	if n == 0 {
		return last + slide, 0
	}
	return satSub(last, (n-1)*slide), n
}

// FirstCumulation returns the first window of CumulateEnds and the number of its windows, in
// constant time.
func FirstCumulation(ts, size, step, offset int64) (start, end, n int64) {
	start = TumbleStart(ts, size, offset)
	last := satAdd(start, size)
	end = min(last, satAdd(start, step*(satSub(ts, start)/step+1)))
	return start, end, 1 + (last-end)/step
}

// CumulateEnds appends the ends of the cumulating windows that hold ts, in ascending order.
// They all start at start, the tumbling start for size, and grow by step up to size.
func CumulateEnds(dst []int64, ts, size, step, offset int64) (start int64, ends []int64) {
	start, first, _ := FirstCumulation(ts, size, step, offset)
	end := satAdd(start, size)
	for e := first; e < end; e = satAdd(e, step) {
		dst = append(dst, e)
	}
	return start, append(dst, end)
}

// HopCount is the greatest number of sliding windows that hold one time.
func HopCount(size, slide int64) int64 { return (size + slide - 1) / slide }

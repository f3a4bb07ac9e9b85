package operator

import "math/bits"

// radixFrom is from how many items on they are sorted by radix.
const radixFrom = 40

// sortByHead sorts items by their heads, and keeps the order of equal ones. Heads that differ in
// few bytes are sorted from the lowest of these on. Others are split by their highest bits first:
// within a part most of the remaining bytes are equal, as when a window's end follows its start.
func sortByHead(items, tmp []item) {
	if len(items) < radixFrom {
		sortByInsertion(items)
		return
	}
	differs, falls := uint64(0), uint64(0)
	for i := 1; i < len(items); i++ {
		_, less := bits.Sub64(items[i].head, items[i-1].head, 0)
		differs, falls = differs|(items[i].head^items[i-1].head), falls|less
	}
	if falls == 0 {
		return
	}
	var room [8]uint
	shifts := room[:0]
	for rest := differs; rest != 0; {
		low := uint(bits.TrailingZeros64(rest))
		shifts, rest = append(shifts, low), rest&^(0xFF<<low)
	}
	if len(shifts) <= 2 || len(shifts) == 3 && len(items) > 256 {
		from, to := items, tmp
		for _, shift := range shifts {
			spread(from, to, shift, new([256]uint32))
			from, to = to, from
		}
		if len(shifts)&1 != 0 {
			copy(items, from)
		}
		return
	}
	var ends [256]uint32
	spread(items, tmp, uint(bits.Len64(differs)-8), &ends)
	copy(items, tmp)
	from := uint32(0)
	for _, to := range &ends {
		if to-from > 1 {
			sortByHead(items[from:to], tmp[from:to])
		}
		from = to
	}
}

// spread copies items in the order of eight bits of their heads. ends, zeros before, is where each
// value of these ends.
func spread(from, to []item, shift uint, ends *[256]uint32) {
	shift &= 63
	for i := range from {
		ends[byte(from[i].head>>shift)]++
	}
	sum := uint32(0)
	for v, n := range ends {
		ends[v], sum = sum, sum+n
	}
	for _, it := range from {
		at := &ends[byte(it.head>>shift)]
		to[*at] = it
		*at++
	}
}

func sortByInsertion(items []item) {
	for i := 1; i < len(items); i++ {
		it, j := items[i], i
		for ; j > 0 && items[j-1].head > it.head; j-- {
			items[j] = items[j-1]
		}
		items[j] = it
	}
}

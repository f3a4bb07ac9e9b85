package operator

import "math/bits"

// radixFrom is the minimum number of items for which radix sort is used instead of insertion sort.
const radixFrom = 40

// sortByHead is a stable radix sort of items by their 64-bit key prefixes. If the prefixes differ
// in only a few bytes, it uses LSD radix sort on those bytes. Otherwise it partitions by the most
// significant differing bits and recurses (MSD). Within a partition most of the remaining bytes
// tend to be equal, for example when a window's end follows its start in the key.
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
	var buf [8]uint
	shifts := buf[:0]
	for rest := differs; rest != 0; {
		low := uint(bits.TrailingZeros64(rest))
		shifts, rest = append(shifts, low), rest&^(0xFF<<low)
	}
	if len(shifts) <= 2 || len(shifts) == 3 && len(items) > 256 {
		from, to := items, tmp
		for _, shift := range shifts {
			countingSort(from, to, shift, new([256]uint32))
			from, to = to, from
		}
		if len(shifts)&1 != 0 {
			copy(items, from)
		}
		return
	}
	var ends [256]uint32
	countingSort(items, tmp, uint(bits.Len64(differs)-8), &ends)
	copy(items, tmp)
	from := uint32(0)
	for _, to := range &ends {
		if to-from > 1 {
			sortByHead(items[from:to], tmp[from:to])
		}
		from = to
	}
}

// countingSort copies items from from to to, ordered by the eight bits of their heads at shift.
// ends must be zero on entry, and receives the end offset of each bucket.
func countingSort(from, to []item, shift uint, ends *[256]uint32) {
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

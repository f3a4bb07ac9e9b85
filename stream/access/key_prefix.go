package access

import (
	"bytes"
	"slices"
)

// Keyed narrows the key ranges of scans that read only part of a relation's key, such
// as SELECT a FROM v WHERE k1 = 5 with the key (k1, k2). The leading key columns that the scan
// reads bound the range just as they would if it read the entire key. The function key returns the
// key columns of a relation. Keyed reports whether any range became narrower.
func Keyed(all []Access, key func(relation uint32) []int) (narrower bool) {
	for i := range all {
		a := &all[i]
		if len(a.Scan.Key) > 0 {
			continue
		}
		for _, k := range key(a.Scan.Relation) {
			at := slices.Index(a.Scan.Columns, k)
			if at < 0 {
				break
			}
			a.key = append(a.key, at)
		}
		lo, hi := a.keyRange()
		if !bytes.Equal(lo, a.Lo) || !bytes.Equal(hi, a.Hi) {
			a.Lo, a.Hi, narrower = lo, hi, true
		}
	}
	return narrower
}

package scan

import (
	"bytes"
	"context"

	"weir/app/sysunits"
	"weir/app/units"
	"weir/stream/catalog"
)

// LastErasure returns the height of the last ERASE from the relation or from one that it derives
// from, or 0. expired is that of the last one whose rows have all expired since, so that it is no
// longer known which they were. The relation must come from Open.
func (r *Relation) LastErasure(ctx context.Context) (height, expired int64, err error) {
	seen := map[uint32]bool{0: true}
	for queue := []uint32{r.Def.ID}; len(queue) > 0; queue = queue[1:] {
		id := queue[0]
		if seen[id] {
			continue
		}
		seen[id] = true
		def, _, err := r.definition(ctx, id)
		if err != nil {
			return 0, 0, err
		}
		height, queue = max(height, def.ErasedHeight()), append(append(queue, def.Of), def.Inputs...)
		if def.Kind != catalog.Stream {
			continue
		}
		last := units.ExpiredErasureKey(id)
		erasures, err := r.system(ctx, units.KindRetention, units.ErasureKey(id, 0), append(last, 0))
		if n := len(erasures); n > 0 && bytes.Equal(erasures[n-1].Key, last) {
			expired = max(expired, sysunits.ExpiredErasure(erasures[n-1].Value))
		}
		if err == nil {
			err = sysunits.ReadRetention(entryList(erasures),
				func(_ uint32, _ *sysunits.Segment, e *sysunits.Erased) error {
					height = max(height, e.Height)
					return nil
				})
		}
		if err != nil {
			return 0, 0, err
		}
	}
	return max(height, expired), expired, nil
}

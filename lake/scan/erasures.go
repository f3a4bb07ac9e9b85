package scan

import (
	"context"
	"math"

	"weir/app/sysunits"
	"weir/app/units"
	"weir/stream/catalog"
)

// LastErasure returns the height of the last ERASE from the relation or from one that it derives
// from, or 0. The relation must come from Open.
func (r *Relation) LastErasure(ctx context.Context) (height int64, err error) {
	seen := map[uint32]bool{0: true}
	for queue := []uint32{r.Def.ID}; len(queue) > 0; queue = queue[1:] {
		id := queue[0]
		if seen[id] {
			continue
		}
		seen[id] = true
		def, _, err := r.definition(ctx, id)
		if err != nil {
			return 0, err
		}
		height, queue = max(height, def.ErasedHeight()), append(append(queue, def.Of), def.Inputs...)
		if def.Kind != catalog.Stream {
			continue
		}
		erasures, err := r.system(ctx, units.KindRetention, units.ErasureKey(id, 0),
			units.ErasureKey(id, math.MaxUint64))
		if err == nil {
			err = sysunits.ReadRetention(entryList(erasures),
				func(_ uint32, _ *sysunits.Segment, e *sysunits.Erased) error {
					height = max(height, e.Height)
					return nil
				})
		}
		if err != nil {
			return 0, err
		}
	}
	return height, nil
}

package execute

import (
	"weir/app/entries"
	"weir/stream/catalog"
)

// AdvanceWatermark implements ddl.Block. Views see the new watermark in the next step.
func (b *Block) AdvanceWatermark(stream uint32, k int, to int64) {
	b.x.Relations[stream].Producers[k].Raise(to)
}

// configureWatermarks applies the delays and the idle timeout of a stream's new definition.
func (b *Block) configureWatermarks(def *catalog.Relation) {
	for k, p := range b.x.Relations[def.ID].Producers {
		p.Configure(entries.WatermarkConfig(def, k), b.now)
	}
}

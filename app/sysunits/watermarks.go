package sysunits

import (
	"fmt"

	"weir/app/units"
	"weir/stream/catalog"
	"weir/stream/window"
)

// Watermarks returns the initial watermarks of a stream, or nil for other relations.
func Watermarks(def *catalog.Relation) (out window.Watermarks) {
	for k := range def.Watermarks {
		out = append(out, window.New(WatermarkConfig(def, k)))
	}
	return out
}

// WatermarkConfig returns the configuration of watermark k of a stream.
func WatermarkConfig(def *catalog.Relation, k int) window.Config {
	wm := def.Watermarks[k]
	return window.Config{DelayMicros: wm.DelayMicros, Global: wm.Global, IdleMicros: def.IdleMicros()}
}

// ReadMarks restores the watermarks of a stream. For each watermark, the stream's entry has the
// smallest key, so it is loaded before those of the producers.
func ReadMarks(r Scanner, id uint32, marks window.Watermarks) (err error) {
	prefix := units.RelationPrefix(id)
	r.Scan(prefix, units.RelationPrefix(id+1), func(key, value []byte) bool {
		kind, name := int(key[len(prefix)]), key[len(prefix)+1:]
		switch k := kind / 2; {
		case k >= len(marks):
			err = window.ErrEntry
		case kind%2 == 0:
			err = marks[k].LoadStream(value)
		default:
			err = marks[k].LoadProducer(string(name), value)
		}
		return err == nil
	})
	if err != nil {
		return fmt.Errorf("watermarks of stream %d: %w", id, err)
	}
	return nil
}

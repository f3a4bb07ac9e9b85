package pgcatalog

import (
	"fmt"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/window"
)

// Watermarked is implemented by a State that knows the progress of the streams' watermarks. The
// state of a light node does not.
type Watermarked interface {
	// Progress returns an entry for each watermark of a stream.
	Progress(stream uint32) []window.Progress
}

// Waits determines what holds a view back from emitting more rows: the lowest watermark among the
// streams that close its windows, directly or through other views.
type Waits struct {
	Catalog *catalog.Catalog
	Streams Watermarked
	// ReadsAll is as in Source.
	ReadsAll func(relations []uint32) bool

	known map[uint32]*streamWatermark // memoised by view ID
}

// streamWatermark is one watermark of a stream.
type streamWatermark struct {
	window.Progress
	stream *catalog.Relation
	column int
}

// For describes what a view is waiting for, or returns "" if it closes no windows. The description
// contains no time, because every role may read it and a watermark reveals a value of a row.
func (w *Waits) For(view *catalog.Relation) string {
	low := w.lowest(view)
	if low == nil {
		return ""
	}
	of := low.stream.Name + "." + low.stream.Columns[low.column].Name
	switch {
	case !SeesRows(low.stream, w.ReadsAll): // nor its producers, nor whether it has rows
		return "a later " + of
	case low.Follows:
		return fmt.Sprintf("block time, which %s follows while the stream is idle", of)
	case low.Producer != "":
		return fmt.Sprintf("a later %s from producer %s", of, low.Producer)
	case low.Watermark == window.None:
		return fmt.Sprintf("a first %s: the stream has had no rows", of)
	case low.stream.Watermarks[0].Global:
		return "a later " + of
	}
	return fmt.Sprintf("a later %s: no producer is active", of)
}

func (w *Waits) lowest(view *catalog.Relation) (low *streamWatermark) {
	if low, ok := w.known[view.ID]; ok {
		return low
	}
	consider := func(x *streamWatermark) {
		if x != nil && (low == nil || x.Watermark < low.Watermark) {
			low = x
		}
	}
	for _, id := range view.Inputs {
		switch in := w.Catalog.ByID(id); {
		case in == nil:
		case in.Kind == catalog.View:
			consider(w.lowest(in))
		case view.EmitOnClose && len(in.Marks()) > 0:
			stream := in
			if in.Kind == catalog.OnTime {
				stream = w.Catalog.ByID(in.Of)
			}
			for k, p := range w.Streams.Progress(stream.ID) {
				if c := stream.Watermarks[k].Column; len(stream.Watermarks) == 1 || usesWatermark(view, id, c) {
					consider(&streamWatermark{p, stream, c})
				}
			}
		}
	}
	if w.known == nil {
		w.known = map[uint32]*streamWatermark{}
	}
	w.known[view.ID] = low
	return low
}

// usesWatermark reports whether a view depends on the watermark of a column of one of its inputs.
func usesWatermark(view *catalog.Relation, input uint32, column int) (found bool) {
	p, err := plan.Decode(view.Plan)
	if err != nil {
		return false
	}
	plan.Walk(p, func(n plan.Node) {
		if s, ok := n.(*plan.Scan); ok && s.Relation == input {
			for _, c := range s.Frozen {
				found = found || s.Columns[c] == column
			}
		}
	})
	return found
}

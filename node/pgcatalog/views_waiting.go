package pgcatalog

import (
	"fmt"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/window"
)

// Watermarked is a State that knows how far the streams have come. That of a light node does not.
type Watermarked interface {
	// Progress has an entry for each watermark of a stream.
	Progress(stream uint32) []window.Progress
}

// Waits finds out what views wait for before they emit more rows: the lowest watermark among the
// streams that they close windows by, directly or through other views.
type Waits struct {
	Catalog *catalog.Catalog
	Streams Watermarked

	known map[uint32]*wait // by view
}

// wait is one watermark of a stream.
type wait struct {
	window.Progress
	stream *catalog.Relation
	column int
}

// For says in words what a view waits for, "" if it closes no windows. It names no time, since
// everybody may read it and a watermark is the time of a row.
func (w *Waits) For(view *catalog.Relation) string {
	low := w.lowest(view)
	if low == nil {
		return ""
	}
	of := low.stream.Name + "." + low.stream.Columns[low.column].Name
	switch {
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

func (w *Waits) lowest(view *catalog.Relation) (low *wait) {
	if low, ok := w.known[view.ID]; ok {
		return low
	}
	consider := func(x *wait) {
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
				if c := stream.Watermarks[k].Column; len(stream.Watermarks) == 1 || reads(view, id, c) {
					consider(&wait{p, stream, c})
				}
			}
		}
	}
	if w.known == nil {
		w.known = map[uint32]*wait{}
	}
	w.known[view.ID] = low
	return low
}

// reads reports whether a view goes by the watermark on a column of one of its inputs.
func reads(view *catalog.Relation, input uint32, column int) (found bool) {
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

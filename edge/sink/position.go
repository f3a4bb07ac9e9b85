package sink

import (
	"fmt"
	"strconv"
	"strings"

	"weir/client/api"
	"weir/client/changes"
)

// String formats a position as ParsePosition expects it, such as 120 or 120,4.
func (p Position) String() string {
	if p.Index == 0 {
		return strconv.FormatInt(p.Height, 10)
	}
	return fmt.Sprintf("%d,%d", p.Height, p.Index)
}

// ParsePosition parses HEIGHT or HEIGHT,INDEX.
func ParsePosition(text string) (p Position, err error) {
	height, index, within := strings.Cut(text, ",")
	p.Height, err = strconv.ParseInt(height, 10, 64)
	if err == nil && within {
		p.Index, err = strconv.ParseInt(index, 10, 64)
	}
	if err != nil || p.Height < 1 {
		return Position{},
			fmt.Errorf("%q is not a position: write a height, or a height and an index such as 120,4", text)
	}
	return p, nil
}

// feedStart returns the changefeed position that resumes after p.
func (p Position) feedStart() changes.Position {
	switch {
	case p.Height == 0:
		return changes.Position{Snapshot: true}
	case p.Index == SnapshotStarted:
		return changes.Position{Height: p.Height, Snapshot: true}
	case p.Index < 0:
		return changes.Position{Height: p.Height, Snapshot: true, Rows: -p.Index}
	case p.Index > 0:
		return changes.Position{Height: p.Height - 1, Rows: p.Index}
	}
	return changes.Position{Height: p.Height}
}

// advance moves p past a changefeed event, and returns the event as a Chunk.
func (p *Position) advance(e *api.Changes) *Chunk {
	part := &Chunk{Changes: e, of: p.Of}
	if p.Height == e.Height && p.Index != SnapshotStarted {
		part.before = max(p.Index, -p.Index)
	}
	p.Height, p.Index = e.Height, part.before+int64(len(e.Changes))
	switch {
	case e.Whole:
		p.Index = 0
	case e.Snapshot:
		p.Index = -p.Index
	}
	return part
}

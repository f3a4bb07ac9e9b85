package sink

import (
	"encoding/json"
	"slices"
	"strings"

	"weir/client/api"
)

// layout describes the rows that a target has, so that a sink resumes with the same columns however
// the relation has changed since. It is stored in Position.Of, in lines of JSON after the origin.
// A rename only appends a line, so a target need not rewrite the text atomically with the position.
type layout struct {
	ID          uint32   `json:"id,omitempty"`
	Name        string   `json:"name,omitempty"`
	Kind        string   `json:"kind,omitempty"`
	Corrections bool     `json:"corrections,omitempty"`
	Columns     []string `json:"columns"`
	Key         []int    `json:"key,omitempty"`

	renames []rename
}

// rename has the names of the relation and of the target's columns from a height on.
type rename struct {
	Height int64 `json:"height"`
	api.Names
}

func layoutOf(rel *api.Relation) *layout {
	l := &layout{
		ID: rel.ID, Name: rel.Name, Kind: rel.Kind, Corrections: rel.Corrections, Key: rel.Key,
	}
	for _, c := range rel.Columns {
		l.Columns = append(l.Columns, c.Name)
	}
	return l
}

// layout returns the layout at a position, or nil if it has none.
func (p Position) layout() *layout {
	lines, l := strings.Split(p.Of, "\n"), new(layout)
	if p.Height == 0 || len(lines) < 2 || json.Unmarshal([]byte(lines[1]), l) != nil {
		return nil
	}
	for _, line := range lines[2:] {
		var r rename
		if json.Unmarshal([]byte(line), &r) == nil && r.Height <= p.feedStart().Height {
			l.renames = append(l.renames, r)
		}
	}
	return l
}

// encode returns Position.Of.
func (l *layout) encode(origin string) string {
	text, _ := json.Marshal(l) // encoding strings and numbers cannot fail
	lines := []string{origin, string(text)}
	for _, r := range l.renames {
		text, _ = json.Marshal(r)
		lines = append(lines, string(text))
	}
	return strings.Join(lines, "\n")
}

// renamed returns the newest names, or nil if there was no rename. l may be nil.
func (l *layout) renamed() *api.Names {
	if l == nil || len(l.renames) == 0 {
		return nil
	}
	return &l.renames[len(l.renames)-1].Names
}

// fits reports whether a changefeed has the columns of l, which may be nil.
func (l *layout) fits(feed []api.Column) bool {
	return l != nil &&
		slices.EqualFunc(l.Columns, feed, func(name string, c api.Column) bool { return name == c.Name })
}

// growsOnly reports whether the target of a layout may have rows that have expired in the relation.
func (l *layout) growsOnly() bool { return l != nil && l.Kind == "stream" }

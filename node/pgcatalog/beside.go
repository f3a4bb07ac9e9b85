package pgcatalog

import (
	"strings"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/value"
)

// View is a relation and its rows.
type View struct {
	Def  *catalog.Relation
	Rows func() [][]value.Datum
}

// Views are relations that stand beside those of a catalog, by id.
type Views map[uint32]View

// Asks reports whether Beside has anything for a text.
func Asks(text string) bool {
	text = strings.ToLower(text)
	return strings.Contains(text, viewsName) || strings.Contains(text, historiesName) ||
		Asked(text)
}

// Beside returns the catalog of a source with what a text may ask about the system, and the rows
// of that; none if the text asks nothing.
func Beside(text string, s Source) (*catalog.Catalog, Views) {
	text = strings.ToLower(text)
	s.Text = text
	cat, out := s.Catalog(), Views{}
	if strings.Contains(text, viewsName) {
		def := Relation()
		streams, _ := s.State.(Watermarked)
		rows := func() [][]value.Datum { return rows(s, streams) }
		cat, out[def.ID] = cat.With(def), View{def, rows}
	}
	if strings.Contains(text, historiesName) {
		def := histories()
		rows := func() [][]value.Datum { return historyRows(s.Catalog()) }
		cat, out[def.ID] = cat.With(def), View{def, rows}
	}
	if Asked(text) {
		with, all := Over(cat, s)
		cat = with
		for _, v := range all {
			out[v.Def.ID] = v
		}
	}
	return cat, out
}

// Fill puts the rows where a plan scans the relations.
func (v Views) Fill(n plan.Node) plan.Node {
	if s, ok := n.(*plan.Scan); ok && v[s.Relation].Def != nil {
		out := &plan.Values{Fields: s.Fields}
		for _, row := range v[s.Relation].Rows() {
			picked := make([]value.Datum, len(s.Columns))
			for i, c := range s.Columns {
				picked[i] = row[c]
			}
			out.Rows = append(out.Rows, picked)
		}
		return out
	}
	old := n.Children()
	if len(old) == 0 {
		return n
	}
	kids := make([]plan.Node, len(old))
	for i, c := range old {
		kids[i] = v.Fill(c)
	}
	return n.With(kids)
}

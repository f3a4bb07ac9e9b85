package pgcatalog

import (
	"slices"
	"strings"

	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/value"
)

// View is a virtual system relation: its definition and a function that computes its rows.
type View struct {
	Def  *catalog.Relation
	Rows func() [][]value.Datum
}

// Views maps relation IDs to the virtual relations that were added to a catalog.
type Views map[uint32]View

// listing is a virtual relation whose rows depend only on the catalog.
type listing struct {
	name   string
	define func() *catalog.Relation
	rows   func(*catalog.Catalog) [][]value.Datum
}

var listings = []listing{
	{historiesName, histories, historyRows},
	{streamsName, streamsRelation, streamRows},
	{watermarksName, watermarksRelation, watermarkRows},
}

// Needed reports whether Overlay would add anything for a query text.
func Needed(text string) bool {
	text = strings.ToLower(text)
	return strings.Contains(text, viewsName) || strings.Contains(text, modelsName) ||
		strings.Contains(text, serversName) || strings.Contains(text, linksName) ||
		strings.Contains(text, databasesName) || MayUseSystemCatalog(text) ||
		slices.ContainsFunc(listings, func(l listing) bool { return strings.Contains(text, l.name) })
}

// Overlay returns the source's catalog extended with the system relations and functions that text
// may refer to, together with those relations. It adds nothing if the text refers to none.
func Overlay(text string, s Source) (*catalog.Catalog, Views) {
	text = strings.ToLower(text)
	s.Text = text
	cat, out := s.Catalog(), Views{}
	add := func(name string, define func() *catalog.Relation, rows func() [][]value.Datum) {
		if strings.Contains(text, name) {
			def := define()
			cat, out[def.ID] = cat.With(def), View{def, rows}
		}
	}
	streams, _ := s.State.(Watermarked)
	add(viewsName, Relation, func() [][]value.Datum { return viewRows(s, streams) })
	add(modelsName, modelsRelation, func() [][]value.Datum { return modelRows(s) })
	if linked, ok := s.State.(Linked); ok {
		add(serversName, serversRelation, func() [][]value.Datum { return serverRows(linked) })
		add(linksName, linksRelation, func() [][]value.Datum { return linkRows(linked, s) })
	}
	if host, ok := s.State.(Hosting); ok {
		add(databasesName, databasesRelation, func() [][]value.Datum {
			return databaseRows(host.DatabaseMembers(s.Role))
		})
	}
	for _, l := range listings {
		add(l.name, l.define, func() [][]value.Datum { return l.rows(s.Catalog()) })
	}
	if MayUseSystemCatalog(text) {
		with, all := Over(cat, s)
		cat = with
		for _, v := range all {
			out[v.Def.ID] = v
		}
	}
	return cat, out
}

// Fill returns a plan in which each scan of a virtual relation is replaced by its rows.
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

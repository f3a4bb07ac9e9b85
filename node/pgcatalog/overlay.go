package pgcatalog

import (
	"slices"
	"strings"

	"weir/stream/catalog"
	"weir/stream/value"
)

// View is a virtual system relation: its definition and a function that computes its rows.
type View struct {
	Def  *catalog.Relation
	Rows func() [][]value.Datum

	tables *tables // set for the relations of PostgreSQL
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
			cat, out[def.ID] = cat.With(def), View{Def: def, Rows: rows}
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

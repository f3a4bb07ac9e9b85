package answers

import (
	"encoding/hex"

	"weir/client/api"
	"weir/stream/catalog"
)

// Relation is what a writer needs of a relation. The key has only columns that can be seen.
func Relation(def *catalog.Relation) api.Relation {
	out := api.Relation{
		ID: def.ID, Name: def.Name, Kind: Kind(def), Version: def.Version, Key: []int{},
		Storage: def.StorageID(), Corrections: def.Corrected(),
	}
	place := make([]int, len(def.Columns)) // among those that can be seen, or -1
	for i, c := range def.Columns {
		place[i] = -1
		if c.Hidden {
			continue
		}
		place[i] = len(out.Columns)
		out.Columns = append(out.Columns, api.RelationColumn{
			Name: c.Name, Type: c.Type.String(), NotNull: c.NotNull,
		})
		if last := &out.Columns[place[i]]; c.Computed && def.Kind == catalog.Stream {
			last.Generated, last.NotNull = hex.EncodeToString(c.Default), false // no file needs to have it
		}
	}
	for _, w := range def.Watermarks {
		if def.Kind == catalog.Stream {
			out.Columns[place[w.Column]].Watermark = true
		}
	}
	for _, k := range def.ShownKey() {
		if k >= len(place) || place[k] < 0 {
			out.Key = []int{} // a part of a key tells no rows apart
			return out
		}
		out.Key = append(out.Key, place[k])
	}
	return out
}

// Kind is the word for a relation's kind.
func Kind(def *catalog.Relation) string {
	switch def.Kind {
	case catalog.Stream:
		return "stream"
	case catalog.Table:
		return "table"
	default:
		return "view"
	}
}

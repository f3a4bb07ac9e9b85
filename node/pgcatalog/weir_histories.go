package pgcatalog

import (
	"cmp"

	"weir/stream/catalog"
	"weir/stream/value"
)

// historiesName is the name of a virtual relation, like weir_views, that lists the tables with a
// history.
const (
	historiesName = "weir_histories"
	historiesID   = 2
)

// histories returns the definition of weir_histories.
func histories() *catalog.Relation {
	text := value.Of(value.Text)
	return &catalog.Relation{
		ID: historiesID, Name: historiesName, Kind: catalog.Table, Version: 1, Key: []int{0, 1},
		Columns: []catalog.Column{
			{Name: "schema", Type: text, NotNull: true},
			{Name: "name", Type: text, NotNull: true},
			{Name: "versions", Type: text, NotNull: true},
			{Name: "since", Type: value.Of(value.TimestampTZ)},
			{Name: "retention", Type: value.Of(value.Interval)},
			{Name: "erased_height", Type: value.Of(value.Int8)},
		},
	}
}

// historyRows returns the rows of weir_histories, ordered by schema and name.
func historyRows(cat *catalog.Catalog) (out [][]value.Datum) {
	for _, def := range cat.All() {
		if !def.Versioned {
			continue
		}
		row := make([]value.Datum, 6)
		row[0], row[1] = value.NewText(cat.SchemaName(def.Schema)), value.NewText(def.Name)
		row[2] = value.NewText(cmp.Or(def.Options.Get(catalog.OptionVersions), "block"))
		if since, ok := def.HistorySince(); ok {
			row[3] = value.NewTimestampTZ(since)
		}
		if micros := def.Retention.Micros; micros > 0 {
			row[4] = duration(micros)
		}
		if height := def.ErasedHeight(); height > 0 {
			row[5] = value.NewInt8(height)
		}
		out = append(out, row)
	}
	return sortedByText(out, 2)
}

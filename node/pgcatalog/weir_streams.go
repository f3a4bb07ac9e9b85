package pgcatalog

import (
	"cmp"
	"slices"

	"weir/stream/catalog"
	"weir/stream/value"
)

// These virtual relations list the properties of streams for which pg_catalog has no place.
const (
	streamsName    = "weir_streams"
	streamsID      = 3
	watermarksName = "weir_watermarks"
	watermarksID   = 4
)

func streamsRelation() *catalog.Relation {
	text, interval := value.Of(value.Text), value.Of(value.Interval)
	return &catalog.Relation{
		ID: streamsID, Name: streamsName, Kind: catalog.Table, Version: 1, Key: []int{0, 1},
		Columns: []catalog.Column{
			{Name: "schema", Type: text, NotNull: true},
			{Name: "name", Type: text, NotNull: true},
			{Name: "retention", Type: interval},
			{Name: "retention_bytes", Type: value.Of(value.Int8)},
			{Name: "idle_timeout", Type: interval},
			{Name: "corrections", Type: value.Of(value.Bool), NotNull: true},
		},
	}
}

func streamRows(cat *catalog.Catalog) (out [][]value.Datum) {
	for _, def := range cat.All() {
		if def.Kind != catalog.Stream {
			continue
		}
		row := make([]value.Datum, 6)
		row[0], row[1] = value.NewText(cat.SchemaName(def.Schema)), value.NewText(def.Name)
		if micros := def.Retention.Micros; micros > 0 {
			row[2] = duration(micros)
		}
		if bytes := def.Retention.Bytes; bytes > 0 {
			row[3] = value.NewInt8(int64(bytes))
		}
		if micros := def.IdleMicros(); micros > 0 {
			row[4] = duration(micros)
		}
		row[5] = value.NewBool(def.Corrected())
		out = append(out, row)
	}
	return sortedByText(out, 2)
}

func watermarksRelation() *catalog.Relation {
	text := value.Of(value.Text)
	return &catalog.Relation{
		ID: watermarksID, Name: watermarksName, Kind: catalog.Table, Version: 1, Key: []int{0, 1, 2},
		Columns: []catalog.Column{
			{Name: "schema", Type: text, NotNull: true},
			{Name: "stream", Type: text, NotNull: true},
			{Name: "column_name", Type: text, NotNull: true},
			{Name: "delay", Type: value.Of(value.Interval), NotNull: true},
			{Name: "is_global", Type: value.Of(value.Bool), NotNull: true},
		},
	}
}

func watermarkRows(cat *catalog.Catalog) (out [][]value.Datum) {
	for _, def := range cat.All() {
		if def.Kind != catalog.Stream {
			continue
		}
		for _, w := range def.Watermarks {
			out = append(out, []value.Datum{
				value.NewText(cat.SchemaName(def.Schema)), value.NewText(def.Name),
				value.NewText(def.Columns[w.Column].Name), duration(w.DelayMicros),
				value.NewBool(w.Global),
			})
		}
	}
	return sortedByText(out, 3)
}

// duration returns an interval of days and time.
func duration(micros int64) value.Datum {
	return value.NewInterval(value.IntervalValue{
		Days: int32(micros / value.MicrosPerDay), Micros: micros % value.MicrosPerDay,
	})
}

// sortedByText sorts rows by their first n columns, which hold text.
func sortedByText(rows [][]value.Datum, n int) [][]value.Datum {
	slices.SortFunc(rows, func(a, b []value.Datum) int {
		return slices.CompareFunc(a[:n], b[:n], func(x, y value.Datum) int {
			return cmp.Compare(x.S, y.S)
		})
	})
	return rows
}

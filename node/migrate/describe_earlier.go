package migrate

import (
	"weir/app"
	"weir/app/members"
	"weir/app/rules"
	"weir/app/units"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// withEarlierQueries adds to the statement of each view the queries of its earlier periods, as a
// comment, so that the reviewer of a change sees every formula in effect.
func (m *model) withEarlierQueries(cat *catalog.Catalog, s *app.Snapshot) *model {
	for _, o := range m.objects {
		if r := o.relation; r != nil && r.Options.Get(catalog.OptionCutover) != "" {
			o.create = rules.EarlierQueries(cat.Upcoming(r.ID).Relation, changesOf(s, r.ID)) +
				o.create
		}
	}
	return m
}

// changesOf returns the rows of weir_definitions about an object.
func changesOf(s *app.Snapshot, id uint32) (changes [][]value.Datum) {
	table := s.Catalog.Named(catalog.Name{Name: members.Definitions.Name})
	if table == nil {
		return nil
	}
	key := func(id uint32) []byte {
		return row.AppendKeyDatums(nil, []value.Datum{value.NewInt8(int64(id))})
	}
	shape, err := row.NewShape(table.Growth())
	s.Version.Reader(units.RowsOf(table)).Scan(key(id), key(id+1), func(_, entry []byte) bool {
		var change []value.Datum
		if err == nil {
			_, change, err = shape.DecodeEntry(entry)
		}
		if err == nil {
			changes = append(changes, change)
		}
		return err == nil
	})
	return changes
}

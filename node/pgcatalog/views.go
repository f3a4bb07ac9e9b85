package pgcatalog

import (
	"slices"
	"strings"

	"weir/stream/catalog"
	"weir/stream/value"
)

// FORMER PACKAGE views has the relation weir_views: every materialized view with its state.

// viewsName is that of a relation that a node answers queries over from its committed state: every
// materialized view with its state, why it is suspended, and where it stands with its budget, its
// state and late rows. It cannot be read by views or statements that change something, nor with
// proof.
const (
	viewsName = "weir_views"
	id        = 1
)

// viewsState is what the rows are made of: the catalog of a height, and how its views stand.
type viewsState interface {
	Catalog() *catalog.Catalog
	Status(relation uint32) (catalog.Status, bool)
	// StepLimits are the metered rows that a view has in each block, and the debt that suspends it.
	StepLimits() (rows, debt uint64)
	// Keeps is how many entries of state a view keeps, how many any may keep, and how many late rows
	// it has left out.
	Keeps(view uint32) (entries, limit, late uint64)
}

// Relation is its definition.
func Relation() *catalog.Relation {
	text, number := value.Of(value.Text), value.Of(value.Int8)
	return &catalog.Relation{
		ID: id, Name: viewsName, Kind: catalog.Table, Version: 1, Key: []int{0},
		Columns: []catalog.Column{
			{Name: "name", Type: text, NotNull: true},
			{Name: "owner", Type: text, NotNull: true},
			{Name: "state", Type: text, NotNull: true},
			{Name: "reason", Type: text},
			{Name: "errors", Type: number, NotNull: true},
			{Name: "debt", Type: number, NotNull: true},
			{Name: "step_rows", Type: number, NotNull: true},
			{Name: "step_debt", Type: number, NotNull: true},
			{Name: "state_entries", Type: number, NotNull: true},
			{Name: "state_limit", Type: number, NotNull: true},
			{Name: "late", Type: number, NotNull: true},
			{Name: "next", Type: text},
			{Name: "waiting_for", Type: text},
		},
	}
}

// rows are the rows of weir_views, by name.
// streams is nil if their watermarks are not known.
func rows(s viewsState, streams Watermarked) (out [][]value.Datum) {
	waits := Waits{Catalog: s.Catalog(), Streams: streams}
	all := slices.Clone(s.Catalog().All())
	slices.SortFunc(all, func(a, b *catalog.Relation) int { return strings.Compare(a.Name, b.Name) })
	stepRows, stepDebt := s.StepLimits()
	for _, def := range all {
		st, ok := s.Status(def.ID)
		if def.Kind != catalog.View || !ok {
			continue
		}
		reason := value.NullDatum
		if st.Reason != "" {
			reason = value.NewText(st.Reason)
		}
		waiting := value.NullDatum
		if streams != nil && st.State == catalog.Live {
			if text := waits.For(def); text != "" {
				waiting = value.NewText(text)
			}
		}
		entries, limit, late := s.Keeps(def.ID)
		if def.StateEntries > 0 {
			limit = min(limit, def.StateEntries)
		}
		out = append(out, []value.Datum{
			value.NewText(def.Name), value.NewText(def.Owner), value.NewText(StateName(st.State)),
			reason, value.NewInt8(int64(st.ErrorCount)), value.NewInt8(int64(st.Debt)),
			value.NewInt8(int64(stepRows)), value.NewInt8(int64(stepDebt)),
			value.NewInt8(int64(entries)), value.NewInt8(int64(limit)), value.NewInt8(int64(late)),
			nextState(s, def.ID), waiting,
		})
	}
	return out
}

// nextState is the state of what is to succeed a view, NULL if nothing is.
func nextState(s viewsState, view uint32) value.Datum {
	st, ok := s.Status(catalog.SuccessorOf(view))
	if !ok {
		return value.NullDatum
	}
	return value.NewText(strings.TrimSpace(StateName(st.State) + " " + st.Reason))
}

// StateName is the word for a state.
func StateName(s catalog.State) string {
	switch s {
	case catalog.Live:
		return "live"
	case catalog.Backfilling:
		return "backfilling"
	}
	return "suspended"
}

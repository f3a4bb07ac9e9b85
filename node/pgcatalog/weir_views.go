package pgcatalog

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"weir/app/sysunits"
	"weir/stream/catalog"
	"weir/stream/value"
)

// viewsName is the name of a virtual relation that a node computes from its committed state. It
// lists each materialized view with its status, the reason if it is suspended, its budget, the size
// of its operator state and its late rows. It cannot be read by views, by writes or with a proof.
const (
	viewsName = "weir_views"
	viewsID   = 1
)

// viewsState is the source of the rows of weir_views: the catalog at some height and the status of
// its views.
type viewsState interface {
	Catalog() *catalog.Catalog
	Status(relation uint32) (catalog.Status, bool)
	// StepLimits returns a view's work allowance in each block, and the debt at which it is suspended.
	StepLimits() (rows, debt uint64)
	// Keeps returns the number of operator state entries of a view, the limit on that number, and the
	// number of late rows that the view has excluded.
	Keeps(view uint32) (entries, limit, late uint64)
}

// Relation returns the definition of weir_views.
func Relation() *catalog.Relation {
	text, number := value.Of(value.Text), value.Of(value.Int8)
	return &catalog.Relation{
		ID: viewsID, Name: viewsName, Kind: catalog.Table, Version: 1, Key: []int{0, 13},
		Columns: []catalog.Column{
			{Name: "name", Type: text, NotNull: true},
			{Name: "owner", Type: text, NotNull: true},
			{Name: "state", Type: text, NotNull: true},
			{Name: "reason", Type: text},
			{Name: "errors", Type: number},
			{Name: "debt", Type: number},
			{Name: "step_rows", Type: number, NotNull: true},
			{Name: "step_debt", Type: number, NotNull: true},
			{Name: "state_entries", Type: number},
			{Name: "state_limit", Type: number, NotNull: true},
			{Name: "late", Type: number},
			{Name: "next", Type: text},
			{Name: "waiting_for", Type: text},
			{Name: "schema", Type: text, NotNull: true},
			{Name: "protocol_version", Type: number, NotNull: true},
			{Name: "catch_up_until", Type: value.Of(value.TimestampTZ)},
			{Name: "backlog", Type: number},
			{Name: "warning", Type: text},
			{Name: "link_problems", Type: text},
		},
	}
}

// viewRows returns the rows of weir_views, ordered by name and schema. streams is nil if the
// watermarks are not known.
func viewRows(s Source, streams Watermarked) (out [][]value.Datum) {
	waits := Waits{Catalog: s.Catalog(), Streams: streams, ReadsAll: s.ReadsAll}
	all := slices.Clone(s.Catalog().All())
	slices.SortFunc(all, func(a, b *catalog.Relation) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name),
			cmp.Compare(s.Catalog().SchemaName(a.Schema), s.Catalog().SchemaName(b.Schema)))
	})
	stepRows, stepDebt := s.StepLimits()
	var backlogs map[uint32]sysunits.BacklogStatus
	behind, _ := s.State.(backlogged)
	if behind != nil {
		backlogs = behind.Backlogs()
	}
	for _, def := range all {
		st, ok := s.Status(def.ID)
		if def.Kind != catalog.View || !ok {
			continue
		}
		waiting := value.NullDatum
		if streams != nil && st.State == catalog.Live {
			if text := waits.For(def); text != "" {
				waiting = value.NewText(text)
			}
		}
		count, limit, late := s.Keeps(def.ID)
		if def.StateEntries > 0 {
			limit = min(limit, def.StateEntries)
		}
		kept, excluded := value.NewInt8(int64(count)), value.NewInt8(int64(late))
		until, backlog, warning := backlogColumns(backlogs, def.ID)
		if behind != nil && warning.IsNull() {
			warning = nullIfEmpty(cmp.Or(behind.MissingPrivilege(def), stalledReplacement(s, def.ID),
				behind.RetentionWarning(def)))
		}
		if s.ReadsAll != nil && !s.ReadsAll(def.Inputs) { // they count rows that the view may hide
			kept, excluded, backlog = value.NullDatum, value.NullDatum, value.NullDatum
		}
		failed, debt := value.NewInt8(int64(st.ErrorCount)), value.NewInt8(int64(st.Debt))
		if !SeesRows(def, s.ReadsAll) {
			failed, debt = value.NullDatum, value.NullDatum
		}
		out = append(out, []value.Datum{
			value.NewText(def.Name), value.NewText(def.Owner), value.NewText(StateName(st.State)),
			nullIfEmpty(st.Reason), failed, debt,
			value.NewInt8(int64(stepRows)), value.NewInt8(int64(stepDebt)),
			kept, value.NewInt8(int64(limit)), excluded,
			nextState(s, def.ID), waiting, value.NewText(s.Catalog().SchemaName(def.Schema)),
			value.NewInt8(int64(def.DefinedUnder())), until, backlog, warning,
			nullIfEmpty(strings.Join(st.Imports().Problems, "; ")),
		})
	}
	return out
}

// backlogged is implemented by a State that knows the backlogs of views.
type backlogged interface {
	Backlogs() map[uint32]sysunits.BacklogStatus
	RetentionWarning(view *catalog.Relation) string
	MissingPrivilege(view *catalog.Relation) string
}

// backlogColumns returns catch_up_until, backlog and warning.
func backlogColumns(all map[uint32]sysunits.BacklogStatus, view uint32) (
	until, size, warning value.Datum,
) {
	until, size, warning = value.NullDatum, value.NullDatum, value.NullDatum
	b, ok := all[view]
	if ok && b.Deadline != math.MaxInt64 {
		until = value.NewTimestampTZ(b.Deadline)
	}
	if b.Limit > 0 {
		size = value.NewInt8(int64(b.Entries))
	}
	if b.Warning != "" {
		warning = value.NewText(b.Warning)
	}
	return until, size, warning
}

// stalledReplacement warns of a new query that has stopped, and may not continue by itself. The
// view may look healthy meanwhile, although it still has the former rules.
func stalledReplacement(s viewsState, view uint32) string {
	st, _ := s.Status(catalog.SuccessorOf(view))
	if st.State != catalog.Suspended || st.CanCatchUp() {
		return ""
	}
	return "its new query is suspended: RESUME the view, or repeat or cancel the replacement"
}

// nextState returns the state of the view's pending replacement, or NULL if there is none.
func nextState(s viewsState, view uint32) value.Datum {
	st, ok := s.Status(catalog.SuccessorOf(view))
	if !ok {
		return value.NullDatum
	}
	return value.NewText(strings.TrimSpace(StateName(st.State) + " " + st.Reason))
}

// StateName returns the name of a view state.
func StateName(s catalog.State) string {
	switch s {
	case catalog.Live:
		return "live"
	case catalog.Backfilling:
		return "backfilling"
	}
	return "suspended"
}

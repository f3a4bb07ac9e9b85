package sql

import (
	"slices"

	"weir/internal/txt"
	"weir/stream/catalog"
	"weir/stream/plan"
	"weir/stream/value"
)

// Retractions returns the parts of a statement, or the statement itself, that delete from streams.
func Retractions(cat *catalog.Catalog, stmt Statement) (out []*Delete) {
	for _, p := range stmt.Common().Parts {
		out = append(out, Retractions(cat, p.Statement)...)
	}
	if d, ok := stmt.(*Delete); ok && cat.ByID(d.Target) != nil && cat.ByID(d.Target).Corrected() {
		out = append(out, d)
	}
	return out
}

// OwnRows are rows that a transaction has appended to a stream. No statement of it can read them.
type OwnRows struct {
	Stream uint32
	Cols   []*value.Vec
	N      int
	// The values of the hidden columns, as far as they are known. Offset is that of the first row.
	Offset, Height, Time int64
	Producer             string
}

// OwnRowsHint is the hint for OwnRows.Message.
const OwnRowsHint = "Run the DELETE before the INSERT, or commit the rows first."

// Message describes the refusal of a DELETE that would miss the rows. Its SQLSTATE is 0A000.
func (o OwnRows) Message(cat *catalog.Catalog) string {
	return txt.Sprintf("DELETE cannot see the rows that this transaction has added to stream %q",
		cat.ByID(o.Stream).Name)
}

// MissedBy reports whether a DELETE on a stream could miss the rows. If it also returns a query,
// the DELETE does so only if that has a result.
func (o OwnRows) MissedBy(cat *catalog.Catalog, d *Delete) (query plan.Node, possible bool) {
	def, scans := cat.ByID(o.Stream), 0
	if def == nil || o.N == 0 {
		return nil, false
	}
	exact := d.Target == o.Stream && len(o.Cols) == len(def.Columns)
	query = plan.Transform(d.Source, func(n plan.Node) plan.Node {
		s, ok := n.(*plan.Scan)
		if !ok || s.Stored || s.Relation != def.ID && cat.ByID(s.Relation).Of != def.ID {
			return n
		}
		if scans++; !exact || scans > 1 || s.Relation != def.ID {
			exact = false
			return n
		}
		return o.values(s)
	})
	if !exact || d.Rescans {
		query = nil
	}
	return query, scans > 0
}

// values returns the rows with the columns of a scan of their stream.
func (o OwnRows) values(s *plan.Scan) plan.Node {
	out := &plan.Values{Fields: s.Fields, Rows: make([][]value.Datum, o.N)}
	for i := range out.Rows {
		hidden := [...]value.Datum{
			value.NewInt8(o.Offset + int64(i)), value.NewInt8(o.Height), value.NewTimestampTZ(o.Time),
			value.NewText(o.Producer), value.NewText(""), // the last is the signing key
		}
		for k, c := range s.Columns {
			switch {
			case c < len(o.Cols):
				out.Rows[i] = append(out.Rows[i], o.Cols[c].Datum(i))
			case s.Fields[k].Name == catalog.PositionColumn:
				out.Rows[i] = append(out.Rows[i], value.NewInt8(catalog.Position(o.Height, 0, 0)))
			default:
				out.Rows[i] = append(out.Rows[i], hidden[c-len(o.Cols)])
			}
		}
	}
	return out
}

// OwnWritesHint is the hint for OwnWritesMessage.
const OwnWritesHint = "Streams and materialized views change at COMMIT. Read them before the " +
	"write or after COMMIT, or read the tables instead."

// OwnWritesMessage describes the refusal to read a result of Outdated. Its SQLSTATE is 0A000.
func OwnWritesMessage(r *catalog.Relation) string {
	return txt.Sprintf("cannot read %q, because it does not show the changes of this transaction yet",
		r.Name)
}

// Outdated returns the first of some relations that lacks changes of the transaction, or nil.
// Tables show them at once, whereas streams and everything that is derived do so at commit. changed
// is called at most once for each relation.
func Outdated(
	cat *catalog.Catalog, read []uint32, changed func(*catalog.Relation) bool,
) *catalog.Relation {
	visited := map[uint32]bool{}
	var affected func(id uint32) bool
	affected = func(id uint32) bool {
		def := cat.ByID(id)
		if def == nil || visited[id] {
			return false
		}
		visited[id] = true
		return changed(def) ||
			!def.Grows() && (affected(def.Of) || slices.ContainsFunc(def.Inputs, affected))
	}
	for _, id := range read {
		if def := cat.ByID(id); def != nil && !def.Grows() && affected(id) {
			return def
		}
	}
	return nil
}

package pgcatalog

import (
	"fmt"
	"strings"

	"weir/app/link"
	"weir/stream/catalog"
	"weir/stream/value"
	"weir/stream/window"
)

// These virtual relations list the other networks, and what is imported from them.
const (
	serversName = "weir_servers"
	serversID   = 6
	linksName   = "weir_links"
	linksID     = 7
)

// Linked is a state that has servers and links.
type Linked interface {
	Links() link.Reader
	// RelayProblem returns the reason why this node cannot relay a link, or "".
	RelayProblem(relation uint32, server string) string
}

func serversRelation() *catalog.Relation {
	text := value.Of(value.Text)
	return &catalog.Relation{
		ID: serversID, Name: serversName, Kind: catalog.Table, Version: 1, Key: []int{0},
		Columns: []catalog.Column{
			{Name: "name", Type: text, NotNull: true},
			{Name: "owner", Type: text, NotNull: true},
			{Name: "trust", Type: text},
			{Name: "chain", Type: text},
			{Name: "frozen", Type: text},
			{Name: "database", Type: text},
		},
	}
}

func serverRows(s Linked) (out [][]value.Datum) {
	for _, server := range link.Servers(s.Links()) {
		chain, trust := "", ""
		if server.Height > 0 {
			trust = fmt.Sprintf("%d:%s", server.Height, server.Hash)
		}
		if server.Anchor != nil {
			chain = server.Anchor.Header.ChainID
		}
		out = append(out, []value.Datum{
			value.NewText(server.Name), value.NewText(server.Owner), nullIfEmpty(trust),
			nullIfEmpty(chain), nullIfEmpty(server.Frozen), nullIfEmpty(server.Database),
		})
	}
	return out
}

func linksRelation() *catalog.Relation {
	text, number, time := value.Of(value.Text), value.Of(value.Int8), value.Of(value.TimestampTZ)
	return &catalog.Relation{
		ID: linksID, Name: linksName, Kind: catalog.Table, Version: 1, Key: []int{0, 1, 2},
		Columns: []catalog.Column{
			{Name: "schema", Type: text, NotNull: true},
			{Name: "name", Type: text, NotNull: true},
			{Name: "server", Type: text, NotNull: true},
			{Name: "state", Type: text, NotNull: true},
			{Name: "detail", Type: text},
			{Name: "rows", Type: number},
			{Name: "source_height", Type: number},
			{Name: "source_time", Type: time},
			{Name: "watermark", Type: time},
			{Name: "relay_error", Type: text},
			{Name: "source_schema", Type: text, NotNull: true},
			{Name: "source_name", Type: text, NotNull: true},
		},
	}
}

func linkRows(s Linked, from Source) (out [][]value.Datum) {
	cat := from.Catalog()
	for _, l := range link.All(s.Links()) {
		def := cat.ByID(l.Relation)
		if def == nil {
			continue // dropped by the session's transaction
		}
		state, detail := l.State.String(), l.Detail
		reason := link.LoadServer(s.Links(), l.Server).Frozen
		if reason != "" && l.State != link.Dropped {
			state, detail = "frozen", reason
		}
		var height, time, watermark value.Datum
		if l.Height > 0 {
			height, time = value.NewInt8(l.Height-1), value.NewTimestampTZ(l.Time)
		}
		if l.Watermark != window.None {
			watermark = value.NewTimestampTZ(max(l.Watermark, value.MinTimestamp))
		}
		rows := value.NewInt8(int64(l.Rows))
		if !SeesRows(def, from.ReadsAll) {
			rows, watermark = value.NullDatum, value.NullDatum
		}
		schema, name := def.LinkSource()
		out = append(out, []value.Datum{
			value.NewText(cat.SchemaName(def.Schema)), value.NewText(def.Name), value.NewText(l.Server),
			value.NewText(state), nullIfEmpty(detail), rows, height, time,
			watermark, nullIfEmpty(s.RelayProblem(l.Relation, l.Server)),
			value.NewText(schema), value.NewText(name),
		})
	}
	return sortedByText(out, 3)
}

func nullIfEmpty(text string) value.Datum {
	if text == "" {
		return value.NullDatum
	}
	return value.NewText(strings.ToValidUTF8(strings.ReplaceAll(text, "\x00", ""), "?"))
}

package abcisim

import (
	"fmt"
	"slices"
	"strings"

	"github.com/cockroachdb/datadriven"

	"weir/app/dml"
	"weir/app/tx"
	"weir/app/units"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/sql"
	"weir/stream/value"
)

// stage sends parts of a staged load. The input is a query that produces the rows. It is preceded
// by a CREATE TABLE, unless of=table names an existing table.
func (x *Script) stage(d *datadriven.TestData) string {
	if d.Cmd == "loads" {
		return x.loads()
	}
	x.options(d)
	p := tx.Part{}
	d.ScanArgs(x.t, "load", &p.Load)
	if d.HasArg("drop") {
		return x.Send([]*weirv1.Operation{tx.StageOp(&p)}, nil)
	}
	d.MaybeScanArgs(x.t, "first", &p.First)
	p.First = max(p.First, 1)
	snap, text := x.nodes[0].app.Snapshot(), d.Input
	var def *catalog.Relation
	if d.HasArg("of") {
		var name string
		d.ScanArgs(x.t, "of", &name)
		if def = snap.Catalog.Find(name); def == nil {
			return fmt.Sprintf("no %q\n", name)
		}
		p.Relation, p.SchemaVersion = def.ID, def.Version
		d.MaybeScanArgs(x.t, "version", &p.SchemaVersion)
	} else {
		p.Table, text, _ = strings.Cut(d.Input, ";")
		def = x.bound(p.Table, snap.Catalog, x.reading()).(*sql.CreateTable).Relation
	}
	o := x.binding()
	o.Unordered = true // so that the rows have no hidden sort keys
	rows, err := snap.Query(x.bound(text, snap.Catalog, o).(*sql.Select).Plan)
	if err != nil {
		return describe(err)
	}
	given := def.ShownColumns()
	if n := len(rows.Types); n < len(given) {
		given, p.Columns = given[:n], make([]byte, (n+7)/8)
		for _, c := range given {
			p.Columns[c/8] |= 1 << (c % 8)
		}
	}
	types := make([]value.Type, len(given))
	for i, c := range given {
		types[i] = def.Columns[c].Type
	}
	for list := range slices.Chunk(rows.Rows, int(tx.DefaultLimits().BatchRows)) {
		b := batch.FromRows(types, list, nil)
		p.Rows, p.Payload, p.Raw = uint32(b.Len), row.EncodePayload(b.Cols, b.Len), 0
		p.Pack()
		done := x.Send([]*weirv1.Operation{tx.StageOp(&p)}, p.Payload)
		if p.First += uint64(b.Len); p.First >= uint64(len(rows.Rows)) || !strings.HasPrefix(done, "ok") {
			return done
		}
	}
	return ""
}

func (x *Script) bound(text string, cat *catalog.Catalog, o sql.Options) sql.Statement {
	raws, err := sql.Parse(text)
	if err != nil || len(raws) != 1 {
		x.t.Fatal(text, ": ", err)
	}
	stmt, err := sql.Bind(raws[0], cat, o)
	if err != nil {
		x.t.Fatal(text, ": ", err)
	}
	return stmt
}

// loads lists the staged loads.
func (x *Script) loads() string {
	var out strings.Builder
	for _, l := range dml.Loads(x.nodes[0].app.Snapshot().Reader(units.KindMeta)) {
		fmt.Fprintf(&out, "%d: %d rows, %d bytes, last at %d\n", l.ID, l.Rows, l.Bytes, l.Seen)
	}
	return out.String()
}

package deep

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"weir/app/link"
	"weir/app/units"
	"weir/client/verify"
	"weir/client/verify/comet"
	"weir/internal/sqlquote"
	"weir/ledger/proof"
	"weir/stream/catalog"
	"weir/stream/lineage"
	"weir/stream/row"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// imported holds the rows of a lineage that came through one link.
type imported struct {
	def    *catalog.Relation
	server string
	rows   [][]value.Datum  // distinct, without the server's name
	counts map[string]int64 // by their encoding
}

// importsOf returns the imported rows of a lineage, in the order in which their links first occur.
func importsOf(l *verify.Lineage) (out []*imported) {
	if l == nil {
		return nil
	}
	linked, seen := map[uint32]*catalog.Relation{}, map[string]bool{}
	for _, in := range l.Inputs {
		if in.Def.Linked() {
			linked[in.Def.ID] = in.Def
		}
	}
	var visit func(rows []*lineage.Row)
	visit = func(rows []*lineage.Row) {
		for _, r := range rows {
			def, id := linked[r.Relation.ID], fmt.Sprint(r.Relation.ID, " ")
			if r.Relation.Log() && def == nil {
				def = linked[r.Relation.Of]
			}
			if def != nil && def.Log() { // a row of a stream is also in its late or on-time rows
				id = fmt.Sprint(def.ID, " ", r.Vals[lineage.OffsetColumn(r.Relation)].I)
			} else {
				id = string(row.AppendRowDatums([]byte(id), r.Vals))
			}
			if !seen[id] {
				seen[id] = true
				if visit(r.Inputs); def != nil {
					out = add(out, def, r)
				}
			}
		}
	}
	visit(l.Rows)
	return out
}

func add(all []*imported, def *catalog.Relation, r *lineage.Row) []*imported {
	server := r.Vals[0].S
	at := slices.IndexFunc(all, func(m *imported) bool { return m.def == def && m.server == server })
	if at < 0 {
		at, all = len(all), append(all, &imported{def: def, server: server, counts: map[string]int64{}})
	}
	m, vals := all[at], r.Vals[1:len(def.ShownColumns())]
	key := string(row.AppendRowDatums(nil, vals))
	if m.counts[key] == 0 {
		m.rows = append(m.rows, vals)
	}
	m.counts[key] += r.Weight
	return all
}

// query returns the query that selects the imported rows at their source.
func (m *imported) query() string {
	columns := m.def.Columns[1:len(m.def.ShownColumns())]
	var names, alternatives []string
	for _, c := range columns {
		names = append(names, parse.QuoteIdent(c.Name))
	}
	for _, vals := range m.rows {
		conditions := []string{}
		for i, v := range vals {
			if t := columns[i].Type; v.IsNull() {
				conditions = append(conditions, names[i]+" IS NULL")
			} else if !t.IsJSON() && !t.ElemType().IsJSON() { // json has no equality
				text := sqlquote.Literal(value.Settings{}.Format(v))
				conditions = append(conditions, names[i]+" = "+text)
			}
		}
		alternatives = append(alternatives, cmp.Or(strings.Join(conditions, " AND "), "true"))
	}
	schema, name := m.def.LinkSource()
	return fmt.Sprintf("SELECT %s FROM %s.%s WHERE %s", strings.Join(names, ", "),
		parse.QuoteIdent(schema), parse.QuoteIdent(name), strings.Join(alternatives, " OR "))
}

// check returns an error unless a source's proof shows all the imported rows in the linked view.
func (m *imported) check(rep *verify.Report, l *link.Link) error {
	query := m.query()
	if rep.SQL != query && rep.SQL != asOf(query, l) || len(rep.Relations) != 1 ||
		rep.Relations[0].ID != l.Source {
		return fmt.Errorf("the proof is not about the rows that %q has imported", m.def.Name)
	}
	found := map[string]int64{}
	for _, vals := range rep.Answer.Rows {
		found[string(row.AppendRowDatums(nil, vals))]++
	}
	for key, n := range m.counts {
		if found[key] < n {
			return fmt.Errorf("at height %d, the source lacks a row that %q has imported", rep.Height,
				m.def.Name)
		}
	}
	return nil
}

func asOf(query string, l *link.Link) string {
	return fmt.Sprintf("%s AS OF HEIGHT %d", query, l.Height-1)
}

// provenLinks holds the proven entries of the unit of links.
type provenLinks []proof.Entry

// provenLinks verifies the unit of links under the app hash of the file's proof.
func (f *file) provenLinks() (provenLinks, error) {
	e, err := verify.Decode(f.proof)
	if err != nil {
		return nil, err
	}
	all, err := proof.DecodeUnits(f.units)
	if err != nil {
		return nil, err
	}
	root, err := all.TreeRoot(proof.Hash(e.StateHeader().AppHash), units.System(units.KindLinks))
	if err != nil {
		return nil, err
	}
	entries, err := proof.DecodeRange(f.links)
	if err != nil {
		return nil, err
	}
	return entries.Verify(root, nil, nil)
}

// Get implements link.Getter.
func (p provenLinks) Get(key []byte) []byte {
	at, found := slices.BinarySearchFunc(p, key, func(e proof.Entry, key []byte) int {
		return bytes.Compare(e.Key, key)
	})
	if !found {
		return nil
	}
	return p[at].Value
}

// rootFor returns the header by which a source's proof is trusted: that of the last import, or for
// a newer state the server's.
func (p provenLinks) rootFor(l *link.Link, height int64) comet.Root {
	if s := link.LoadServer(p, l.Server); height != l.Height-1 {
		return comet.Root{Height: s.Height, Hash: s.Hash}
	}
	return comet.Root{Height: l.Height, Hash: l.Header}
}

package link

import (
	"bytes"
	"cmp"
	"slices"

	"weir/app/leaf"
	"weir/app/units"
	"weir/app/zstd"
	"weir/ledger"
	"weir/ledger/proof"
	"weir/stream/catalog"
)

// Request asks a node of the source for the next message of a link. Heights are those of headers.
type Request struct {
	// Trust and Hash identify the server's header. With Anchor, the message must contain it.
	Trust  int64  `json:"trust"`
	Hash   []byte `json:"hash,omitempty"`
	Anchor bool   `json:"anchor,omitempty"`
	// After makes the node wait for a newer header.
	After int64 `json:"after,omitempty"`
	// Source is the pinned relation. If it is 0, Schema and Name are looked up.
	Source uint32 `json:"source,omitempty"`
	Schema string `json:"schema,omitempty"`
	Name   string `json:"name"`
	// Table is set for a linked table. Pass is then the header of an unfinished pass, if any.
	Table bool  `json:"table,omitempty"`
	Pass  int64 `json:"pass,omitempty"`
	// Columns names the columns that the link imports, so that the source can refuse to send others.
	Columns []string `json:"columns,omitempty"`
	// Time is the column with the watermark of a linked stream.
	Time string `json:"time,omitempty"`
	// Key, Base and Root are those of the Position.
	Key  []byte `json:"key,omitempty"`
	Base int64  `json:"base,omitempty"`
	Root []byte `json:"root,omitempty"`
	// Rows and Bytes bound the piece, which has at least one entry or batch.
	Rows  int `json:"rows"`
	Bytes int `json:"bytes"`
}

// Request returns the request for the link's next message. It must be called before Verify.
func (i *Import) Request(rows, size int) *Request {
	o, p := i.Target.Options, &i.Position
	q := &Request{
		Trust: i.Server.Height, Hash: slices.Clone(i.Server.Hash[:]), Anchor: i.Server.Anchor == nil,
		Source: i.Link.Source, Schema: o.Get(catalog.OptionLinkSchema),
		Name: o.Get(catalog.OptionLinkName), Table: i.Target.Kind == catalog.Table,
		Key: p.Key, Rows: rows, Bytes: size,
	}
	if p.comparing() {
		q.Key = p.ComparedKey
	}
	if i.InPass() {
		q.Pass = i.Link.Height
	}
	if q.Table && q.Source != 0 {
		q.Base, q.Root = p.Base, slices.Clone(p.Hash[:])
	}
	for _, w := range i.Target.Watermarks {
		q.Time = i.Target.Columns[w.Column].Name
	}
	return q
}

func get(v *ledger.Version, kind byte, key []byte) (entry []byte) {
	v.Reader(units.System(kind)).Scan(key, append(slices.Clone(key), 0), func(_, value []byte) bool {
		entry = slices.Clone(value)
		return false
	})
	return entry
}

// Definition returns the definition that a source has in a version, or nil.
func Definition(v *ledger.Version, id uint32) (*catalog.Relation, error) {
	b := get(v, units.KindCatalog, units.CatalogKey(id, catalog.LeafDefinition))
	if b == nil {
		return nil, nil
	}
	return catalog.DecodeDefinition(b)
}

// prover builds the proofs of a message. After the first error it does nothing.
type prover struct {
	v     *ledger.Version
	q     *Request
	m     *Message
	units []proof.Unit
	err   error
}

// Prove returns the message for a request, without its headers. def is the source in version v, or
// nil if it has been dropped. base returns the version that header q.Base signs, or nil.
func Prove(v *ledger.Version, base func() *ledger.Version, def *catalog.Relation, q *Request) (
	*Message, error,
) {
	m := &Message{Source: q.Source, Limit: uint32(min(max(q.Rows, 1), MaxRows))}
	if def != nil {
		m.Source = def.ID
	}
	p := &prover{v: v, q: q, m: m}
	m.Definition = p.key(units.KindCatalog, units.CatalogKey(m.Source, catalog.LeafDefinition))
	if def != nil && Importable(def) {
		p.relation(def, base)
	}
	slices.SortFunc(p.units, proof.Unit.Compare)
	if p.err == nil {
		m.Units, p.err = v.ProveUnits(slices.Compact(p.units)...)
	}
	return m, p.err
}

func (p *prover) key(kind byte, key []byte) (b []byte) {
	if p.units = append(p.units, units.System(kind)); p.err == nil {
		b, p.err = p.v.ProveKey(units.System(kind), key)
	}
	return b
}

// watermark proves an entry if it exists. A proof of absence would reveal the names of producers.
func (p *prover) watermark(key []byte) []byte {
	entry := get(p.v, units.KindProducers, key)
	if entry != nil {
		p.m.Watermark = p.key(units.KindProducers, key)
	}
	return entry
}

func (p *prover) relation(def *catalog.Relation, base func() *ledger.Version) {
	key := units.CatalogKey(def.ID, catalog.LeafStatus)
	p.m.Status = p.key(units.KindCatalog, key)
	if def.Schema != catalog.Public && p.q.Source == 0 {
		p.m.Schema = p.key(units.KindCatalog, units.CatalogKey(def.Schema, catalog.LeafSchema))
	}
	st, err := catalog.DecodeStatus(get(p.v, units.KindCatalog, key))
	switch p.err = cmp.Or(p.err, err); {
	case p.err != nil || st.State != catalog.Live || st.Loading:
	case def.Kind == catalog.Stream && !p.q.Table:
		p.leaves(def, st)
	case def.Kind != catalog.Stream && p.q.Table:
		p.table(units.RowsOf(def), base)
	case Windowed(def):
		if end, _, err := finalBelow(def, p.watermark(units.ViewMarkKey(def.ID))); err == nil {
			p.newEntries(def, end)
		}
	case def.Kind == catalog.View && def.AppendOnly:
		if p.q.Source == 0 || len(p.q.Key) == 0 {
			p.m.Plan = get(p.v, units.KindCatalog, units.CatalogKey(def.ID, catalog.LeafPlan))
		}
		p.newEntries(def, endKey)
	}
}

// newEntries proves the last imported entry of a view, and those after it that are below end.
func (p *prover) newEntries(def *catalog.Relation, end []byte) {
	u, first := units.RowsOf(def), lowestKey
	if p.units, p.m.Lo = append(p.units, u), lowestKey; len(p.q.Key) > 0 {
		p.m.Lo, first = p.q.Key, append(slices.Clone(p.q.Key), 0)
	}
	if p.m.Hi = first; bytes.Compare(first, end) < 0 {
		p.m.Hi = p.pieceEnd(u, first, end)
	}
	if p.err == nil {
		p.m.Range, p.err = p.v.ProveRange(u, p.m.Lo, p.m.Hi)
	}
}

// pieceEnd returns the first key in a range that exceeds the request's bounds, or hi.
func (p *prover) pieceEnd(u proof.Unit, lo, hi []byte) []byte {
	rows, size, end := uint32(0), 0, hi
	p.v.Reader(u).Scan(lo, hi, func(key, value []byte) bool {
		if size += len(key) + len(value) + 8; rows > 0 && (rows == p.m.Limit || size > p.q.Bytes) {
			end = slices.Clone(key)
			return false
		}
		rows++
		return true
	})
	return end
}

// table proves the rest of a pass by a difference if that fits, and otherwise a range of entries.
func (p *prover) table(u proof.Unit, loadBase func() *ledger.Version) {
	m, known := p.m, p.q.Base != 0
	p.units, m.Lo, m.Hi = append(p.units, u), lowestKey, endKey
	if p.q.Pass == int64(p.v.Height())+1 {
		m.Lo = p.q.Key
	} else if len(p.q.Key) > 0 {
		known = false
	}
	hasRoot := func(v *ledger.Version) bool {
		root, ok := v.Root(u)
		return known && ok && bytes.Equal(root[:], p.q.Root)
	}
	if hasRoot(p.v) {
		return
	}
	base := loadBase()
	difference := func() bool {
		if base != nil && hasRoot(base) && base.Keeps(u) {
			if b, err := p.v.ProveDifference(base, u, m.Lo, m.Hi); err == nil && len(b) <= p.q.Bytes {
				m.Difference = b
			}
		}
		return m.Difference != nil
	}
	if difference() {
		return
	}
	if m.Hi = p.pieceEnd(u, m.Lo, endKey); bytes.Equal(m.Hi, endKey) || !difference() {
		m.Range, p.err = p.v.ProveRange(u, m.Lo, m.Hi)
	}
}

// leaves proves the batches of a stream after the position.
func (p *prover) leaves(def *catalog.Relation, st *catalog.Status) {
	at, ok := decodeLogPosition(p.q.Key)
	if !ok || at.gone(st) {
		return
	}
	log := p.v.Log(units.Log(def.ID))
	first := min(at.leaves, log.Size())
	end, rows, size := first, uint32(0), 0
	for ; end < log.Size() && end-first < maxLeaves-1; end++ {
		encoded, leafErr := log.Leaf(end)
		payload, payloadErr := log.Payload(end)
		lf, err := leaf.Decode(encoded)
		if p.err = cmp.Or(leafErr, payloadErr, err); p.err != nil {
			return
		}
		rows, size = rows+lf.Rows, size+len(encoded)+max(len(payload), zstd.Length(payload))
		if end > first && (rows > p.m.Limit || size > p.q.Bytes) {
			break
		}
		p.m.Payloads = append(p.m.Payloads, payload)
	}
	if p.q.Source == 0 && first > 0 {
		first--
	}
	run, err := log.ProveLeaves(first, end-first)
	if p.units, p.err = append(p.units, units.Log(def.ID)), err; err == nil {
		p.m.Leaves, p.err = run.AppendBinary(nil)
	}
	for k, w := range def.Watermarks {
		if def.Columns[w.Column].Name == p.q.Time {
			p.watermark(units.StreamMarkKey(def.ID, k))
		}
	}
}

package link

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"weir/app/units"
	"weir/internal/canon"
	"weir/ledger/proof"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/row"
	"weir/stream/value"
)

// source is the proven source relation of an import.
type source struct {
	rules   protocol.Rules // of its network
	roots   []proof.UnitRoot
	def     *catalog.Relation
	status  *catalog.Status
	shape   *row.Shape
	columns []int // the source's column for each visible column of the target after the first
	// rowBytes is what a decoded row takes beyond its encoding.
	rowBytes int64
	// replaced reports that the pinned relation has another definition than in the last import.
	replaced bool
}

func (s *source) root(u proof.Unit) (proof.Hash, error) {
	for _, r := range s.roots {
		if r.Unit == u {
			return r.Root, nil
		}
	}
	return proof.Hash{}, fmt.Errorf("the root of unit %x is not proven", u[:])
}

// get returns the value that a key proof shows in a system unit, or nil if it shows an absence.
func (s *source) get(kind byte, key, encoded []byte) ([]byte, error) {
	root, err := s.root(units.System(kind))
	if err != nil {
		return nil, err
	}
	p, err := proof.DecodeKey(encoded)
	if err != nil {
		return nil, err
	}
	return p.Verify(root, key)
}

// verifySource verifies the definition and the status of the source, and pins it.
func (i *Import) verifySource(m *Message) (*source, error) {
	appHash, s := m.Chain.Final.Header.AppHash, new(source)
	s.rules = protocol.For(uint32(m.Chain.Final.Header.VersionApp))
	if len(appHash) != len(proof.Hash{}) || i.Link.Source != 0 && m.Source != i.Link.Source {
		return nil, errOtherRelation
	}
	all, err := proof.DecodeUnits(m.Units)
	if err != nil {
		return nil, err
	}
	if s.roots, err = all.Verify(proof.Hash(appHash)); err != nil {
		return nil, err
	}
	i.Budget.Charge(int64(len(m.Definition)+len(m.Status)+len(m.Schema))/2, 0)
	b, err := s.get(units.KindCatalog, units.CatalogKey(m.Source, catalog.LeafDefinition),
		m.Definition)
	if err == nil && b == nil && i.Link.Source != 0 {
		return nil, i.withRemedy("the source was dropped", "create it again, and run ADD FROM NETWORK")
	}
	if err == nil {
		s.def, err = catalog.DecodeDefinition(b)
	}
	if err == nil && i.Link.Source == 0 {
		err = i.checkName(s, m)
	}
	if err == nil {
		b, err = s.get(units.KindCatalog, units.CatalogKey(m.Source, catalog.LeafStatus), m.Status)
	}
	if err == nil {
		s.status, err = catalog.DecodeStatus(b)
	}
	if err == nil && s.status.Late && !i.Rules.Supports(feature.LateRowsInStatus) {
		err = canon.ErrValue
	}
	if err == nil {
		err = i.checkStatus(s)
	}
	if err == nil {
		err = i.matchColumns(s)
	}
	return s, err
}

var errOtherRelation = errors.New("the message is about another relation")

func (i *Import) checkName(s *source, m *Message) error {
	schema := ""
	if s.def.Schema != catalog.Public {
		b, err := s.get(units.KindCatalog, units.CatalogKey(s.def.Schema, catalog.LeafSchema), m.Schema)
		if err != nil {
			return err
		}
		def, err := catalog.DecodeSchema(b)
		if err != nil {
			return err
		}
		schema = def.Name
	}
	if o := i.Target.Options; s.def.ID != m.Source || !Importable(s.def) ||
		s.def.Name != o.Get(catalog.OptionLinkName) || schema != o.Get(catalog.OptionLinkSchema) {
		return errOtherRelation
	}
	return nil
}

// Importable reports whether a relation can be the source of a link.
func Importable(def *catalog.Relation) bool {
	return def.Kind == catalog.Stream || def.Kind == catalog.Table || def.Kind == catalog.View
}

// checkStatus checks that the source is live and below the link's level. The first import of a
// relation fixes that level, and nobody can import from it before, so a cycle never carries a row.
func (i *Import) checkStatus(s *source) error {
	level := s.status.Imports().Level + 1
	if i.Link.Level == 0 {
		for _, l := range Of(i.system, i.Target.ID) {
			i.Link.Level = max(i.Link.Level, l.Level)
		}
	}
	switch {
	case s.status.State != catalog.Live:
		return obstacle("the source is suspended or being rebuilt")
	case s.status.Loading:
		return obstacle("the source is receiving the rows of a large COPY")
	case s.hasFailedRows() && i.refusesFailedRows(s):
		return obstacle("the source has failed rows")
	case s.def.Options.Get(catalog.OptionCorrections) != "":
		return obstacle("the source has corrections: link a table to a view of it")
	case level > catalog.UnknownLevel:
		return obstacle("the source is waiting for its own links, which may form a cycle")
	case level > MaxLevel:
		return obstacle(fmt.Sprintf("a chain can have at most %d links", MaxLevel))
	case level > i.Link.Level && i.Link.Level > 0:
		return obstacle(fmt.Sprintf("the links form a cycle, or need WITH (level = %d)", level))
	}
	i.Link.Level = max(i.Link.Level, level)
	return nil
}

func (s *source) hasFailedRows() bool {
	return s.status.ErrorCount > 0 || s.status.Rows == catalog.FailedInputs || s.unreadable()
}

func (s *source) unreadable() bool {
	return s.status.Rows == catalog.Unreadable && !s.rules.Has(legacy.FailedRowsOnlyWarn)
}

// refusesFailedRows reports whether a source that has failed rows cannot be imported. Under an
// earlier protocol version its owner has not chosen to skip them, unless with on_error = 'skip'.
func (i *Import) refusesFailedRows(s *source) bool {
	unchosen := s.def.OnError() == "" && s.rules.Has(legacy.FailedRowsOnlyWarn)
	return s.unreadable() || s.def.OnError() == catalog.OnErrorFail ||
		unchosen && !i.Rules.Has(legacy.FailedRowsOnlyWarn)
}

// omissions describes the rows that the source itself lacks.
func (s *source) omissions() string {
	switch {
	case s.status.Imports().Stale != "":
		return staleSource
	case s.hasFailedRows() && s.status.Late:
		return "the source has failed rows, and lacks late rows"
	case s.status.Late:
		return "the source lacks late rows"
	case s.hasFailedRows():
		return "the source has failed rows"
	case len(s.status.Imports().Problems) > 0:
		return "a link of the source has a problem"
	case s.def.Kind == catalog.View && len(s.status.CompleteFrom) > 0:
		return "the source was built from incomplete inputs"
	}
	return ""
}

// ImportedType returns a type with text in place of an enum, whose number is local to a network.
func ImportedType(t value.Type) value.Type {
	if t.EnumNumber() > 0 || t.ElemType().EnumNumber() > 0 {
		t.Precision, t.Scale = 0, 0
	}
	return t
}

// sameValues reports whether two networks mean the same values by their types. It ignores the ids
// of composite types and domains, which are local, and modifiers that only change a type's name.
func sameValues(a, b value.Type) bool {
	if a.Kind != b.Kind || a.Elem != b.Elem {
		return false
	}
	if a.HoldsRows() {
		return slices.EqualFunc(a.RecordFields(), b.RecordFields(), func(x, y value.Field) bool {
			return x.Name == y.Name && sameValues(x.Type, y.Type)
		})
	}
	plain := func(t value.Type) value.Type {
		if t.Kind == value.Array {
			t = t.ElemType()
		}
		if t == value.UnboundedVarchar() || t.Kind != value.Text && t.Declared() && t.Digits() == 6 {
			return value.Of(t.Kind)
		}
		return ImportedType(t)
	}
	return plain(a) == plain(b)
}

// accepts reports whether a column of the target can import one of the source.
func (i *Import) accepts(own, source value.Type) bool {
	return ImportedType(own) == ImportedType(source) ||
		i.Rules.Supports(feature.WidenedSources) && sameValues(own, source)
}

// matchColumns finds the target's columns in the source by name.
func (i *Import) matchColumns(s *source) (err error) {
	byName := make(map[string]int, len(s.def.Columns))
	for at, c := range s.def.Columns {
		if s.rowBytes += int64(len(c.Fill)); !c.Hidden {
			byName[c.Name] = at
		}
	}
	digest := append([]byte{byte(s.def.Kind)}, s.def.PlanHash[:]...)
	i.Columns = []*value.Vec{value.NewVec(value.Of(value.Text), 0)}
	for _, own := range i.Target.ShownColumns()[1:] {
		c := &i.Target.Columns[own]
		at, found := byName[c.Name]
		if !found || !i.accepts(c.Type, s.def.Columns[at].Type) {
			return i.withRemedy(fmt.Sprintf("the source lacks column %d, or has another type for it", own+1),
				"restore the column there, or link a new relation without it, which imports all rows again")
		}
		s.columns, i.Columns = append(s.columns, at), append(i.Columns, value.NewVec(c.Type, 0))
		digest = canon.AppendString(canon.AppendU32(digest, uint32(at)), s.def.Columns[at].Fill)
	}
	if s.def.Kind == catalog.View {
		for _, k := range s.def.Key {
			digest = canon.AppendU32(digest, uint32(k))
		}
	}
	hash := sha256.Sum256(digest)
	s.replaced = i.Link.Source != 0 && hash != i.Position.Definition
	if s.replaced && (s.def.Kind == catalog.Stream || !i.Rules.Supports(feature.WidenedSources)) {
		return i.withRemedy("the source was replaced", "check its columns, and run ADD FROM NETWORK")
	}
	i.Link.Source, i.Position.Definition = s.def.ID, hash
	if slices.ContainsFunc(s.def.Key, func(k int) bool { return k >= len(s.def.Columns) }) {
		return errors.New("the key of the source is invalid")
	}
	if s.shape, err = row.NewShape(s.def.Growth()); err == nil {
		s.rowBytes += batch.FixedBytes(s.shape.Types)
	}
	return err
}

// withRemedy returns an obstacle. Its text is frozen without the remedy in earlier versions.
func (i *Import) withRemedy(problem, remedy string) obstacle {
	if i.Rules.Supports(feature.NamedLinkProblems) {
		problem += ": " + remedy
	}
	return obstacle(problem)
}

// chargeRows charges for decoding and copying rows of the source that take size bytes.
func (i *Import) chargeRows(s *source, rows, size int) {
	n := int64(rows)
	i.Budget.Charge(n*int64(1+len(s.def.Columns)/8),
		batch.StoredByteWeight*(int64(size)+n*(s.rowBytes+MaxNameBytes)))
}

// add appends the selected rows of the source's columns to the import.
func (i *Import) add(s *source, cols []*value.Vec, sel []int32) {
	name := []byte(i.Server.Name)
	for range sel {
		i.Columns[0].AppendBytes(name)
	}
	for k, at := range s.columns {
		i.Columns[k+1].AppendAt(cols[at], sel)
	}
}

// entryDecoder decodes the entries of the source's tree into columns.
type entryDecoder struct {
	i    *Import
	s    *source
	cols []*value.Vec
	sel  []int32 // each row as often as its weight says
	rows int32

	imported []*value.Vec // the cols that the target has; set by lastHash
}

func (i *Import) newEntryDecoder(s *source) *entryDecoder {
	return &entryDecoder{i: i, s: s, cols: batch.NewBuilder(s.shape.Types, 0).Cols}
}

// decode decodes an entry and returns its weight.
func (d *entryDecoder) decode(entry []byte) (int, error) {
	d.i.chargeRows(d.s, 1, len(entry))
	weight, err := d.s.shape.DecodeEntryInto(d.cols, entry)
	if err != nil {
		return 0, err
	}
	wide := func(c *value.Vec) bool {
		return c.Type.HoldsNumbers() && c.Datum(c.Len()-1).HasWideNumeric()
	}
	if !d.i.Rules.WideNumerics() && slices.ContainsFunc(d.cols, wide) {
		return 0, row.ErrMalformed
	}
	if weight == 0 || weight > MaxRows {
		return 0, obstacle(fmt.Sprintf("a row of the source occurs more than %d times", MaxRows))
	}
	if more := int(weight) - 1; more > 0 {
		d.i.chargeRows(d.s, more, more*len(entry))
	}
	for range weight {
		d.sel = append(d.sel, d.rows)
	}
	d.rows++
	return int(weight), nil
}

// The bounds of the keys in a tree.
var lowestKey, endKey = []byte{0x01}, []byte{0xff}

// verifyRange returns the entries that the message proves in a tree.
func verifyRange(root proof.Hash, m *Message) ([]proof.Entry, error) {
	p, err := proof.DecodeRange(m.Range)
	if err != nil {
		return nil, err
	}
	return p.Verify(root, m.Lo, m.Hi)
}

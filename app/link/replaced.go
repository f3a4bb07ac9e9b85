package link

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"weir/internal/canon"
	"weir/ledger/proof"
	"weir/protocol"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/row"
)

// A stream cannot take back rows, so its link continues after its source view was replaced or
// rebuilt only if the view still has exactly the imported rows up to the position. The link keeps a
// running hash of those rows, and reads them again, in pieces, to compare it.

const (
	errRewritten obstacle = "the source has changed rows that were already imported: restore them " +
		"there, or run ALTER STREAM ... ADD FROM NETWORK, which keeps them as they are here and " +
		"imports only rows after the last one"
	errUnhashed obstacle = "the source was replaced, and the imported rows cannot be compared with " +
		"it, since they have no hash: check them, and run ALTER STREAM ... ADD FROM NETWORK, which " +
		"keeps them as they are here and imports only rows after the last one"
	errReordered obstacle = "the source has another key or input, so the position means nothing: " +
		"restore its query there, or link a new stream, which imports all rows again"
	errReopened obstacle = "the source has not yet closed the imported windows again"
)

// Summary describes the rows of a view up to a key.
type Summary struct {
	// Build identifies the view's definition and storage. It changes whenever final rows can.
	Build proof.Hash
	// Sum is a running hash of the keys and imported columns of the rows. It is zero if there are
	// none, or if some were imported before feature.WidenedSources.
	Sum proof.Hash
}

func (s *Summary) add(key []byte, row proof.Hash) {
	s.Sum = sha256.Sum256(slices.Concat(s.Sum[:], row[:], key))
}

// hashWork is the work of adding a row to a Summary.
const hashWork = 2

func (i *Import) build(s *source) proof.Hash {
	b := canon.AppendU32(slices.Clone(i.Position.Definition[:]), s.def.ID)
	return sha256.Sum256(binary.BigEndian.AppendUint64(b, s.def.Storage))
}

// NeedsNewStorage reports whether a view must not be rebuilt in its storage. A stream of another
// network may import it, and notices a rebuild only by Summary.Build.
func NeedsNewStorage(view *catalog.Relation, rules protocol.Rules) bool {
	return rules.Supports(feature.WidenedSources) && (Windowed(view) || view.AppendOnly)
}

// order returns a hash that is equal for two views only if their keys can be compared. Times can
// be, but offsets only if they are those of the same stream.
func order(def *catalog.Relation, chain string) proof.Hash {
	b := canon.AppendU32(nil, uint32(len(def.Key)))
	for _, k := range def.Key {
		b = append(b, byte(def.Columns[k].Type.Kind))
	}
	if !Windowed(def) {
		b = canon.AppendString(b, chain)
		for _, id := range def.Inputs {
			b = canon.AppendU32(b, id)
		}
	}
	return sha256.Sum256(b)
}

// mustCompare reports whether the imported rows must be compared before others can follow.
func (i *Import) mustCompare(s *source) bool {
	switch p := &i.old.position; {
	case p.comparing():
		return true
	case p.Imported.Build == proof.Hash{}:
		return p.Definition != proof.Hash{} && p.Definition != i.Position.Definition
	default:
		return p.Imported.Build != i.build(s)
	}
}

func (p *Position) comparing() bool { return p.Compared.Build != proof.Hash{} }

// compare verifies the next piece of the rows up to the position.
func (i *Import) compare(s *source, m *Message) error {
	p := &i.Position
	if build := i.build(s); p.Compared.Build != build {
		// The message continues from another key, so the first piece is in the next one. An acceptance
		// holds only for the rows about which the link has complained.
		p.Compared, p.ComparedKey, i.Link.Accepted = Summary{Build: build}, nil, false
		return nil
	}
	end, _, err := i.finalEntries(s, m, len(p.ComparedKey) == 0)
	if err != nil {
		return err
	}
	if len(p.Key) > 0 && bytes.Compare(p.Key, end) >= 0 {
		return errReopened
	}
	list, err := s.entriesFrom(p.ComparedKey, m)
	if err != nil {
		return err
	}
	d, done := i.newEntryDecoder(s), bytes.Compare(m.Hi, p.Key) > 0
	var last proof.Hash // of the row at the position, if the view has one
	for _, e := range list {
		if bytes.Equal(e.Key, p.ComparedKey) {
			continue
		}
		if beyond := bytes.Compare(e.Key, p.Key) > 0; beyond || len(d.sel) >= int(m.Limit) {
			done = beyond
			break
		}
		weight, err := d.decode(e.Value)
		if err != nil {
			return err
		}
		i.Budget.Charge(hashWork, 0)
		hash := d.lastHash(weight)
		if p.Compared.add(e.Key, hash); bytes.Equal(e.Key, p.Key) {
			last = hash
		}
		p.ComparedKey = e.Key
	}
	if !done {
		return nil
	}
	return i.endComparison(order(s.def, m.Chain.Final.Header.ChainID), last)
}

// endComparison lets the link continue if the rows are equal, or if their owner has accepted that
// they are not.
func (i *Import) endComparison(order, last proof.Hash) error {
	p, none := &i.Position, proof.Hash{}
	switch {
	case len(p.Key) == 0, p.Imported.Sum != none && p.Imported.Sum == p.Compared.Sum:
	case p.Order != order && (p.Order != none || last == none):
		return errReordered
	case !i.Link.Accepted && p.Imported.Sum == none:
		return errUnhashed
	case !i.Link.Accepted:
		return errRewritten
	}
	p.Imported, p.Order, p.Hash = p.Compared, order, last
	p.Compared, p.ComparedKey, i.Link.Accepted = Summary{}, nil, false
	return nil
}

// lastHash returns the hash of the imported columns of the row that was decoded last.
func (d *entryDecoder) lastHash(weight int) proof.Hash {
	if d.imported == nil {
		for _, at := range d.s.columns {
			d.imported = append(d.imported, d.cols[at])
		}
	}
	prefix := binary.BigEndian.AppendUint32([]byte{0}, uint32(weight)) // no entry begins with 0
	return sha256.Sum256(row.AppendRow(prefix, d.imported, int(d.rows-1)))
}

// Accept is ADD FROM NETWORK. If the link is paused because imported rows may have changed, it will
// continue in spite of that. Otherwise it is unpinned.
func (l *Link) Accept(now int64) {
	changed := l.Detail == string(errRewritten) || l.Detail == string(errUnhashed)
	if l.State == Paused && changed || l.State == Waiting && l.Accepted {
		l.State, l.Detail, l.Accepted = Waiting, "", true
		return
	}
	l.Unpin(now)
}

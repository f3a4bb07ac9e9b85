package link

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"slices"

	"weir/app/units"
	"weir/internal/canon"
	"weir/internal/invariant"
	"weir/ledger/proof"
	"weir/stream/catalog"
)

// Origin maps an entry of the source to its rows in a linked table.
type Origin struct {
	Key  []byte     // in the table's Unit
	Hash proof.Hash // of the entry, under the definition with which it was decoded
	// Rows are the keys of the table's rows. For a new entry, the caller fills them in.
	Rows [][]byte
}

// Encode returns the value that is stored under Key.
func (o *Origin) Encode() []byte {
	b := slices.Clone(o.Hash[:])
	for _, key := range o.Rows {
		b = canon.AppendString(b, key)
	}
	return b
}

func decodeOrigin(key, b []byte) Origin {
	o, r := Origin{Key: slices.Clone(key)}, canon.NewReader(b)
	copy(o.Hash[:], r.Take(len(o.Hash)))
	for r.Len() > 0 && r.Err() == nil {
		o.Rows = append(o.Rows, slices.Clone(r.Bytes()))
	}
	invariant.Check(r.Close() == nil, "origin %x does not decode", key)
	return o
}

// maxSourceKey is above the length of any key that a source can store for a row.
const maxSourceKey = 2048

// copyTable imports a piece of a pass, which moves the copy to the source's state in key order.
func (i *Import) copyTable(s *source, m *Message) (complete bool, err error) {
	if s.def.Kind == catalog.Stream {
		return false, obstacle("the source is a stream: link a stream instead")
	}
	root, err := s.root(units.RowsOf(s.def))
	if err != nil {
		return false, err
	}
	p, from := &i.Position, lowestKey
	if i.InPass() && i.Link.Height == i.old.link.Height {
		from = p.Key
	} else if len(p.Key) > 0 || i.old.link.Source == 0 { // the copy equals no single state
		p.Base = 0
	}
	if bytes.Compare(m.Lo, from) > 0 || bytes.Compare(m.Hi, from) <= 0 || len(m.Hi) > maxSourceKey {
		return false, errGap
	}
	c := &tablePiece{
		entryDecoder: i.newEntryDecoder(s), from: from, end: m.Hi, left: int(m.Limit),
		prefix: canon.AppendString([]byte{units.Tag, originKeys}, i.Server.Name),
	}
	switch {
	case p.Base != 0 && p.Hash == root:
		c.end = endKey
	case len(m.Difference) > 0:
		err = c.applyDifference(root, m)
	default:
		err = c.replaceRange(root, m)
	}
	if err != nil {
		return false, err
	}
	i.add(s, c.cols, c.sel)
	if p.Key = c.end; bytes.Compare(c.end, endKey) >= 0 {
		p.Key, p.Hash, p.Base = nil, root, i.Link.Height
	}
	return p.Key == nil, nil
}

// tablePiece collects the changes to the source keys from <= key < end. It lowers end when it has
// reached its limit.
type tablePiece struct {
	*entryDecoder
	prefix    []byte // of the server's origins
	from, end []byte
	left      int
}

func (c *tablePiece) applyDifference(root proof.Hash, m *Message) error {
	if c.i.Position.Base == 0 {
		return errors.New("the copy has no state to which a difference could apply")
	}
	d, err := proof.DecodeDifference(m.Difference)
	if err != nil {
		return err
	}
	changes, err := d.Verify(c.i.Position.Hash, root, m.Lo, m.Hi)
	for k := 0; k < len(changes) && err == nil; k++ {
		err = c.set(changes[k].Key, changes[k].New)
	}
	return err
}

// replaceRange compares the proven entries with the copy, by a merge of their keys.
func (c *tablePiece) replaceRange(root proof.Hash, m *Message) error {
	list, err := verifyRange(root, m)
	if err != nil {
		return err
	}
	var copied [][]byte // one more than can be processed, so that the piece ends before the rest
	c.i.origins.Scan(slices.Concat(c.prefix, c.from), slices.Concat(c.prefix, c.end),
		func(key, _ []byte) bool {
			copied = append(copied, slices.Clone(key[len(c.prefix):]))
			return len(copied) <= c.left
		})
	for err == nil && len(list)+len(copied) > 0 {
		if len(list) == 0 || len(copied) > 0 && bytes.Compare(copied[0], list[0].Key) < 0 {
			err, copied = c.set(copied[0], nil), copied[1:]
			continue
		}
		if len(copied) > 0 && bytes.Equal(copied[0], list[0].Key) {
			copied = copied[1:]
		}
		err, list = c.set(list[0].Key, list[0].Value), list[1:]
	}
	return err
}

// set records that a key has an entry, or none if it is nil. Keys must ascend.
func (c *tablePiece) set(key, entry []byte) error {
	switch {
	case len(key) > maxSourceKey:
		return errors.New("a key of the source is too long")
	case bytes.Compare(key, c.from) < 0 || bytes.Compare(key, c.end) >= 0:
		return nil
	case c.left <= 0:
		c.end = key
		return nil
	}
	o := Origin{
		Key:  slices.Concat(c.prefix, key),
		Hash: sha256.Sum256(slices.Concat(c.i.Position.Definition[:], entry)),
	}
	c.left--
	if b := c.i.origins.Get(o.Key); b != nil {
		if proof.Hash(b) == o.Hash {
			return nil
		}
		old := decodeOrigin(o.Key, b)
		c.i.Removed, c.left = append(c.i.Removed, old), c.left-(len(old.Rows)-1)
	}
	if entry == nil {
		return nil
	}
	weight, err := c.decode(entry)
	o.Rows = make([][]byte, weight)
	c.i.Added, c.left = append(c.i.Added, o), c.left-(weight-1)
	return err
}

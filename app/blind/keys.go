package blind

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"weir/app/units"
	"weir/ledger/proof"
	"weir/stream/catalog"
	"weir/stream/policy"
	"weir/stream/row"
	"weir/stream/state"
	"weir/stream/value"
)

// MaxRelations limits the blinded relations of a network. Exceeding it is SQLSTATE 54000.
const MaxRelations = 64

// Weight is the number of index entries that an entry of a blinded tree counts as in metering.
const Weight = 2

// WeightOf returns the most that a changed row of a relation counts as in its blinded tree, or 0 if
// it has none. The first row of a subject also adds two fences.
func WeightOf(def *catalog.Relation) int {
	if def == nil || def.Blinding() == 0 {
		return 0
	}
	if policy.KeyedBySubject(def) {
		return 3 * Weight
	}
	return Weight
}

// Relations returns the blinded relations.
func Relations(cat *catalog.Catalog) (out []*catalog.Relation) {
	for _, def := range cat.All() {
		if def.Blinding() != 0 {
			out = append(out, def)
		}
	}
	return out
}

// Secret is the key from which the tags of one relation derive.
type Secret [sha256.Size]byte

// NewSecret derives the secret of a relation from the signature of the transaction that blinds it.
// Nobody can predict a signature without the signing key, and only members receive blocks.
func NewSecret(signature []byte, def *catalog.Relation) Secret {
	b := binary.BigEndian.AppendUint32(append([]byte("weir/blind/1"), signature...), def.ID)
	return sha256.Sum256(binary.BigEndian.AppendUint32(b, def.Blinding()))
}

// Record is a relation's entry in the unit of secrets.
type Record struct {
	Secret Secret
	Tree   proof.Unit // zero until the end of the block that first blinds the relation
}

// RecordOf is the inverse of Bytes. An absent entry gives the zero Record.
func RecordOf(entry []byte) (r Record) {
	copy(r.Tree[:], entry[copy(r.Secret[:], entry):])
	return r
}

// Bytes returns the encoding.
func (r Record) Bytes() []byte { return slices.Concat(r.Secret[:], r.Tree[:]) }

// A key is units.Tag, the tag, one of these positions, and then a group or the key of a row.
const (
	lowFence = iota
	inside
	highFence
)

// TagSize is the length of a tag in bytes.
const TagSize = 16

const keyHeader = 1 + TagSize + 1

// Tag returns the pseudonym of a group.
func (s Secret) Tag(group []byte) []byte {
	mac := hmac.New(sha256.New, s[:])
	mac.Write(group)
	return mac.Sum(nil)[:TagSize]
}

func treeKey(tag []byte, position byte, rest []byte) []byte {
	return slices.Concat([]byte{units.Tag}, tag, []byte{position}, rest)
}

// Group returns the common prefix of the keys whose leading column is d.
func Group(d value.Datum) []byte { return row.AppendKeyDatums(nil, []value.Datum{d}) }

// groupOf returns the prefix of a key that encodes its leading column. It returns nil if that is
// NULL or incomplete.
func groupOf(def *catalog.Relation, key []byte) []byte {
	const start = "\x10\x20" // of a key whose first column is not NULL
	column, ok := def.LeadingKey()
	rest, present := bytes.CutPrefix(key, []byte(start))
	if !ok || !present {
		return nil
	}
	size := 16
	switch def.Columns[column].Type.Kind {
	case value.Int2:
		size = 2
	case value.Int4:
		size = 4
	case value.Int8:
		size = 8
	case value.Text:
		text, _, _ := bytes.Cut(rest, []byte{0, 1})
		size = len(text) + 2
	}
	if size > len(rest) {
		return nil
	}
	return key[:len(start)+size]
}

// GroupOfRange returns the group that contains all keys with lo <= key < hi, or nil.
func GroupOfRange(def *catalog.Relation, lo, hi []byte) []byte {
	group := groupOf(def, lo)
	if group == nil {
		return nil
	}
	end := bytes.Clone(group) // becomes the least key above the group
	for end[len(end)-1] == 0xff {
		end = end[:len(end)-1]
	}
	if end[len(end)-1]++; bytes.Compare(lo, hi) > 0 || bytes.Compare(hi, end) > 0 {
		return nil
	}
	return group
}

// Rows converts changes of a relation's rows into those of its blinded tree. Rows without a group
// are omitted.
func (s Secret) Rows(def *catalog.Relation, rows []state.Change) []state.Change {
	out := make([]state.Change, 0, len(rows))
	var last, tag []byte
	for _, r := range rows {
		group := groupOf(def, r.Key)
		if group == nil {
			continue
		}
		if !bytes.Equal(group, last) {
			last, tag = group, s.Tag(group)
		}
		out = append(out, state.Change{Key: treeKey(tag, inside, r.Key), Value: r.Value})
	}
	return sorted(out)
}

// Key returns the key of a row in the blinded tree, or nil if the row has no group.
func (s Secret) Key(def *catalog.Relation, key []byte) []byte {
	if group := groupOf(def, key); group != nil {
		return treeKey(s.Tag(group), inside, key)
	}
	return nil
}

// Fences returns the fences for values of the leading key column.
func (s Secret) Fences(keys []value.Datum) (out []state.Change) {
	for _, d := range keys {
		out = s.appendFences(out, Group(d))
	}
	return sorted(out)
}

func (s Secret) appendFences(out []state.Change, group []byte) []state.Change {
	tag := s.Tag(group)
	return append(out, state.Change{Key: treeKey(tag, lowFence, group), Value: []byte{1}},
		state.Change{Key: treeKey(tag, highFence, group), Value: []byte{1}})
}

// maxGroup is the length of the group of the longest subject.
const maxGroup = policy.MaxKeyText + 4

// IsSubject reports whether the group of a text can be that of a subject.
func IsSubject(group []byte) bool {
	return len(group) <= maxGroup && bytes.IndexByte(group, '/') >= 0
}

// Subject is the inverse of Group for a text.
func Subject(group []byte) string { return string(group[2 : len(group)-2]) }

// SubjectFences returns the fences that tree lacks for the subjects who have one of the rows. The
// rows are in key order, and their leading column is a text.
func (s Secret) SubjectFences(
	def *catalog.Relation, rows []state.Change, tree state.Reader,
) []state.Change {
	var out []state.Change
	var last []byte
	for _, r := range rows {
		if group := groupOf(def, r.Key); r.Value != nil && IsSubject(group) && !bytes.Equal(group, last) {
			out, last = s.appendFences(out, group), group
		}
	}
	out = sorted(out)
	keys := make([][]byte, len(out))
	for i := range out {
		keys[i] = out[i].Key
	}
	tree.ProbeSorted(keys, func(i int, value []byte) {
		if value != nil {
			out[i].Key = nil
		}
	})
	return slices.DeleteFunc(out, func(c state.Change) bool { return c.Key == nil })
}

// VacatedFences returns the deletions of the fences of the subjects whose last rows in tree the
// changes delete. The changes are in key order. keeps selects groups that stay fenced when empty.
func (s Secret) VacatedFences(
	def *catalog.Relation, rows []state.Change, tree state.Reader, keeps func(group []byte) bool,
) (out []state.Change) {
	for len(rows) > 0 {
		group, n := groupOf(def, rows[0].Key), 1
		for group != nil && n < len(rows) && bytes.HasPrefix(rows[n].Key, group) {
			n++
		}
		changes := rows[:n]
		rows = rows[n:]
		if !IsSubject(group) || slices.ContainsFunc(changes, func(c state.Change) bool {
			return c.Value != nil
		}) {
			continue
		}
		tag, vacated := s.Tag(group), false
		high := treeKey(tag, highFence, group)
		tree.Scan(treeKey(tag, inside, nil), append(high, 0), func(key, _ []byte) bool {
			vacated = bytes.Equal(key, high) // no row that stays has come before the fence
			_, deleted := slices.BinarySearchFunc(changes, key[keyHeader:],
				func(c state.Change, key []byte) int { return bytes.Compare(c.Key, key) })
			return deleted && !vacated
		})
		if vacated && !keeps(group) {
			out = append(out, state.Change{Key: treeKey(tag, lowFence, group)}, state.Change{Key: high})
		}
	}
	return out
}

// Merge returns two batches of changes as one.
func Merge(a, b []state.Change) []state.Change {
	if len(b) == 0 {
		return a
	}
	return sorted(append(a, b...))
}

func sorted(list []state.Change) []state.Change {
	slices.SortFunc(list, func(a, b state.Change) int { return bytes.Compare(a.Key, b.Key) })
	return slices.CompactFunc(list, func(a, b state.Change) bool { return bytes.Equal(a.Key, b.Key) })
}

package export

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"math"
	"slices"

	"weir/lake/scan"
	"weir/ledger/multisha"
	"weir/ledger/proof"
	"weir/ledger/wire"
	"weir/stream/row"
	"weir/stream/value"
)

// subtree is a node of a binary Merkle tree.
type subtree struct {
	depth int
	hash  proof.Hash
}

// treeHasher computes the root of a tree from subtrees that cover it, given from left to right.
type treeHasher []subtree

func (t *treeHasher) push(s subtree) {
	stack := *t
	for n := len(stack); n > 0 && stack[n-1].depth == s.depth; n-- {
		s, stack = subtree{s.depth - 1, proof.InnerHash(&stack[n-1].hash, &s.hash)}, stack[:n-1]
	}
	*t = append(stack, s)
}

func (t treeHasher) hasRoot(root proof.Hash) bool { return len(t) == 1 && t[0] == subtree{0, root} }

const hintBytes = 4

// treeWitness has what the rows of a data file lack to reproduce the hash of their subtree.
type treeWitness struct {
	depths  []byte // of each leaf, including sentinels
	headers []byte // the schema version and the weight of each entry
	extra   []byte // the extraColumns of each entry
	// The hints prove nothing. They locate a change once the hash has revealed it.
	rowHints, columnHints []byte
}

func (w *treeWitness) fields() []*[]byte {
	return []*[]byte{&w.depths, &w.headers, &w.extra, &w.rowHints, &w.columnHints}
}

func (w *treeWitness) encode() (b []byte) {
	for _, f := range w.fields() {
		b = wire.AppendBlob(b, *f)
	}
	return b
}

func columnHints(cols []*value.Vec) (hints []byte) {
	var b []byte
	for c := range cols {
		encoder := row.NewEncoder(cols[c : c+1])
		b = b[:0]
		for i := range cols[c].Len() {
			b = encoder.Append(b, i)
		}
		hints = be.AppendUint32(hints, crc32.ChecksumIEEE(b))
	}
	return hints
}

// extraColumns lists the columns that a data file omits, or has only as text.
func (s *Snapshot) extraColumns() (extra []int) {
	for c, def := range s.Def.Columns {
		if i := slices.Index(s.columns.Sources, c); i < 0 || s.columns.Fields[i].Type != def.Type {
			extra = append(extra, c)
		}
	}
	return extra
}

func pick(cols []*value.Vec, which []int) (out []*value.Vec) {
	for _, c := range which {
		out = append(out, cols[c])
	}
	return out
}

// treeEntries are the entries of a segment, as its data file and its witness have them.
type treeEntries struct {
	space    []*value.Vec
	versions []uint32
	starts   []int32 // the first row of each entry in the data file, and the end of the last
}

func (s *Snapshot) rebuildEntries(w *treeWitness, cols []*value.Vec) (*treeEntries, error) {
	rows := cols[0].Len()
	e := &treeEntries{s.NewColumns(0), make([]uint32, 0, rows), make([]int32, 1, rows+1)}
	extraColumns := s.extraColumns()
	extra, headers, rest := pick(e.space, extraColumns), w.headers, w.extra
	number := func(b *[]byte) uint64 { // 0 if it is malformed
		x, n := binary.Uvarint(*b)
		*b = (*b)[max(n, 0):]
		return x
	}
	for at := 0; at < rows; {
		version, weight := number(&headers), number(&headers)
		if version == 0 || version > math.MaxUint32 || weight == 0 || weight > uint64(rows-at) {
			return nil, errWitness
		}
		at += int(weight)
		e.versions, e.starts = append(e.versions, uint32(version)), append(e.starts, int32(at))
		if len(extra) > 0 {
			size := number(&rest)
			if size > uint64(len(rest)) || row.DecodeRowInto(extra, rest[:size]) != nil {
				return nil, errWitness
			}
			rest = rest[size:]
		}
	}
	if len(headers)+len(rest) > 0 {
		return nil, errWitness
	}
	if len(e.versions) < rows {
		cols = scan.Gather(cols, e.starts[:len(e.versions)])
	}
	for i, c := range s.columns.Sources {
		if !slices.Contains(extraColumns, c) {
			e.space[c] = cols[i]
		}
	}
	return e, nil
}

// hashAll returns the SHA-256 of n messages, which message appends.
func hashAll(n int, message func(b []byte, i int) []byte) []proof.Hash {
	const chunk = 16 * multisha.Lanes
	var (
		sums     = make([]proof.Hash, n)
		messages [chunk][]byte
		b        []byte
	)
	for lo := 0; lo < n; lo += chunk {
		count := min(chunk, n-lo)
		b = b[:0]
		for i := range count {
			start := len(b)
			b = message(b, lo+i)
			messages[i] = b[start:]
		}
		multisha.Sum(sums[lo:lo+count], messages[:count])
	}
	return sums
}

// leafHashes encodes and hashes entries as validators do.
func (s *Snapshot) leafHashes(e *treeEntries) []proof.Hash {
	n, key, forms := len(e.versions), e.space, len(s.Def.Key) == 0 && s.Def.ExactValues()
	if len(s.Def.Key) > 0 {
		key = pick(e.space, s.Def.Key)
	}
	encoder := row.NewEncoder(key)
	keys := hashAll(n, func(b []byte, i int) []byte {
		start := len(b)
		b = encoder.AppendKey(append(b, row.KeyTag), i)
		for c := 0; forms && c < len(key); c++ {
			b = row.AppendForm(b, c, key[c].Type, key[c].Datum(i))
		}
		return append(b[:start], row.StoredKey(b[start:])...)
	})
	version := uint32(0)
	values := hashAll(n, func(b []byte, i int) []byte {
		if e.versions[i] != version {
			version = e.versions[i]
			encoder = row.NewEncoder(e.space[:s.Shape.Width(version)])
		}
		return encoder.Append(row.AppendEntryHeader(b, version, uint64(e.starts[i+1]-e.starts[i])), i)
	})
	return hashAll(n, func(b []byte, i int) []byte { return scan.AppendLeaf(b, keys[i], values[i]) })
}

// verifySubtree checks that cols are the rows of a segment of a table or a view.
func (s *Snapshot) verifySubtree(seg *segment, cols []*value.Vec, witness []byte) error {
	w, r := &treeWitness{}, wire.NewReader(witness)
	for _, f := range w.fields() {
		*f = r.Blob(len(witness), "a field")
	}
	e, err := s.rebuildEntries(w, cols)
	if err != nil || r.Done() != nil {
		return errWitness
	}
	sentinel := func(key []byte, which byte) []proof.Hash {
		if !bytes.Equal(key, []byte{which}) {
			return nil
		}
		return []proof.Hash{proof.LeafHash(key, []byte{proof.SentinelValue})}
	}
	hashes := s.leafHashes(e)
	leaves := slices.Concat(sentinel(seg.firstKey, proof.SentinelLow), hashes,
		sentinel(seg.lastKey, proof.SentinelHigh))
	if len(w.depths) != len(leaves) || len(w.rowHints) != hintBytes*len(hashes) ||
		len(w.columnHints) != hintBytes*len(cols) {
		return errWitness
	}
	var tree treeHasher
	for i, h := range leaves {
		tree.push(subtree{int(w.depths[i]), h})
	}
	if !tree.hasRoot(seg.hash) {
		return s.locate(w, e, hashes, cols)
	}
	return s.checkDerived(e, cols)
}

// checkDerived checks the values that are not hashed: repeated rows, text that stands for another
// type, and the defaults of columns that are newer than their row.
func (s *Snapshot) checkDerived(e *treeEntries, cols []*value.Vec) error {
	proven, defaults := s.columns.Apply(e.space), s.columns.Apply(s.Shape.Pad(nil, 1))
	for c, source := range s.columns.Sources {
		if proven[c] == cols[c] && source < s.Shape.Width(1) {
			continue
		}
		for i, version := range e.versions {
			want, at := proven[c], i
			if source >= s.Shape.Width(version) {
				want, at = defaults[c], 0
			}
			for r := int(e.starts[i]); r < int(e.starts[i+1]); r++ {
				if !cols[c].Identical(r, want, at) {
					return s.changed(cols, r, c, want.Datum(at))
				}
			}
		}
	}
	return nil
}

// locate uses the hints to describe why the hash of a segment is wrong.
func (s *Snapshot) locate(
	w *treeWitness, e *treeEntries, hashes []proof.Hash, cols []*value.Vec,
) error {
	var rows, columns []int
	for i, h := range hashes {
		if !bytes.HasPrefix(w.rowHints[i*hintBytes:], h[:hintBytes]) {
			rows = append(rows, int(e.starts[i]))
		}
	}
	hints := columnHints(cols)
	for c := range cols {
		if at := c * hintBytes; !bytes.HasPrefix(w.columnHints[at:], hints[at:at+hintBytes]) {
			columns = append(columns, c)
		}
	}
	switch {
	case len(rows) == 0 || len(columns) == 0:
		return errWitness
	case len(rows) == 1 && len(columns) == 1:
		return fmt.Errorf("%s, which is not the proven value", s.nameValue(cols, rows[0], columns[0]))
	}
	return fmt.Errorf("several values were changed, the first in %s", s.nameRow(cols, rows[0]))
}

package export

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"weir/lake/iceberg"
	"weir/lake/scan"
	"weir/ledger/proof"
	"weir/stream/row"
)

// valueOverhead is added to the encoded size of each value when a segment is measured.
const valueOverhead = 8

// treeWriter cuts a tree into maximal subtrees that fit a file, as its leaves arrive in order.
type treeWriter struct {
	*writer
	// stack has the subtrees whose right siblings are incomplete. Those below written have been
	// written. The others have their leaves in pending.
	stack   []openSubtree
	written int
	pending []scan.Node
}

type openSubtree struct{ depth, leaves, size int }

// writeTree writes the segments of a table or a view, except those of old that are unchanged. Each
// request ends where an old segment began, so that its proof reveals the hash there.
func (w *writer) writeTree(ctx context.Context, old []segment) error {
	t := treeWriter{writer: w}
	for lo, started := scan.MinKey, false; ; started = true {
		hi := scan.MaxKey
		if !started {
			hi = lo
		} else if old = segmentsFrom(old, lo); len(old) > 0 {
			hi = old[0].firstKey
		}
		piece, err := w.Range(ctx, lo, hi)
		if err != nil {
			return err
		}
		nodes := slices.DeleteFunc(piece.Nodes(), func(n scan.Node) bool { return n.Kind == scan.Opaque })
		next := nodes[0] // the low sentinel
		if started {
			if err := t.add(ctx, nodes[1:len(nodes)-1]...); err != nil {
				return err
			}
			next = nodes[len(nodes)-1]
		}
		level, last := -1, next.Key
		if old = segmentsFrom(old, next.Key); len(old) > 0 && bytes.Equal(old[0].firstKey, next.Key) {
			if level = slices.Index(next.Hashes, old[0].hash); level >= 0 {
				last, err = old[0].lastKey, t.keep(ctx, old[0], next.Depth-level)
			}
			old = old[1:]
		}
		switch {
		case level >= 0:
		case isSentinel(next.Key):
			err = t.add(ctx, next)
		default:
			lo = next.Key
			continue
		}
		if err != nil {
			return err
		}
		if bytes.Equal(last, scan.MaxKey) {
			return t.flush(ctx)
		}
		if !isSentinel(last) {
			lo = scan.Successor(last)
		}
	}
}

func isSentinel(key []byte) bool {
	return len(key) == 1 && (key[0] == proof.SentinelLow || key[0] == proof.SentinelHigh)
}

// segmentsFrom skips the segments that begin below key.
func segmentsFrom(segments []segment, key []byte) []segment {
	for len(segments) > 0 && bytes.Compare(segments[0].firstKey, key) < 0 {
		segments = segments[1:]
	}
	return segments
}

// entryHeader returns the schema version and the weight of a valid entry.
func entryHeader(entry []byte) (version, weight uint64) {
	if version = 1; entry[0] == 0 {
		var n int
		version, n = binary.Uvarint(entry[1:])
		entry = entry[1+n:]
	}
	weight, _ = binary.Uvarint(entry)
	return version, weight
}

// add takes the next leaves.
func (t *treeWriter) add(ctx context.Context, leaves ...scan.Node) error {
	overhead := uint64(0)
	for _, c := range t.Def.Columns {
		overhead += uint64(valueOverhead + len(c.Fill))
	}
	for _, n := range leaves {
		size := uint64(0)
		if n.Kind == scan.Row {
			_, weight := entryHeader(n.Value)
			size = min(weight, iceberg.MaxFileBytes) * (uint64(len(n.Value)) + overhead)
		}
		if size > iceberg.MaxFileBytes {
			return errors.New("the copies of one row do not fit a data file: export a materialized view " +
				"that counts them")
		}
		t.pending, t.stack = append(t.pending, n), append(t.stack, openSubtree{n.Depth, 1, int(size)})
		if err := t.reduce(ctx); err != nil {
			return err
		}
	}
	return nil
}

// keep takes an unchanged segment as the next subtree.
func (t *treeWriter) keep(ctx context.Context, seg segment, depth int) error {
	if err := t.flush(ctx); err != nil {
		return err
	}
	seg.depth = depth
	t.reuse(seg)
	t.stack = append(t.stack, openSubtree{depth: depth})
	t.written = len(t.stack)
	return t.reduce(ctx)
}

// reduce replaces siblings by their parent, and first writes them if that cannot be a segment.
func (t *treeWriter) reduce(ctx context.Context) error {
	for n := len(t.stack); n > 1 && t.stack[n-2].depth == t.stack[n-1].depth; n-- {
		left, right := t.stack[n-2], t.stack[n-1]
		parent := openSubtree{left.depth - 1, left.leaves + right.leaves, left.size + right.size}
		if t.written > n-2 || parent.size > t.fileBytes {
			if err := t.flush(ctx); err != nil {
				return err
			}
			t.written = n - 1
		}
		t.stack = append(t.stack[:n-2], parent)
	}
	return nil
}

// flush writes each pending subtree as a segment.
func (t *treeWriter) flush(ctx context.Context) error {
	leaves := t.pending
	for _, s := range t.stack[t.written:] {
		if err := t.writeSubtree(ctx, s.depth, leaves[:s.leaves]); err != nil {
			return err
		}
		leaves = leaves[s.leaves:]
	}
	t.pending, t.written = t.pending[:0], len(t.stack)
	return nil
}

func (t *treeWriter) writeSubtree(ctx context.Context, depth int, leaves []scan.Node) error {
	var (
		entries   []proof.Entry
		witness   treeWitness
		selection []int32
	)
	for _, n := range leaves {
		witness.depths = append(witness.depths, byte(n.Depth-depth))
		if n.Kind == scan.Row {
			version, weight := entryHeader(n.Value)
			for range weight {
				selection = append(selection, int32(len(entries)))
			}
			entries = append(entries, proof.Entry{Value: n.Value})
			witness.headers = binary.AppendUvarint(binary.AppendUvarint(witness.headers, version), weight)
			witness.rowHints = append(witness.rowHints, n.Hashes[0][:hintBytes]...)
		}
	}
	space, _, err := t.DecodeEntries(entries)
	if err != nil {
		return err
	}
	if extra := pick(space, t.extraColumns()); len(extra) > 0 {
		for i := range entries {
			witness.extra = row.AppendRow(binary.AppendUvarint(witness.extra, uint64(row.Size(extra, i))),
				extra, i)
		}
	}
	cols := scan.Gather(t.columns.Apply(space), selection)
	witness.columnHints = columnHints(cols)
	first, last := leaves[0], leaves[len(leaves)-1]
	return t.write(ctx, segment{
		subtree:  subtree{depth, first.Hashes[first.Depth-depth]},
		firstKey: slices.Clone(first.Key), lastKey: slices.Clone(last.Key),
	}, cols, witness.encode())
}

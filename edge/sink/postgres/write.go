package postgres

import (
	"bytes"
	"context"
	"encoding/binary"
	"slices"

	"weir/client/api"
	"weir/edge/sink"
)

// Write implements sink.Target. It collects the changes of a block, because their order matters.
func (t *Target) Write(ctx context.Context, p *sink.Chunk) error {
	if err := t.begin(ctx); err != nil {
		return err
	}
	if p.Height != t.pending.height {
		if err := t.flush(ctx, 0); err != nil {
			return err
		}
		t.pending.height = p.Height
	}
	if p.Snapshot && !t.constraints.selfRef || len(t.sql.key) == 0 {
		return t.append(ctx, p.Height, p.Changes.Changes)
	}
	for _, c := range p.Changes.Changes {
		t.pending.add(c, t.sql.key)
	}
	if !t.wholeBlocks() && len(t.pending.changes) > busyRows {
		return t.flush(ctx, 1) // the last change may be the first half of an update
	}
	return nil
}

// wholeBlocks reports whether a part of a block's changes cannot be applied without the rest. With
// the option key, the new row of an update may precede the old one.
func (t *Target) wholeBlocks() bool { return t.constraints.any || t.ownKey }

// pending holds the net changes that have been written but not applied, in their order of arrival.
type pending struct {
	height  int64
	changes []change
	byKey   map[string]int
}

func (p *pending) add(c api.RowChange, key []int) {
	name := string(appendKey(nil, c.Row, key))
	i, ok := p.byKey[name]
	if !ok {
		if p.byKey == nil {
			p.byKey = map[string]int{}
		}
		i, p.changes = len(p.changes), append(p.changes, change{})
		p.byKey[name] = i
	}
	net := &p.changes[i]
	if c.Diff > 0 {
		net.now = c.Row
		return
	}
	if net.old == nil {
		net.old = c.Row
	}
	if slices.EqualFunc(net.now, c.Row, equal) { // a stream's row that is corrected in its own block
		net.now = nil
	}
}

// flush applies the pending changes, except for the last few.
func (t *Target) flush(ctx context.Context, keep int) error {
	all := t.pending.changes
	if len(all) == 0 {
		return nil
	}
	t.pending = pending{height: t.pending.height}
	for _, c := range all[len(all)-keep:] {
		for _, half := range []api.RowChange{{Diff: -1, Row: c.old}, {Diff: 1, Row: c.now}} {
			if half.Row != nil {
				t.pending.add(half, t.sql.key)
			}
		}
	}
	return t.classify(t.apply(ctx, all[:len(all)-keep]))
}

// appendKey appends an unambiguous encoding of some columns of a row.
func appendKey(to []byte, r row, columns []int) []byte {
	for _, k := range columns {
		if r[k] == nil {
			to = append(to, 0)
			continue
		}
		to = binary.AppendUvarint(to, uint64(len(*r[k]))+1)
		to = append(to, *r[k]...)
	}
	return to
}

// append loads rows with COPY. They must not conflict with existing rows.
func (t *Target) append(ctx context.Context, height int64, all []api.RowChange) error {
	t.copy = t.copy[:0]
	for i := range all {
		if all[i].Diff < 0 {
			return sink.Permanent("rows of the stream were removed at height %d: export to a new table",
				height)
		}
		for c, v := range all[i].Row {
			if c > 0 {
				t.copy = append(t.copy, '\t')
			}
			t.copy = appendCopy(t.copy, v)
		}
		t.copy = append(t.copy, '\n')
	}
	_, err := t.tx.Conn().PgConn().CopyFrom(ctx, bytes.NewReader(t.copy), t.sql.copy)
	return t.classify(err)
}

// appendCopy appends a value in the text format of COPY.
func appendCopy(to []byte, v *string) []byte {
	if v == nil {
		return append(to, `\N`...)
	}
	for _, c := range []byte(*v) {
		switch c {
		case '\\':
			to = append(to, `\\`...)
		case '\t':
			to = append(to, `\t`...)
		case '\n':
			to = append(to, `\n`...)
		case '\r':
			to = append(to, `\r`...)
		default:
			to = append(to, c)
		}
	}
	return to
}

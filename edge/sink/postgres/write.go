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
	if err := t.checkExact(ctx, p.Changes.Changes); err != nil {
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
	changes []keyChanges
	byKey   map[string]int
}

// keyChanges holds the consolidated changes of one key. If the key is unique, each list has at most
// one row at the end of a block.
type keyChanges struct{ removed, added []row }

func (p *pending) add(c api.RowChange, key []int) {
	name := string(appendKey(nil, c.Row, key))
	i, ok := p.byKey[name]
	if !ok {
		if p.byKey == nil {
			p.byKey = map[string]int{}
		}
		i, p.changes = len(p.changes), append(p.changes, keyChanges{})
		p.byKey[name] = i
	}
	same, opposite := &p.changes[i].added, &p.changes[i].removed
	if c.Diff < 0 {
		same, opposite = opposite, same
	}
	at := slices.IndexFunc(*opposite, func(r row) bool { return slices.EqualFunc(r, c.Row, equal) })
	if at < 0 {
		*same = append(*same, c.Row)
	} else { // such as a stream's row that is corrected in its own block
		*opposite = slices.Delete(*opposite, at, at+1)
	}
}

// flush applies the pending changes, except for the last few.
func (t *Target) flush(ctx context.Context, keep int) error {
	all := t.pending.changes
	if len(all) == 0 {
		return nil
	}
	t.pending = pending{height: t.pending.height}
	for _, k := range all[len(all)-keep:] {
		for _, r := range k.removed {
			t.pending.add(api.RowChange{Diff: -1, Row: r}, t.sql.key)
		}
		for _, r := range k.added {
			t.pending.add(api.RowChange{Diff: 1, Row: r}, t.sql.key)
		}
	}
	net := make([]change, 0, len(all))
	for _, k := range all[:len(all)-keep] {
		if len(k.removed) > 1 || len(k.added) > 1 {
			return sink.Permanent("several rows have the same key at height %d; %s", t.pending.height,
				uniqueKeyAdvice)
		}
		if c := (change{first(k.removed), first(k.added)}); c.old != nil || c.now != nil {
			net = append(net, c)
		}
	}
	return t.classify(t.apply(ctx, net))
}

const uniqueKeyAdvice = "the key, or the columns in the option key, must identify a row"

func first(rows []row) row {
	if len(rows) == 0 {
		return nil
	}
	return rows[0]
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

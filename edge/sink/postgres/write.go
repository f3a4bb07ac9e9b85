package postgres

import (
	"bytes"
	"context"
	"encoding/binary"

	"weir/client/api"
	"weir/edge/sink"
)

// Write implements sink.Target.
func (t *Target) Write(ctx context.Context, p *sink.Chunk) error {
	if err := t.begin(ctx); err != nil {
		return err
	}
	all := p.Changes.Changes
	if p.Snapshot || len(t.sql.key) == 0 {
		return t.append(ctx, p.Height, all)
	}
	// Only the last change to each key matters. In an update, the old row precedes the new one.
	last := make(map[string]int, len(all))
	var key []byte
	for i := range all {
		key = t.appendKey(key[:0], all[i].Row)
		last[string(key)] = i
	}
	var deletes, upserts []int
	for i := range all {
		key = t.appendKey(key[:0], all[i].Row)
		switch {
		case last[string(key)] != i:
		case all[i].Diff < 0:
			deletes = append(deletes, i)
		default:
			upserts = append(upserts, i)
		}
	}
	return t.apply(ctx, rowsOf(all, deletes), rowsOf(all, upserts))
}

func rowsOf(all []api.RowChange, which []int) [][]*string {
	out := make([][]*string, len(which))
	for i, at := range which {
		out[i] = all[at].Row
	}
	return out
}

// appendKey appends an unambiguous encoding of the row's key.
func (t *Target) appendKey(to []byte, row []*string) []byte {
	for _, k := range t.sql.key {
		if row[k] == nil {
			to = append(to, 0)
			continue
		}
		to = binary.AppendUvarint(to, uint64(len(*row[k]))+1)
		to = append(to, *row[k]...)
	}
	return to
}

// apply deletes rows by key and then upserts others.
func (t *Target) apply(ctx context.Context, deletes, upserts [][]*string) error {
	if len(t.sql.key) == 0 {
		return nil
	}
	var plainKeys, nullKeys [][]*string // keys without and with NULL
	for _, row := range deletes {
		key, to := make([]*string, len(t.sql.key)), &plainKeys
		for i, k := range t.sql.key {
			if key[i] = row[k]; key[i] == nil {
				to = &nullKeys
			}
		}
		*to = append(*to, key)
	}
	for _, s := range []struct {
		sql    string
		rows   [][]*string
		width  int
		always bool // run even without rows, so that the server checks the statement
	}{
		{t.sql.remove, plainKeys, len(t.sql.key), false},
		{t.sql.removeNullable, nullKeys, len(t.sql.key), false},
		{t.sql.insert, upserts, len(t.rel.Columns), deletes == nil && upserts == nil},
	} {
		if len(s.rows) == 0 && !s.always {
			continue
		}
		args := make([]any, s.width)
		for c := range args {
			texts := make([]*string, len(s.rows))
			for i, row := range s.rows {
				texts[i] = row[c]
			}
			args[c] = texts
		}
		if _, err := t.tx.Exec(ctx, s.sql, args...); err != nil {
			return classify(err)
		}
	}
	return nil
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
	return classify(err)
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

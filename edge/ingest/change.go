package ingest

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"weir/client"
	"weir/edge/record"
	"weir/internal/backoff"
	"weir/internal/sqlquote"
	"weir/stream/row"
	"weir/stream/value"
)

// maxRecentBytes is the size of the cache of written rows at which it is emptied.
const maxRecentBytes = 8 << 20

// Action is the effect of a record on a table.
type Action uint8

// The actions.
const (
	Put      Action = iota // insert or replace the row
	Delete                 // delete the row with the decoded key
	Truncate               // delete all rows
	Ignore                 // do nothing
)

// Change describes how the row that a Decoder has just decoded is applied.
type Change struct {
	Action Action
	// OldKey, if set, is a row that holds the primary key which the row had before.
	OldKey []value.Datum
	// Unchanged lists the columns that the record omits, and that keep their current values.
	Unchanged []int
}

// ChangeOf returns the change for the record that d has just decoded. A decoder of change events
// reports it with a method of this signature.
func ChangeOf(d Decoder, r *record.Record) Change {
	if changes, ok := d.(interface{ Change(*record.Record) Change }); ok {
		return changes.Change(r)
	}
	if r.Body == nil {
		return Change{Action: Delete}
	}
	return Change{}
}

// recentRows holds the rows that may not be committed yet, by primary key. A deleted row is nil.
// It spares a record with unchanged columns from waiting for a block, and is created for the first
// such record.
type recentRows struct {
	rows  map[string][]value.Datum
	bytes int
}

// remember adds a written row to the cache, if there is one.
func (p *ingester) remember(op row.Op, values []value.Datum) {
	if p.recent == nil {
		return
	}
	key := p.keyCondition(values)
	p.recent.rows[key] = nil
	p.recent.bytes += len(key)
	if op != row.OpDelete {
		p.recent.rows[key] = slices.Clone(values)
		for _, d := range values {
			p.recent.bytes += len(d.S) + datumBytes
		}
	}
	if p.recent.bytes > maxRecentBytes {
		p.recent = nil
	}
}

// datumBytes is the approximate size of a value.Datum.
const datumBytes = 80

// fillUnchanged copies the columns that a record omits from the current row into p.row.
func (p *ingester) fillUnchanged(ctx context.Context, c Change) error {
	if p.recent == nil {
		if err := p.commitPending(); err != nil {
			return err
		}
		p.recent = &recentRows{rows: map[string][]value.Datum{}}
	}
	key := p.keyCondition(p.row)
	if c.OldKey != nil {
		key = p.keyCondition(c.OldKey)
	}
	current, cached := p.recent.rows[key]
	if !cached {
		rows, err := p.selectRows(ctx, c.Unchanged, "WHERE "+key)
		if err != nil {
			return err
		}
		if len(rows) > 0 {
			current = rows[0]
		}
	}
	if current == nil {
		return &record.DecodeError{
			Column: p.w.Schema().Relation.Columns[c.Unchanged[0]].Name,
			Reason: "the record omits this unchanged value, and the table has no row with its key: " +
				"set REPLICA IDENTITY FULL on the source table",
		}
	}
	for _, i := range c.Unchanged {
		p.row[i] = current[i]
	}
	return nil
}

// truncate deletes all rows of the table in batches. Their position is the one before the record,
// so that a restart finishes the job.
func (p *ingester) truncate(ctx context.Context) error {
	p.recent = nil
	for limit := p.Batch; ; {
		if err := p.commitPending(); err != nil {
			return err
		}
		keys, err := p.selectRows(ctx, p.w.Schema().Relation.Key, fmt.Sprint("LIMIT ", limit))
		if err != nil || len(keys) == 0 {
			return err
		}
		for _, key := range keys {
			p.appendRow(row.OpDelete, key, p.next)
		}
		if p.limit > 0 { // the network has rejected a batch, perhaps one of these for its size
			limit = p.limit
		}
	}
}

// commitPending sends the batch and waits until all rows are committed.
func (p *ingester) commitPending() error {
	if len(p.nexts) > 0 {
		if err := p.send(); err != nil {
			return err
		}
	}
	return p.w.Flush()
}

// keyCondition returns the SQL condition that selects the row with the primary key of values.
func (p *ingester) keyCondition(values []value.Datum) string {
	rel := p.w.Schema().Relation
	terms := make([]string, len(rel.Key))
	for i, k := range rel.Key {
		terms[i] = sqlquote.Ident(rel.Columns[k].Name) + " = " +
			sqlquote.Literal(value.Format(values[k]))
	}
	return strings.Join(terms, " AND ")
}

// selectRows reads some columns of the table from a node that has all acknowledged rows. The other
// columns of the result are NULL.
func (p *ingester) selectRows(
	ctx context.Context, columns []int, clause string,
) ([][]value.Datum, error) {
	schema := p.w.Schema()
	names := make([]string, len(columns))
	for i, c := range columns {
		names[i] = sqlquote.Ident(schema.Relation.Columns[c].Name)
	}
	table := strings.Split(p.Writer.Relation, ".")
	for i := range table {
		table[i] = sqlquote.Ident(table[i])
	}
	sql := fmt.Sprintf("SELECT %s FROM %s %s", strings.Join(names, ", "), strings.Join(table, "."),
		clause)
	for wait := backoff.New(); ; {
		res, err := p.Client.Query(ctx, sql)
		if err != nil {
			// The error is not wrapped, so that it is not mistaken for the rejection of a batch.
			return nil, fmt.Errorf("a change event needs the current rows of %s, which the gateway's "+
				"token must be allowed to read: %s", schema.Relation.Name, client.Reason(err))
		}
		if res.Height >= p.w.Height() {
			return parseRows(schema, columns, res.Rows)
		}
		if err := wait.Wait(ctx); err != nil {
			return nil, err
		}
	}
}

func parseRows(schema *client.Schema, columns []int, texts [][]*string) ([][]value.Datum, error) {
	rows := make([][]value.Datum, len(texts))
	for n := range texts {
		rows[n] = make([]value.Datum, len(schema.Types))
		for i, c := range columns {
			if texts[n][i] == nil {
				continue
			}
			var err *value.Error
			if rows[n][c], err = (value.Settings{}).Parse(*texts[n][i], schema.Types[c]); err != nil {
				return nil, fmt.Errorf("read column %s of %s: %s", schema.Relation.Columns[c].Name,
					schema.Relation.Name, err.Msg)
			}
		}
	}
	return rows, nil
}

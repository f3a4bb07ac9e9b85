package migrate

import (
	"cmp"
	"context"
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"weir/app"
	"weir/app/tx"
	"weir/app/units"
	"weir/client/api"
	"weir/node/pgcatalog/deparse"
	"weir/stream/catalog"
	"weir/stream/value"
)

// version is a relation before or after a change. The zero value stands for none.
type version struct {
	columns []api.Column
	numeric []bool
	rows    [][]value.Datum
}

func (v *version) index(column string) int {
	return slices.IndexFunc(v.columns, func(c api.Column) bool { return c.Name == column })
}

func versionOf(cat *catalog.Catalog, r *catalog.Relation) (v version) {
	if r == nil {
		return v
	}
	for _, i := range r.ShownColumns() {
		c := r.Columns[i]
		v.columns = append(v.columns, api.Column{Name: c.Name, Type: deparse.TypeName(c.Type, cat)})
		v.numeric = append(v.numeric, serialTypes[c.Type.Kind] != "" || c.Type.Kind == value.Numeric ||
			c.Type.Kind == value.Float4 || c.Type.Kind == value.Float8)
	}
	return v
}

// compare returns the difference between two versions of a relation, of which one may be nil.
func (p *previewer) compare(ctx context.Context, was, now *catalog.Relation, hidden bool) (
	d api.RelationDifference, err error,
) {
	fork := p.Fork.Snapshot()
	if now != nil {
		d.Name, d.Key = relationName(fork.Catalog, now), keyOf(now)
	} else {
		d.Name, d.Key = relationName(p.today.Catalog, was), keyOf(was)
	}
	before, after := versionOf(p.today.Catalog, was), versionOf(fork.Catalog, now)
	d.Kind = catalog.Object{Relation: cmp.Or(now, was)}.Kind()
	d.ColumnsBefore, d.ColumnsAfter = before.columns, after.columns
	if hidden {
		d.Change = "hidden"
		return d, nil
	}
	if d.Reason = unavailable(fork, now); d.Reason != "" {
		d.Change = "suspended"
		return d, nil
	}
	d.Change = kindOfChange(was, now, !slices.Equal(before.columns, after.columns))
	d.Reason = failedRows(p.today, fork, was, now)
	if was != nil && now != nil && now.Kind == catalog.Table && sameRows(p.today, fork, was, now) {
		d.RowsBefore = int64(p.today.Env().Statistics.Rows(was.ID)) // a table can be too large to read
		d.RowsAfter = d.RowsBefore
		return d, nil
	}
	if unavailable(p.today, was) != "" {
		was, d.Reason = nil, "it has no result today"
	}
	for _, side := range []struct {
		s    *app.Snapshot
		r    *catalog.Relation
		v    *version
		when string
	}{{p.today, was, &before, "today"}, {fork, now, &after, "afterwards"}} {
		if side.r == nil {
			continue
		}
		var free func()
		side.v.rows, free, err = p.query(ctx, side.s, "TABLE "+relationName(side.s.Catalog, side.r))
		if rej := tx.AsReject(err); rej != nil && rej.SQLState == catalog.StateFailedRowsError {
			d.Reason = cmp.Or(d.Reason, rej.Message) + "; it has no result " + side.when
			continue
		} else if err != nil {
			return d, err
		}
		defer free()
	}
	if was != nil && now != nil && !slices.Equal(keyOf(was), d.Key) {
		d.Key = nil
	}
	err = p.match(&d, &before, &after)
	if d.Change == "unchanged" && d.Inserted+d.Deleted+d.Updated > 0 {
		d.Change = "changed"
	}
	d.Totals = totals(d.Key, &before, &after)
	return d, err
}

func kindOfChange(was, now *catalog.Relation, otherColumns bool) string {
	switch {
	case was == nil:
		return "created"
	case now == nil:
		return "dropped"
	case otherColumns:
		return "changed"
	}
	return "unchanged"
}

// unavailable returns why a relation cannot be read, or "".
func unavailable(s *app.Snapshot, r *catalog.Relation) string {
	if r == nil {
		return ""
	}
	if status := statusOf(s, r.ID); r.Kind == catalog.View && status.State != catalog.Live {
		return strings.TrimSpace(cmp.Or(status.Reason, "backfilling") + " " + s.MissingPrivilege(r))
	}
	for _, id := range r.Uses {
		if r.Kind == catalog.PlainView && unavailable(s, s.Catalog.ByID(id)) != "" {
			return "INPUT"
		}
	}
	return ""
}

// failedRows describes the rows that a view leaves out because they raise errors, if it has any.
func failedRows(before, after *app.Snapshot, was, now *catalog.Relation) string {
	var n, m uint64
	if was != nil {
		n = statusOf(before, was.ID).ErrorCount
	}
	if now != nil {
		m = statusOf(after, now.ID).ErrorCount
	}
	if n+m == 0 {
		return ""
	}
	return fmt.Sprintf("failed rows: %d before, %d after", n, m)
}

func sameRows(before, after *app.Snapshot, was, now *catalog.Relation) bool {
	a, _ := before.Version.Root(units.RowsOf(was))
	b, _ := after.Version.Root(units.RowsOf(now))
	return a == b && was.ID == now.ID
}

// entryBytes estimates the memory of an entry of match's hash table, without its key.
const entryBytes = 96

// match pairs the rows of two versions in a hash join: by their key, or else by all the columns
// that both have.
func (p *previewer) match(d *api.RelationDifference, before, after *version) error {
	var common []string
	for _, c := range after.columns {
		if before.index(c.Name) >= 0 {
			common = append(common, c.Name)
		}
	}
	key := d.Key
	if key == nil && (len(before.rows) != 1 || len(after.rows) != 1) { // a grand total is updated
		key = common
	}
	oldKey, newKey := before.encoder(key), after.encoder(key)
	oldRow, newRow := before.encoder(common), after.encoder(common)
	unmatched, held := map[string][]int{}, p.Fork.Bytes()
	for i, row := range before.rows {
		k := oldKey(row)
		unmatched[k] = append(unmatched[k], i)
		if held += entryBytes + int64(len(k)); i%4096 == 0 {
			if err := p.Charge(held); err != nil {
				return err
			}
		}
	}
	example := func(count *int64, was, now []value.Datum) {
		if *count++; len(d.Rows) < p.limit {
			d.Rows = append(d.Rows, api.RowDifference{Before: formatRow(was), After: formatRow(now)})
		}
	}
	matched := make([]bool, len(before.rows))
	for _, row := range after.rows {
		k := newKey(row)
		if len(unmatched[k]) == 0 {
			example(&d.Inserted, nil, row)
			continue
		}
		i := unmatched[k][0]
		if unmatched[k], matched[i] = unmatched[k][1:], true; oldRow(before.rows[i]) != newRow(row) {
			example(&d.Updated, before.rows[i], row)
		}
	}
	fresh := d.Rows
	d.Rows = nil
	for i, row := range before.rows {
		if !matched[i] {
			example(&d.Deleted, row, nil)
		}
	}
	// Without a key, the deleted rows have the old values, so they get up to half of the examples.
	fresh = fresh[:min(len(fresh), p.limit-min(len(d.Rows), p.limit/2))]
	d.Rows = slices.Concat(fresh, d.Rows[:min(len(d.Rows), p.limit-len(fresh))])
	d.RowsBefore, d.RowsAfter = int64(len(before.rows)), int64(len(after.rows))
	return nil
}

// encoder returns a function that encodes some columns of a row by their text, which a wider type
// keeps.
func (v *version) encoder(columns []string) func([]value.Datum) string {
	at := make([]int, len(columns))
	for i, name := range columns {
		at[i] = v.index(name)
	}
	var b []byte
	return func(row []value.Datum) string {
		b = b[:0]
		for _, i := range at {
			if b = append(b, 0); !row[i].IsNull() { // text has no zero byte
				b = value.AppendText(append(b, '='), row[i])
			}
		}
		return string(b)
	}
}

func formatRow(row []value.Datum) (out []*string) {
	for _, d := range row {
		if out = append(out, nil); !d.IsNull() {
			out[len(out)-1] = new(string(value.AppendText(nil, d)))
		}
	}
	return out
}

func totals(key []string, before, after *version) (out []api.Total) {
	for _, v := range []*version{after, before} {
		for i, c := range v.columns {
			if v.numeric[i] && !slices.Contains(key, c.Name) &&
				!slices.ContainsFunc(out, func(t api.Total) bool { return t.Column == c.Name }) {
				out = append(out, api.Total{
					Column: c.Name, Before: before.sum(c.Name), After: after.sum(c.Name),
				})
			}
		}
	}
	return out
}

// sum returns the exact sum of a column, or nil if that is missing, or has anything but numbers.
func (v *version) sum(column string) *string {
	i := v.index(column)
	if i < 0 || !v.numeric[i] {
		return nil
	}
	var total, term big.Rat
	scale := 0
	for _, row := range v.rows {
		if row[i].IsNull() {
			continue
		}
		text := string(value.AppendText(nil, row[i]))
		if _, ok := term.SetString(text); !ok {
			return nil
		}
		mantissa, exponent, _ := strings.Cut(text, "e")
		_, decimals, _ := strings.Cut(mantissa, ".")
		shift, _ := strconv.Atoi(exponent)
		scale = max(scale, len(decimals)-shift)
		total.Add(&total, &term)
	}
	return new(total.FloatString(scale))
}

package sqldiff

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// server is a connection to one of the two systems.
type server struct {
	*pgconn.PgConn
	statements map[string]bool             // names of the prepared statements
	restore    func(context.Context) error // see RestoreWith
	prove      func(sql string) error      // see ProveWith
}

// result is the response to a statement.
type result struct {
	err   error
	tag   string
	names []string
	oids  []uint32
	rows  [][]string
}

const null = "<null>"

// state returns the SQLSTATE of the error, or "" for success.
func (r *result) state() string {
	if e, ok := errors.AsType[*pgconn.PgError](r.err); ok {
		return e.Code
	}
	if r.err != nil {
		return connectionFailure
	}
	return ""
}

const connectionFailure = "08006"

func (r *result) String() string {
	if e, ok := errors.AsType[*pgconn.PgError](r.err); ok {
		return strings.TrimSpace(e.Error() + " " + e.Detail + " " + e.Where)
	}
	if r.err != nil {
		return r.err.Error()
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s %v %v", r.tag, r.names, r.oids)
	for _, row := range r.rows[:min(len(r.rows), 6)] {
		fmt.Fprintf(&b, "\n    %.300s", strings.Join(row, " | "))
	}
	return b.String()
}

func read(rd *pgconn.ResultReader) *result {
	r := &result{}
	for _, f := range rd.FieldDescriptions() {
		r.names = append(r.names, f.Name)
		r.oids = append(r.oids, f.DataTypeOID)
	}
	for rd.NextRow() {
		row := make([]string, len(rd.Values()))
		for i, v := range rd.Values() {
			if row[i] = string(v); v == nil {
				row[i] = null
			}
		}
		r.rows = append(r.rows, row)
	}
	tag, err := rd.Close()
	r.tag, r.err = tag.String(), err
	return r
}

// script sends several statements in one message. An error is in the last result.
func (s *server) script(ctx context.Context, sql string) (out []*result) {
	all := s.Exec(ctx, sql)
	for all.NextResult() {
		out = append(out, read(all.ResultReader()))
	}
	if err := all.Close(); err != nil || len(out) == 0 {
		out = append(out, &result{err: err})
	}
	return out
}

// exec returns the result of the last statement that ran.
func (s *server) exec(ctx context.Context, sql string) *result {
	all := s.script(ctx, sql)
	return all[len(all)-1]
}

func (s *server) send(ctx context.Context, r request) *result {
	switch {
	case r.data != "":
		tag, err := s.CopyFrom(ctx, strings.NewReader(r.data), r.sql)
		return &result{tag: tag.String(), err: err}
	case r.prepared:
		return read(s.ExecParams(ctx, r.sql, r.params, nil, nil, nil))
	}
	return s.exec(ctx, r.sql)
}

// prepared runs a query as a named prepared statement, so that it is planned only once.
func (s *server) prepared(ctx context.Context, name, sql string) *result {
	if !s.statements[name] {
		if _, err := s.Prepare(ctx, name, sql, nil); err != nil {
			return &result{err: err}
		}
		s.statements[name] = true
	}
	return read(s.ExecPrepared(ctx, name, nil, nil, nil))
}

// compare returns the aspect in which two successful results differ, or "".
func compare(a, b *result, inOrder bool) string {
	if !inOrder {
		slices.SortFunc(a.rows, slices.Compare)
		slices.SortFunc(b.rows, slices.Compare)
	}
	switch {
	case !slices.Equal(a.names, b.names):
		return "column names"
	case !slices.EqualFunc(a.rows, b.rows, func(x, y []string) bool { return sameRow(b.oids, x, y) }):
		dropCommonRows(a, b)
		return "rows"
	case !slices.EqualFunc(a.oids, b.oids, sameType):
		return "column types"
	case strings.Replace(a.tag, "MATERIALIZED ", "", 1) != b.tag:
		return "command tag"
	}
	return ""
}

// readAs maps types to an equivalent that drivers read in the same way: varchar, char, regtype and
// void to text, and likewise their arrays; and bit to bit varying.
var readAs = map[uint32]uint32{
	1042: 25, 1043: 25, 2206: 25, oidVoid: 25, 1014: 1009, 1015: 1009, 1560: 1562,
}

// sameType compares type OIDs, ignoring user-defined types, whose OIDs differ.
func sameType(weir, postgres uint32) bool {
	return postgres >= oidFirstUser ||
		cmp.Or(readAs[weir], weir) == cmp.Or(readAs[postgres], postgres)
}

// dropCommonRows trims both results to start at the first row that differs.
func dropCommonRows(a, b *result) {
	for len(a.rows) > 0 && len(b.rows) > 0 && slices.Equal(a.rows[0], b.rows[0]) {
		a.rows, b.rows = a.rows[1:], b.rows[1:]
	}
}

// sameRow compares rows, with a tolerance for floats.
func sameRow(oids []uint32, a, b []string) bool {
	for i := range a {
		if a[i] == b[i] {
			continue
		}
		tolerance := 1e-11
		switch {
		case oids[i] == oidFloat4:
			tolerance = 1e-6
		case oids[i] != oidFloat8:
			return false
		}
		x, errX := strconv.ParseFloat(a[i], 64)
		y, errY := strconv.ParseFloat(b[i], 64)
		if errX != nil || errY != nil || !(math.Abs(x-y) <= tolerance*max(math.Abs(y), 1e-3)) {
			return false
		}
	}
	return true
}

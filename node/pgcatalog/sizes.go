package pgcatalog

import (
	"regexp"
	"strconv"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/value"
)

// Size is the size of a relation or index. Bytes are those of the encoded keys and rows, which are
// the same on every node; pages, hashes and earlier versions take more on disk.
type Size struct{ Rows, Bytes int64 }

// Measurer is implemented by a State that stores rows. It estimates large sizes from samples, and
// returns false for one that it cannot know.
type Measurer interface {
	RelationSize(r *catalog.Relation) (Size, bool)
	IndexSize(of *catalog.Relation, x *catalog.Index) (Size, bool)
}

// blockSize is the unit of relpages, as in PostgreSQL.
const blockSize = 8192

// SeesRows reports whether a reader may learn anything about the rows of a relation, such as their
// number. readsAll is as in Source. The hidden columns of a view hold values of its inputs.
func SeesRows(r *catalog.Relation, readsAll func(relations []uint32) bool) bool {
	return readsAll == nil ||
		readsAll([]uint32{r.ID}) && (len(visible(r)) == len(r.Columns) || readsAll(r.Inputs))
}

// allSizes returns the sizes that the session may know, by the OIDs of relations and indexes. A
// primary key has no bytes, because the rows are stored by it.
func (t *tables) allSizes() map[int]Size {
	m, ok := t.State.(Measurer)
	if t.sizes != nil || !ok {
		return t.sizes
	}
	t.sizes = map[int]Size{}
	for _, r := range t.relations() {
		if !SeesRows(r, t.ReadsAll) {
			continue
		}
		if size, ok := m.RelationSize(r); ok {
			t.sizes[int(r.ID)] = size
		}
	}
	t.eachIndex(func(x index) {
		of, ok := t.sizes[int(x.of.ID)]
		size := Size{}
		if ok && x.def != nil {
			size, ok = m.IndexSize(x.of, x.def)
		}
		if ok {
			t.sizes[x.id] = Size{Rows: of.Rows, Bytes: size.Bytes}
		}
	})
	return t.sizes
}

// allColumns matches a star, except that of count(*).
var allColumns = regexp.MustCompile(`(?i)[^(]\*|\btable\s|to_json|\((?:c|pg_class)\)`)

// withSizes sets reltuples and relpages in the rows of pg_class. Sampling reads pages, so it is
// left out if the query cannot show them.
func (t *tables) withSizes(classes []row) []row {
	if Dumping(t.Settings) || !t.mentions("reltuples", "relpages") && !allColumns.MatchString(t.Text) {
		return classes
	}
	for _, c := range classes {
		if size, ok := t.allSizes()[c["oid"].(int)]; ok && c["relkind"] != "v" {
			c["reltuples"], c["relpages"] = int(size.Rows), int((size.Bytes+blockSize-1)/blockSize)
		}
	}
	return classes
}

// sizeFunctions returns the functions that report and format sizes.
func (t *tables) sizeFunctions() []*catalog.Function {
	pretty := func(k value.Kind) *catalog.Function {
		size := []expr.Expr{cast(argument(0, k), text)}
		return function("pg_size_pretty",
			&expr.Call{Fn: "pg_size_pretty(text)", Args: size, T: value.Of(text)}, k)
	}
	out := []*catalog.Function{
		pretty(number), pretty(value.Numeric),
		function("pg_size_bytes", &expr.Call{
			Fn: "pg_size_bytes(text)", Args: []expr.Expr{argument(0, text)}, T: value.Of(number),
		}, text),
	}
	if t.mentions("relation_size", "table_size", "indexes_size") {
		out = append(out, t.relationSizes()...)
	}
	if t.mentions("database_size", "tablespace_size") {
		out = append(out, t.totalSizes()...)
	}
	return out
}

// relationSizes returns pg_relation_size and its relatives, for OIDs and for names.
func (t *tables) relationSizes() (out []*catalog.Function) {
	sizes, ofIndexes := t.allSizes(), map[int]int64{}
	t.eachIndex(func(x index) { ofIndexes[int(x.of.ID)] += sizes[x.id].Bytes })
	add := func(name string, bytes func(id int) int64, more ...value.Kind) {
		if !t.mentions(name) {
			return
		}
		byID := map[string]string{}
		for _, r := range relations { // the catalogs are computed
			if t.Catalog().ByID(uint32(tableOIDs[r.ID])) == nil {
				byID[digitsOf(tableOIDs[r.ID])] = "0"
			}
		}
		for id := range sizes {
			byID[digitsOf(id)] = strconv.FormatInt(bytes(id), 10)
		}
		for i, id := range []expr.Expr{argument(0, number), t.relationID()} {
			body := cast(lookup(byID, id), number)
			if more != nil {
				forks := map[string]string{"main": "1", "fsm": "0", "vm": "0", "init": "0"}
				body = call("*", body, cast(lookup(forks, argument(1, text)), number))
			}
			args := append([]value.Kind{[]value.Kind{number, text}[i]}, more...)
			out = append(out, function(name, body, args...))
		}
	}
	own := func(id int) int64 { return sizes[id].Bytes }
	add("pg_relation_size", own)
	add("pg_relation_size", own, text)
	add("pg_table_size", own)
	add("pg_indexes_size", func(id int) int64 { return ofIndexes[id] })
	add("pg_total_relation_size", func(id int) int64 { return own(id) + ofIndexes[id] })
	return out
}

// totalSizes returns pg_database_size and pg_tablespace_size. They add up what the session may
// read, since the size of the node's files would reveal the growth of other relations.
func (t *tables) totalSizes() (out []*catalog.Function) {
	total := int64(0)
	for _, size := range t.allSizes() {
		total += size.Bytes
	}
	add := func(name string, keys ...string) {
		byKey := map[string]string{}
		for _, key := range keys {
			if t.allSizes() != nil {
				byKey[key] = strconv.FormatInt(total, 10)
			}
		}
		for _, k := range []value.Kind{number, text} {
			out = append(out, function(name, cast(lookup(byKey, argument(0, k)), number), k))
		}
	}
	names := []string{digitsOf(database), t.Database}
	if t.Rules.Database() == "" {
		names = append(names, "postgres") // an alias of the shared database
	}
	add("pg_database_size", names...)
	add("pg_tablespace_size", digitsOf(tablespace), "pg_default")
	return out
}

// variableSize is the size of a value of variable length, with a header of four bytes. A numeric
// has two more, and two for each four significant digits on either side of its point.
var variableSize = sqlExpression(`(type text, v text) RETURNS int RETURN 4 + CASE type
	WHEN 'bytea' THEN octet_length(v::bytea)
	WHEN 'numeric' THEN 2 + 2 * CASE WHEN v !~ '[1-9]' THEN 0 ELSE
		(length(ltrim(split_part(v, '.', 1), '-0')) + 3) / 4 +
		(length(rtrim(split_part(v, '.', 2), '0')) + 3) / 4 -
		coalesce(length(substring(v, '[1-9](0*)(?:\.0*)?$')) / 4, 0) *
			(split_part(v, '.', 2) !~ '[1-9]')::int -
		coalesce(length(substring(v, '^-?0\.(0*)')) / 4, 0) END
	ELSE octet_length(v) END`)

// columnSize returns pg_column_size, to which Desugar passes the type and the text of a value.
func (t *tables) columnSize() []*catalog.Function {
	lengths, names := map[string]string{}, t.typeNames()
	for _, r := range t.types() {
		if n := r["typlen"].(int); n > 0 {
			lengths[names[digitsOf(r["oid"].(int))]] = digitsOf(n)
		}
	}
	return []*catalog.Function{function("pg_column_size", &expr.Case{
		Whens: []expr.Expr{call("is_null", argument(1, text))}, Thens: []expr.Expr{null(small)},
		Else: &expr.Coalesce{T: value.Of(small), Args: []expr.Expr{
			cast(lookup(lengths, argument(0, text)), small), variableSize(),
		}},
		T: value.Of(small),
	}, text, text)}
}

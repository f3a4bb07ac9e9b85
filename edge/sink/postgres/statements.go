package postgres

import (
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"weir/client/api"
)

// statements builds the SQL for one target table. Values are passed as one text array per column.
type statements struct {
	table        string
	all          []int // the numbers of all columns
	key          []int // empty if the table is append-only
	names, types []string
	create       string
	copy         string
	upsert       string
	insert       string
}

func newStatements(table string, rel *api.Relation, key []int) statements {
	s := statements{table: table, key: key}
	var defined, set, cast []string
	for i, c := range rel.Columns {
		name := pgx.Identifier{c.Name}.Sanitize()
		s.all, s.names, s.types = append(s.all, i), append(s.names, name), append(s.types, c.Type)
		defined = append(defined, name+" "+c.Type)
		cast = append(cast, fmt.Sprintf("c%d::%s", i, c.Type))
		set = append(set, fmt.Sprintf("%s = EXCLUDED.%[1]s", name))
	}
	all := strings.Join(s.names, ", ")
	s.copy = fmt.Sprintf("COPY %s (%s) FROM STDIN", table, all)
	if len(key) == 0 {
		s.create = fmt.Sprintf("CREATE TABLE %s (%s)", table, strings.Join(defined, ", "))
		return s
	}
	var keys []string
	unique := "PRIMARY KEY"
	for _, i := range key {
		if keys = append(keys, s.names[i]); !rel.Columns[i].NotNull {
			unique = "UNIQUE NULLS NOT DISTINCT" // a view's key may contain NULL
		}
	}
	by := strings.Join(keys, ", ")
	s.create = fmt.Sprintf("CREATE TABLE %s (%s, %s (%s))", table, strings.Join(defined, ", "), unique,
		by)
	// The conditions make the parts of write run one after the other.
	insert := func(parameter int) string {
		return fmt.Sprintf("INSERT INTO %s (%s) SELECT %s FROM unnest(%s) AS new (%s) "+
			"WHERE (TABLE weir_deleted) >= 0", table, all, strings.Join(cast, ", "),
			numbered("$%d::text[]", parameter, len(s.all)), numbered("c%d", 0, len(s.all)))
	}
	s.upsert = insert(1) + " ON CONFLICT (" + by + ") DO UPDATE SET " + strings.Join(set, ", ")
	s.insert = insert(len(s.all)+1) + " AND (SELECT count(*) FROM weir_upserted) >= 0"
	return s
}

// write returns the statement of Target.write. Its parameters are the columns of the upserts and of
// the inserts, then the deleted keys without NULL if plain is set, and with NULL if nullable is.
func (s *statements) write(plain, nullable bool) string {
	with, count, parameter := "WITH ", "0", 2*len(s.all)+1
	for i, operator := range []string{"=", "IS NOT DISTINCT FROM"} {
		if i == 0 && plain || i == 1 && nullable {
			with += fmt.Sprintf("weir_delete%d AS (DELETE FROM %s t USING unnest(%s) AS old (%s) "+
				"WHERE %s RETURNING 1), ", i, s.table, numbered("$%d::text[]", parameter, len(s.key)),
				numbered("k%d", 0, len(s.key)), s.sameKey(operator))
			count += fmt.Sprintf(" + (SELECT count(*) FROM weir_delete%d)", i)
			parameter += len(s.key)
		}
	}
	return fmt.Sprintf("%sweir_deleted AS (SELECT %s), weir_upserted AS (%s RETURNING 1) %s", with,
		count, s.upsert, s.insert)
}

// park returns a statement that sets a column of some rows to one of temporaryValues, or to NULL.
// Its parameters are all new values of the column, and the keys of the rows.
func (s *statements) park(column int, value string) string {
	value = strings.NewReplacer("{column}", s.names[column], "{table}", s.table).Replace(value)
	return fmt.Sprintf("WITH weir_new (v) AS (SELECT unnest($1::text[])::%s) "+
		"UPDATE %s t SET %s = %s FROM unnest(%s) WITH ORDINALITY AS old (%s, n) WHERE %s",
		s.types[column], s.table, s.names[column], value, numbered("$%d::text[]", 2, len(s.key)),
		numbered("k%d", 0, len(s.key)), s.sameKey("="))
}

// sameKey returns the condition that joins the table t with the keys in old.
func (s *statements) sameKey(operator string) string {
	terms := make([]string, len(s.key))
	for n, i := range s.key {
		terms[n] = fmt.Sprintf("t.%s %s old.k%d::%s", s.names[i], operator, n, s.types[i])
	}
	return strings.Join(terms, " AND ")
}

// numbered returns a list of n items that are numbered from first, such as "c0, c1".
func numbered(format string, first, n int) string {
	out := make([]string, n)
	for i := range out {
		out[i] = fmt.Sprintf(format, first+i)
	}
	return strings.Join(out, ", ")
}

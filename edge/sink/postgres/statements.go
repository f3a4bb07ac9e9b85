package postgres

import (
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"weir/client/api"
)

// statements holds the SQL for one target table. Values are passed as one text array per column.
type statements struct {
	table          string
	key            []int // empty if the table is append-only
	create         string
	copy           string
	insert         string // upsert by key
	remove         string // delete by keys that contain no NULL
	removeNullable string // delete by keys that may contain NULL
}

func newStatements(table string, rel *api.Relation, key []int) statements {
	s := statements{table: table, key: key}
	names := make([]string, len(rel.Columns))
	var defined, set, args, cast []string
	for i, c := range rel.Columns {
		names[i] = pgx.Identifier{c.Name}.Sanitize()
		defined = append(defined, names[i]+" "+c.Type)
		args = append(args, fmt.Sprintf("$%d::text[]", i+1))
		cast = append(cast, fmt.Sprintf("c%d::%s", i, c.Type))
		set = append(set, fmt.Sprintf("%s = EXCLUDED.%[1]s", names[i]))
	}
	all := strings.Join(names, ", ")
	s.copy = fmt.Sprintf("COPY %s (%s) FROM STDIN", table, all)
	if len(key) == 0 {
		s.create = fmt.Sprintf("CREATE TABLE %s (%s)", table, strings.Join(defined, ", "))
		return s
	}
	var keys, keyArgs, equal, same []string
	notNull := true
	for n, i := range key {
		keys = append(keys, names[i])
		keyArgs = append(keyArgs, fmt.Sprintf("$%d::text[]", n+1))
		equal = append(equal, fmt.Sprintf("t.%s = k%d::%s", names[i], n, rel.Columns[i].Type))
		same = append(same, fmt.Sprintf("t.%s IS NOT DISTINCT FROM k%d::%s", names[i], n,
			rel.Columns[i].Type))
		notNull = notNull && rel.Columns[i].NotNull
	}
	unique := "UNIQUE NULLS NOT DISTINCT" // a view's key may contain NULL
	if notNull {
		unique = "PRIMARY KEY"
	}
	by := strings.Join(keys, ", ")
	s.create = fmt.Sprintf("CREATE TABLE %s (%s, %s (%s))", table, strings.Join(defined, ", "), unique,
		by)
	s.insert = fmt.Sprintf("INSERT INTO %s (%s) SELECT %s FROM unnest(%s) AS new (%s) "+
		"ON CONFLICT (%s) DO UPDATE SET %s", table, all, strings.Join(cast, ", "),
		strings.Join(args, ", "), numbered("c", len(names)), by, strings.Join(set, ", "))
	const remove = "DELETE FROM %s t USING unnest(%s) AS old (%s) WHERE %s"
	old := numbered("k", len(key))
	from := strings.Join(keyArgs, ", ")
	s.remove = fmt.Sprintf(remove, table, from, old, strings.Join(equal, " AND "))
	s.removeNullable = fmt.Sprintf(remove, table, from, old, strings.Join(same, " AND "))
	return s
}

// numbered returns a list of n numbered names, such as "c0, c1".
func numbered(name string, n int) string {
	out := make([]string, n)
	for i := range out {
		out[i] = fmt.Sprint(name, i)
	}
	return strings.Join(out, ", ")
}

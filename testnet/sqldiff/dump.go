package sqldiff

import (
	"context"
	"regexp"
	"strings"
)

// This file checks that the system catalogs describe what was defined, since dumps and migration
// tools rebuild a schema from them.

var singleExpression = regexp.MustCompile(`^SELECT (.*) FROM (\w+)\s*$`)

// checkDeparsed stores the expression of a query in a constraint, and checks that its text in the
// catalog gives the same result. It skips the queries that have no such expression.
func (r *run) checkDeparsed(ctx context.Context, sql string, want *result) error {
	m := singleExpression.FindStringSubmatch(sql)
	if m == nil || len(want.names) != 1 {
		return nil
	}
	stored := r.weir.exec(ctx, "BEGIN; ALTER TABLE "+m[2]+" ADD CONSTRAINT probe CHECK (num_nulls("+
		m[1]+", id) >= 0); SELECT conbin FROM pg_constraint WHERE conname = 'probe'")
	if r.weir.exec(ctx, "ROLLBACK"); stored.err != nil {
		return nil
	}
	text := strings.TrimSuffix(strings.TrimPrefix(stored.rows[0][0], "(num_nulls("), ", id) >= 0)")
	got := r.weir.exec(ctx, "SELECT "+text+" FROM "+m[2])
	if got.names = want.names; got.err != nil || compare(got, want, false) != "" {
		return differ("deparsed as "+text, got, want)
	}
	return nil
}

// catalogQueries read the properties of tables and their parts whose spelling is the same in both
// systems. Unlike PostgreSQL, Weir keeps a UNIQUE that repeats the primary key, and does not number
// a repeated column in the name of an index.
var catalogQueries = []string{
	`SELECT typname::text, array_agg(enumlabel::text ORDER BY enumsortorder)
	FROM pg_enum JOIN pg_type t ON t.oid = enumtypid WHERE typnamespace = $p GROUP BY 1`,
	`SELECT relname::text, attname::text, attnotnull, attidentity::text, attgenerated::text
	FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
	WHERE relnamespace = $p AND relkind = 'r' AND attnum > 0 AND NOT attisdropped`,
	`SELECT DISTINCT relname::text, replace(pg_get_constraintdef(k.oid), 'PRIMARY KEY', 'UNIQUE')
	FROM pg_constraint k JOIN pg_class c ON c.oid = conrelid
	WHERE relnamespace = $p AND contype <> 'c'`,
	`SELECT DISTINCT relname::text, indnatts, indisunique, indimmediate, indnullsnotdistinct,
	indpred IS NULL FROM pg_index JOIN pg_class c ON c.oid = indrelid WHERE relnamespace = $p`,
	`SELECT relname::text, seqstart, seqincrement, seqmin, seqmax, seqcycle, attname::text
	FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid
	LEFT JOIN pg_depend ON objid = c.oid AND deptype IN ('a', 'i')
	LEFT JOIN pg_attribute ON attrelid = refobjid AND attnum = refobjsubid WHERE relnamespace = $p`,
}

var definitionStart = regexp.MustCompile(`^(CREATE|ALTER|DROP|COMMENT) `)

// restoreBefore replaces Weir's schema by a restored dump if sql is the first statement to use new
// definitions. The rest of the program then shows whether the copy behaves like the original.
func (r *run) restoreBefore(ctx context.Context, sql string) error {
	if definitionStart.MatchString(sql) {
		r.undumped = true
		return nil
	}
	if r.weir.restore == nil || !r.undumped || r.weir.TxStatus() != idle {
		return nil
	}
	r.undumped = false
	if err := r.compareCatalogs(ctx, "catalogs"); err != nil {
		return err
	}
	if err := r.weir.restore(ctx); err != nil {
		return differ("restore", &result{err: err}, &result{})
	}
	if err := r.compareCatalogs(ctx, "restored catalogs"); err != nil {
		return err
	}
	return r.compareRelations(ctx, 0)
}

func (r *run) compareCatalogs(ctx context.Context, kind string) error {
	for _, sql := range catalogQueries {
		sql = strings.Replace(sql, "$p", "(SELECT oid FROM pg_namespace WHERE nspname = 'p')", 1)
		weir, postgres := r.weir.exec(ctx, sql), r.postgres.exec(ctx, sql)
		if postgres.err != nil {
			return postgres.err
		}
		if weir.oids = postgres.oids; compare(weir, postgres, false) != "" {
			return differ(kind, weir, postgres)
		}
	}
	return nil
}

// RestoreWith makes programs call restore after each run of definitions. It must dump the schema p
// in Weir, drop it, and restore it.
func (t *Tester) RestoreWith(restore func(context.Context) error) { t.weir.restore = restore }

package migrate_test

import (
	"slices"
	"strings"
	"testing"
)

func TestCompositeTypesAndDomainsArePlanned(t *testing.T) {
	const text = `CREATE TABLE orders (id pos PRIMARY KEY, items item[], n pos DEFAULT 3);
		CREATE TYPE item AS (n pos, name text); CREATE TYPE spare AS (a int, b int);
		CREATE DOMAIN pos AS int DEFAULT 1 CHECK (VALUE > 0); COMMENT ON DOMAIN pos IS 'above 0'`
	first, second := start(t), start(t)
	first.apply(application(text))
	pulled := first.pull()
	if second.apply(application(pulled...)); !slices.Equal(second.pull(), pulled) {
		t.Errorf("got %q, want %q", second.pull(), pulled)
	}
	changed := application(strings.NewReplacer("DEFAULT 1 CHECK (VALUE > 0)",
		"NOT NULL DEFAULT 2 CHECK (VALUE > 1)", "a int, b int", "b text, c date").Replace(text))
	first.apply(changed)
	if p := first.plan(changed); len(p.Statements) > 0 {
		t.Errorf("the plan is not empty: %+v", p.Statements)
	}
	first.exec("INSERT INTO orders DEFAULT VALUES")
	first.gives("SELECT id + n || to_json('(x,)'::spare)::text FROM orders", `5{"b":"x","c":null}`)
	first.apply(application("CREATE TABLE other (id int)"))
}

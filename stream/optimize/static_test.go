package optimize_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"weir/protocol"
	"weir/stream/expr"
	"weir/stream/optimize"
	"weir/stream/plan"
	"weir/stream/sql/rewrite"
	"weir/stream/streamtest/machine"
	"weir/testnet/tpch"
)

func TestStaticKeepsRowsAndRaisesNoNewErrors(t *testing.T) {
	const queries = 300
	compared := 0
	for seed := range uint64(queries) {
		r := rand.New(rand.NewPCG(seed, 3))
		m, _ := randomTables(t, r)
		query := (&joins{Rand: r}).query()
		p, err := m.Bind(query)
		if err != nil {
			continue
		}
		q := optimize.Static(p, nil)
		if q == p {
			continue
		}
		q = rewrite.Apply(q)
		want, failed := m.Oracle(p)
		got, failedAfter := m.Oracle(q)
		if !slices.Equal(p.Schema(), q.Schema()) ||
			failed == 0 && (failedAfter > 0 || fmt.Sprint(got) != fmt.Sprint(want)) {
			t.Fatalf("%s\n%s->\n%sgot %d rows and %d errors, want %d rows and none",
				query, plan.Print(p), plan.Print(q), len(got), failedAfter, len(want))
		}
		if failed == 0 && len(want) > 0 {
			compared++
		}
	}
	if compared < queries/10 {
		t.Errorf("only %d of %d queries were changed and had rows", compared, queries)
	}
}

// oneRow reports whether a plan ends in an aggregate that groups by nothing but constants.
func oneRow(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Project:
		return oneRow(n.Input)
	case *plan.Aggregate:
		return !slices.ContainsFunc(n.GroupBy, func(c int) bool {
			p, ok := n.Input.(*plan.Project)
			return !ok || !expr.IsConst(p.Exprs[c])
		})
	}
	return false
}

// crossProducts counts the joins that have no key, although both sides can have several rows.
func crossProducts(p plan.Node) (n int) {
	plan.Walk(p, func(node plan.Node) {
		if j, ok := node.(*plan.Join); ok && len(j.LeftKeys) == 0 && !oneRow(j.Left) && !oneRow(j.Right) {
			n++
		}
	})
	return n
}

func viewPlan(t *testing.T, schema string, rules protocol.Rules, query string) plan.Node {
	t.Helper()
	m := newMachine(t, schema)
	return addView(t, m, rules, "v", query)
}

func addView(t *testing.T, m *machine.Machine, rules protocol.Rules, name, query string) plan.Node {
	t.Helper()
	m.Rules = rules
	if err := m.Exec("CREATE MATERIALIZED VIEW " + name + " AS " + query); err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return m.Plan(name)
}

const salesSchema = `CREATE TABLE item (id int PRIMARY KEY, brand text);
	CREATE TABLE day (id int PRIMARY KEY, week int);
	CREATE TABLE sale (id bigint PRIMARY KEY, item int, day int, qty int, ts timestamp);
	CREATE TABLE stock (id int PRIMARY KEY, item int, qty int, ts timestamp)`

func TestViewsJoinByKey(t *testing.T) {
	const either = `(i.id = s.item AND i.brand = 'a' AND s.qty < 5 OR
		s.item = i.id AND i.brand = 'b' AND s.qty > 9)`
	for _, query := range []string{
		"SELECT s.id FROM sale s, item i WHERE " + either,
		"SELECT s.id FROM sale s LEFT JOIN item i ON " + either,
		"SELECT s.id FROM sale s FULL JOIN item i ON " + either,
		"SELECT s.id FROM sale s WHERE NOT EXISTS (SELECT FROM item i WHERE " + either + ")",
		"SELECT s.id FROM sale s LEFT JOIN item i ON i.id = s.id AND qty = 1 OR i.id = s.id AND qty = 2",
		"SELECT s.id FROM item i, day d, sale s WHERE d.id = s.day AND " + either,
		`SELECT x FROM (SELECT i.id AS x, d.id AS y FROM item i, day d) p, sale
			WHERE x = item AND y = day`,
		`SELECT s.id FROM sale s, stock k WHERE s.ts BETWEEN k.ts AND k.ts + interval '1 hour'
			AND (s.item = k.item AND s.qty = 1 OR s.item = k.item AND k.qty = 2)`,
	} {
		if p := viewPlan(t, salesSchema, protocol.Rules{}, query); crossProducts(p) > 0 {
			t.Errorf("%s\n%s", query, plan.Print(p))
		}
		if p := viewPlan(t, salesSchema, protocol.For(3), query); crossProducts(p) == 0 {
			t.Errorf("the plan of version 3 has changed: %s\n%s", query, plan.Print(p))
		}
	}
}

func TestViewsOfTPCHHaveNoCrossProducts(t *testing.T) {
	m := newMachine(t, tpch.Schema())
	for _, q := range tpch.Queries() {
		if p := addView(t, m, protocol.Rules{}, q.Name, q.SQL); crossProducts(p) > 0 {
			t.Errorf("%s\n%s", q.Name, plan.Print(p))
		}
	}
}

func TestViewsFilterBeforeTheyJoin(t *testing.T) {
	for where, want := range map[string][]string{
		"i.brand = 'a' AND s.qty < 5 OR i.brand = 'b' AND s.qty > 9": {"sale", "item"},
		"i.id < 7":                  {"sale", "item"},
		"i.brand LIKE 'a%'":         {"item"},
		"6 / s.qty > 1":             nil, // it would fail for sales without an item
		"6 / s.qty > 1 OR i.id = 1": nil,
	} {
		p := viewPlan(t, salesSchema, protocol.Rules{},
			"SELECT s.id FROM sale s, item i WHERE i.id = s.item AND ("+where+")")
		var got []string
		plan.Walk(p, func(n plan.Node) {
			if f, ok := n.(*plan.Filter); ok {
				if s, ok := f.Input.(*plan.Scan); ok {
					got = append(got, s.Name)
				}
			}
		})
		if !slices.Equal(got, want) {
			t.Errorf("%s filters %v, want %v\n%s", where, got, want, plan.Print(p))
		}
	}
}

// The query has the shape of the 72nd of TPC-DS.
func TestJoinsThatMultiplyRowsComeLast(t *testing.T) {
	text := plan.Print(viewPlan(t, salesSchema, protocol.Rules{}, `SELECT count(*) FROM sale s
		JOIN stock k ON k.item = s.item JOIN day d ON d.id = s.day WHERE d.week = 1`))
	if strings.Index(text, "Scan day") > strings.Index(text, "Scan stock") {
		t.Error(text)
	}
}

func TestPartThatFailsIsStillComputedOnce(t *testing.T) {
	var parts []plan.Node
	plan.Walk(viewPlan(t, salesSchema, protocol.Rules{}, `WITH w AS (SELECT s.id, s.day FROM sale s,
			item i WHERE i.id = s.item AND 6 / s.qty > i.id)
		SELECT a.id FROM w a, w b WHERE a.day = b.id AND a.id = 1 OR a.day = b.id AND a.id = 2`),
		func(n plan.Node) {
			if len(n.Scalars()) > 0 && strings.Contains(strings.SplitN(plan.Print(n), "\n", 2)[0], "/") {
				parts = append(parts, n)
			}
		})
	if len(parts) != 2 || plan.Print(parts[0]) != plan.Print(parts[1]) {
		t.Errorf("the division is in %d places, or they differ", len(parts))
	}
}

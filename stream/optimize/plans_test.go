package optimize_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"weir/stream/batch"
	"weir/stream/optimize"
	"weir/stream/plan"
	"weir/stream/streamtest/machine"
	"weir/stream/value"
)

// shop returns tables like those of TPC-H, with samples of 64 runs of 16 rows.
func shop(t testing.TB) (*machine.Machine, *fixed) {
	m := newMachine(t, `
		CREATE TABLE part (id int PRIMARY KEY, brand int, name text);
		CREATE TABLE orders (id int PRIMARY KEY, customer int, note text);
		CREATE TABLE customer (id int PRIMARY KEY, nation int, name text);
		CREATE TABLE item (ord int, part int, mode text, PRIMARY KEY (ord, mode))`)
	s, r := &fixed{map[uint32]float64{}, map[uint32]*optimize.Sample{}}, rand.New(rand.NewPCG(1, 1))
	for _, table := range []struct {
		name                 string
		rows, perFirst, refs int32
	}{
		{"part", 200_000, 1, 100},
		{"orders", 1_500_000, 1, 100_000},
		{"customer", 100_000, 1, 25},
		{"item", 6_000_000, 4, 200_000},
	} {
		var runs []*batch.Batch
		for run := range int32(64) {
			var rows [][]value.Datum
			for i := range int32(16) {
				rows = append(rows, []value.Datum{
					value.NewInt4((table.rows/64*run + i) / table.perFirst),
					value.NewInt4(r.Int32N(table.refs)), value.NewText(fmt.Sprint("n", r.IntN(100))),
				})
			}
			runs = append(runs, batch.FromRows(m.Types(table.name), rows, nil))
		}
		id := m.Cat.Lookup(table.name).ID
		s.rows[id], s.samples[id] = float64(table.rows), optimize.NewSample(runs, float64(table.rows))
	}
	return m, s
}

func bind(t testing.TB, m *machine.Machine, query string) plan.Node {
	t.Helper()
	p, err := m.Bind(query)
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return p
}

// shape prints the joins, aggregates and scans of a plan. A filter is a question mark.
func shape(n plan.Node) string {
	switch n := n.(type) {
	case *plan.Scan:
		return n.Name
	case *plan.Filter:
		return strings.TrimSuffix(shape(n.Input), "?") + "?"
	case *plan.Aggregate:
		return "group " + shape(n.Input)
	case *plan.Join:
		kind := [...]string{"join", "left", "full", "semi", "anti"}[n.Kind]
		if len(n.LeftKeys) == 0 {
			kind = "cross"
		}
		return "(" + shape(n.Left) + " " + kind + " " + shape(n.Right) + ")"
	}
	return shape(n.Children()[0])
}

func TestPlans(t *testing.T) {
	m, s := shop(t)
	for _, c := range []struct{ name, query, want string }{
		{
			"a selective relation is joined first, and LIKE moves to its scan",
			`SELECT 1 FROM orders o, item i, part p
			 WHERE o.id = i.ord AND i.part = p.id AND p.name LIKE 'n77%'`,
			"(orders join (item join part?))",
		},
		{
			"an equality in all branches of OR is a key, and the branches filter both sides",
			`SELECT 1 FROM item i, part p
			 WHERE i.part = p.id AND p.brand = 1 AND i.mode = 'n1'
			    OR p.id = i.part AND p.brand = 2 AND i.mode = 'n2'`,
			"(item? join part?)",
		},
		{
			"a constant follows equalities",
			`SELECT 1 FROM orders o LEFT JOIN item i ON i.ord = o.id WHERE o.id = 5`,
			"(orders? left item?)",
		},
		{
			"a selective semi join moves down",
			`SELECT 1 FROM orders o, item i
			 WHERE o.id = i.ord AND i.part IN (SELECT id FROM part WHERE brand = 1)`,
			"(orders join (item semi part?))",
		},
		{
			"an expensive semi join moves up",
			`SELECT 1 FROM (SELECT * FROM item a WHERE EXISTS (SELECT FROM item b WHERE b.ord = a.ord)) i,
			 part p WHERE i.part = p.id AND p.brand = 1`,
			"((item join part?) semi item)",
		},
		{
			"a correlated aggregate computes only the groups that can match",
			`SELECT 1 FROM part p
			 WHERE brand = 1 AND 5 < (SELECT count(*) FROM item WHERE part = p.id)`,
			"(part? left group (item semi part?))?",
		},
		{
			"rows are counted before the join",
			`SELECT c.id, count(o.id) FROM customer c
			 LEFT JOIN orders o ON o.customer = c.id AND o.note NOT LIKE '%7' GROUP BY c.id`,
			"(customer left group orders?)",
		},
		{
			"a division stays above the joins that protect it",
			`SELECT 1 FROM orders o, item i, part p
			 WHERE o.id = i.ord AND i.part = p.id AND p.name = 'n7' AND 100 / p.brand > 3`,
			"(orders join (item join part?))",
		},
	} {
		if got := shape(optimize.Plan(bind(t, m, c.query), s)); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestPlansThatAreLeftAlone(t *testing.T) {
	m, s := shop(t)
	for _, query := range []string{
		`SELECT * FROM part WHERE brand = 1`,
		`SELECT 1 FROM part a, part b WHERE a.id = 1 AND b.id = 2`,
	} {
		if p := bind(t, m, query); optimize.Plan(p, s) != p {
			t.Errorf("%s was changed", query)
		}
	}
	p := bind(t, m, `SELECT 1 FROM orders o, item i, part p
		WHERE o.id = i.ord AND i.part = p.id AND p.brand = 1`)
	volatile := &plan.UnionAll{Inputs: []plan.Node{p, &plan.Once{Input: p, Number: 1}}}
	if optimize.Plan(p, s) == p || optimize.Plan(volatile, s) != volatile {
		t.Error("want the plan changed, except beside a volatile subquery")
	}
}

// TestLargeJoinsAreOrderedGreedily has stars that are too large for dynamic programming, and for
// one graph. The only selective relation comes last in the text.
func TestLargeJoinsAreOrderedGreedily(t *testing.T) {
	m, s := shop(t)
	for _, n := range []int{20, 70} {
		query := "SELECT 1 FROM item i"
		for k := range n {
			query += fmt.Sprintf(" JOIN orders o%d ON o%[1]d.id = i.ord", k)
		}
		p := bind(t, m, query+" JOIN part p ON p.id = i.part WHERE p.brand = 1")
		got := shape(optimize.Plan(p, s))
		if got == shape(p) || strings.Contains(got, "cross") || strings.Count(got, "orders") != n ||
			n < 64 && !strings.Contains(got, "(item join part?)") {
			t.Errorf("%d relations: %s", n, got)
		}
	}
}

func TestEstimates(t *testing.T) {
	m, s := shop(t)
	for query, want := range map[string]float64{
		`SELECT * FROM orders WHERE id = 7`:                            1,
		`SELECT * FROM orders WHERE id < 150000`:                       150_000,
		`SELECT * FROM part WHERE name LIKE 'n1%'`:                     22_000,
		`SELECT DISTINCT ord FROM item`:                                1_500_000,
		`SELECT DISTINCT nation FROM customer`:                         25,
		`SELECT 1 FROM item, part WHERE part = part.id AND brand < 10`: 600_000,
	} {
		got := optimize.NewEstimator(s).Rows(bind(t, m, query))
		if got < want/2 || got > want*2 {
			t.Errorf("%s: estimated %.0f rows, want about %.0f", query, got, want)
		}
		if got := optimize.NewEstimator(nil).Rows(bind(t, m, query)); !(got >= 1) {
			t.Errorf("%s: estimated %v rows without statistics", query, got)
		}
	}
}

package lineage

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/oracle"
	"weir/stream/plan"
	"weir/stream/value"
)

var bigint = value.Of(value.Int8)

// counting is a Source with a table of the numbers below it, and a view that counts them.
type counting int64

const tableID, viewID = 1, 2

func (counting) Relation(id uint32) (*catalog.Relation, error) {
	def := &catalog.Relation{
		ID: id, Name: "t", Kind: catalog.Table, Columns: []catalog.Column{{Name: "n", Type: bigint}},
	}
	if id == viewID {
		def.Name, def.Kind, def.Plan = "v", catalog.View, plan.Encode(&plan.Aggregate{
			Input: &plan.Scan{
				Relation: tableID, Columns: []int{0}, Fields: []plan.Field{{Name: "n", Type: bigint}},
			},
			Calls: []plan.AggCall{plan.Call(plan.CountStar, -1, bigint)}, Names: []string{"n"},
		})
	}
	return def, nil
}

func (counting) Interrupted() error { return nil }

func (c counting) Read(_ *Read, visit func([]value.Datum, int64) error) error {
	for n := range int64(c) {
		if err := visit([]value.Datum{value.NewInt8(n)}, 1); err != nil {
			return err
		}
	}
	return nil
}

// trace explains a stored count, and returns the SQLSTATE and message of the error, if any.
func (c counting) trace(t *testing.T, stored int64, maxSteps int64) string {
	t.Helper()
	g, err := Load(viewID, c)
	if err != nil {
		t.Fatal(err)
	}
	asked := []oracle.Row{{Vals: []value.Datum{value.NewInt8(stored)}, Weight: 1}}
	rows, err := g.trace(asked, c, maxSteps)
	if e, ok := errors.AsType[*Error](err); ok {
		return e.SQLState + " " + e.Message
	}
	if err != nil || len(rows[0].Inputs) != int(c) {
		t.Fatalf("%v, %v", rows, err)
	}
	return ""
}

func TestLimits(t *testing.T) {
	// Each row is held twice and listed once. The count is held, and is one more node to visit.
	const steps = 3*(2*(rowSteps+valueSteps)+1+rowSteps) + rowSteps + valueSteps + 1
	for _, c := range []struct {
		rows, steps int64
		want        string
	}{
		{MaxRead, MaxSteps, ""},
		{MaxRead + 1, MaxSteps, "54000 tracing the rows exceeds the lineage limit of 100000 input rows"},
		{3, steps, ""},
		{3, steps - 1, "54000 tracing the rows exceeds the lineage limit of 443 steps"},
	} {
		got := counting(c.rows).trace(t, c.rows, c.steps)
		if !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%d rows in %d steps: %q, want %q", c.rows, c.steps, got, c.want)
		}
	}
}

// This is what a verifier finds if the validators have miscalculated.
func TestWrongStoredRow(t *testing.T) {
	if got := counting(3).trace(t, 4, MaxSteps); !strings.Contains(got, "cannot be recomputed") {
		t.Errorf("3 rows explain a count of 4: %q", got)
	}
}

// The columnar search, with or without a zone map, must find the rows that match one by one.
func TestSelectAgreesWithMatches(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	draw := func() value.Datum {
		if n := rng.Int64N(13); n < 12 {
			return value.NewInt8(n - 3)
		}
		return value.NullDatum
	}
	a, b := expr.Column{Index: 0, T: bigint}, expr.Column{Index: 1, T: bigint}
	quotient := &expr.Call{Fn: "div(int8,int8)", Args: []expr.Expr{a, b}, T: bigint} // can fail
	for range 2000 {
		rows := make([][]value.Datum, 1+rng.IntN(5))
		for i := range rows {
			rows[i] = []value.Datum{draw(), draw()}
		}
		var conds []cond
		for range rng.IntN(3) {
			c := cond{e: []expr.Expr{a, b, quotient}[rng.IntN(3)], lo: draw(), hi: draw()}
			if rng.IntN(2) == 0 {
				c = oneOf(c.e, []*item{{vals: []value.Datum{draw()}}, {vals: []value.Datum{draw()}}}, 0)
			}
			conds = append(conds, c)
		}
		r, in := newRead(nil, conds), batch.FromRows([]value.Type{bigint, bigint}, rows, nil)
		var want []int32
		for i, vals := range rows {
			if r.Matches(vals) {
				want = append(want, int32(i))
			}
		}
		var zones []access.Interval
		for _, col := range in.Cols {
			zones = append(zones, access.Interval{From: slices.Min(col.Ints), To: slices.Max(col.Ints)})
		}
		if !slices.Equal(r.Select(in, nil), want) || !slices.Equal(r.Select(in, zones), want) {
			t.Fatalf("%+v of %v: %v, want %v", conds, rows, r.Select(in, zones), want)
		}
	}
}

// squared is a Source with a table of that many equal rows, and a view that joins it to itself.
type squared struct{ counting }

func (s squared) Relation(id uint32) (*catalog.Relation, error) {
	def, err := s.counting.Relation(id)
	if id == viewID {
		scan := &plan.Scan{
			Relation: tableID, Columns: []int{0}, Fields: []plan.Field{{Name: "n", Type: bigint}},
		}
		def.Columns = append(def.Columns, catalog.Column{Name: "m", Type: bigint})
		def.Plan = plan.Encode(&plan.Join{Left: scan, Right: scan, Kind: plan.InnerJoin})
	}
	return def, err
}

func (s squared) Read(_ *Read, visit func([]value.Datum, int64) error) error {
	return visit([]value.Datum{value.NewInt8(1)}, int64(s.counting))
}

func TestWeightsOfPairsDoNotOverflow(t *testing.T) {
	const most = 1 << 30 // the square root of batch.MaxDuplicates
	for _, n := range []counting{most, most + 1, 1 << 32} {
		g, err := Load(viewID, squared{n})
		if err != nil {
			t.Fatal(err)
		}
		one := value.NewInt8(1)
		asked := []oracle.Row{{Vals: []value.Datum{one, one}, Weight: int64(n) * int64(n)}}
		_, err = g.trace(asked, squared{n}, MaxSteps)
		e, _ := errors.AsType[*Error](err)
		if n == most && err != nil || n > most && (e == nil || e.SQLState != "54000") {
			t.Errorf("%d rows: %v", n, err)
		}
	}
}

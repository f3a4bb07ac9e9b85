package embedded_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"weir/stream/batch"
	"weir/stream/blob"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/embedded"
	"weir/stream/model"
	"weir/stream/value"
)

const features = 8

// trees returns complete trees with random splits.
func trees(t testing.TB, n, depth int) *model.Model {
	r := rand.New(rand.NewPCG(1, 2))
	step := model.Step{Op: model.Trees, In: r.Perm(features), Values: []float64{0}}
	for range n {
		nodes := make([]model.Node, 2<<depth-1)
		for i := range nodes {
			nodes[i] = model.Node{Cover: 1, Feature: r.IntN(features), Threshold: r.Float64()}
			if i >= len(nodes)/2 {
				nodes[i] = model.Node{Cover: 1, Leaf: []float64{r.Float64()}}
			}
		}
		step.Trees = append(step.Trees, model.Tree{Nodes: nodes})
	}
	m, err := model.New(model.Spec{
		Inputs: make([]model.Input, features), Steps: []model.Step{step},
		Outputs: []model.Output{{Slot: features, Margin: features}},
	})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// predictCall returns the call of a blob on all columns of a batch of random rows.
func predictCall(data *blob.Blob, rows int) (*expr.Call, *batch.Batch) {
	float8 := value.Of(value.Float8)
	call := &expr.Call{
		Fn:   fn.Func(embedded.Predict + "(bytea" + strings.Repeat(",float8", features) + ")"),
		Args: []expr.Expr{&expr.Blob{Data: data}}, T: float8,
	}
	r, b := rand.New(rand.NewPCG(3, 4)), &batch.Batch{Len: rows}
	for i := range features {
		call.Args = append(call.Args, expr.Column{Index: i, T: float8})
		column := value.NewVec(float8, rows)
		for range rows {
			column.AppendDatum(value.NewFloat(value.Float8, r.Float64()))
		}
		b.Cols = append(b.Cols, column)
	}
	return call, b
}

func TestBothEvaluatorsAgreeOnResultsAndWork(t *testing.T) {
	m := trees(t, 100, 6)
	call, rows := predictCall(blob.New(m.Bytes()), 64)
	p, err := expr.Compile(call)
	if err != nil {
		t.Fatal(err)
	}
	batched, single := fn.NewMeter(1, 1e6), fn.NewMeter(1, 1e6) // the limit per call does not apply
	out, failed := p.Eval(rows, fn.Env{Meter: batched})
	for i := range rows.Len {
		if d, err := expr.EvalRow(call, rows.Row(i), fn.Env{Meter: single}); err != nil ||
			d != out.Datum(i) || failed != nil {
			t.Fatalf("row %d: %v, %v; in the batch %v, %v", i, d, err, out.Datum(i), failed)
		}
	}
	if want := 64*m.Work() + 1; batched.Units != want || single.Units != want {
		t.Errorf("charged %d and %d units, want %d", batched.Units, single.Units, want)
	}
	if _, failed = p.Eval(rows, fn.Env{Meter: fn.NewMeter(1, 10*m.Work()+1)}); len(failed) != 54 {
		t.Errorf("a budget for 10 rows failed %d of 64", len(failed))
	}
}

func TestLimitOfPrepaidWork(t *testing.T) {
	for _, meter := range []*fn.Meter{nil, fn.NewMeter(1, 1e9)} {
		x := &fn.Context{Env: fn.Env{Meter: meter}}
		if x.Prepay(fn.MaxPrepaid) != nil || x.Prepay(fn.MaxPrepaid+1) != fn.ErrCallWork {
			t.Error("the limit is not MaxPrepaid")
		}
	}
}

func TestUnusableBlobFailsItsRow(t *testing.T) {
	for want, data := range map[string]*blob.Blob{"55000": nil, "22000": blob.New([]byte("text"))} {
		call, rows := predictCall(data, 1)
		if _, err := expr.EvalRow(call, rows.Row(0), fn.Env{}); err == nil || err.SQLState != want {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// BenchmarkPredict measures a row of 100 trees of depth 6 in the metered program that a view runs.
func BenchmarkPredict(b *testing.B) {
	call, rows := predictCall(blob.New(trees(b, 100, 6).Bytes()), 4096)
	p, err := expr.Compile(call)
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		meter := fn.NewMeter(10_000, 1e9)
		meter.Detailed = true
		p.Eval(rows, fn.Env{Meter: meter})
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*rows.Len), "ns/row")
}

package blockfuzz

import (
	"math/rand/v2"
	"slices"
	"strings"

	"weir/client"
	"weir/stream/model"
)

// withModel returns the statements that create the model m$I, which has two inputs and outputs the
// first result of its last step.
func withModel(steps ...model.Step) string {
	slots := 2
	for _, s := range steps[:len(steps)-1] {
		slots += s.Width()
	}
	m, err := model.New(model.Spec{
		Inputs: []model.Input{{Name: "p"}, {Name: "q"}}, Steps: steps,
		Outputs: []model.Output{{Slot: slots, Margin: slots}},
	})
	if err != nil {
		panic(err)
	}
	hash, statements := client.UploadStatements(m.Bytes())
	return strings.Join(statements, ";") + "; CREATE MODEL m$I FROM '" + hash + "';"
}

// forest returns complete trees with few bytes for each node, whose splits depend on the row.
func forest(trees, depth int) model.Step {
	r := rand.New(rand.NewPCG(1, 2))
	step := model.Step{Op: model.Trees, In: []int{0, 1}, Values: []float64{0}}
	for range trees {
		nodes := make([]model.Node, 2<<depth-1)
		for i := range nodes {
			nodes[i] = model.Node{Cover: 2, Feature: r.IntN(2), Threshold: float64(r.IntN(16))}
			if i >= len(nodes)/2 {
				nodes[i] = model.Node{Cover: 2, Leaf: []float64{2}}
			}
		}
		step.Trees = append(step.Trees, model.Tree{Nodes: nodes})
	}
	return step
}

const (
	features = "(m$I, (id + #) % 16, (id * 7 + a) % 16)"
	scoring  = view + "SELECT id, [,|predict" + features + " AS c#] FROM $R"
	learning = " AS SELECT id % 2 AS y, [,|(id * # + a) % 997 AS c#] FROM $R"
)

// models evaluate, explain and train models, and compute forecasts.
var models = []kind{
	{"deep trees", withModel(forest(20, 10)) + scoring},
	{"many trees", withModel(forest(20_000, 0)) + scoring},
	{"small model", withModel(forest(1, 1)) + scoring},
	{"dense model", withModel(model.Step{
		Op: model.Dense, In: make([]int, 250), Values: slices.Repeat([]float64{2}, 251*250),
	}) + scoring},
	{"series in a model", withModel(model.Step{Op: model.Erf, In: make([]int, 1000)}) + scoring},
	{"explained trees", withModel(forest(10, 6)) + view +
		"SELECT id, [,|predict_why" + features + " AS c#] FROM $R"},
	{"model in a write", withModel(forest(100, 6)) + "UPDATE $R SET a = {a|predict(m$I, id, |)}"},
	{"model loading", withModel(forest(20_000, 0)) + "DROP MODEL m$I"},
	{"train linear", "CREATE MODEL m$I WITH (kind = linear, label = y)" + learning},
	{"train logistic", "CREATE MODEL m$I WITH (kind = logistic, label = y)" + learning},
	{"train kmeans", "CREATE MODEL m$I WITH (kind = kmeans, clusters = $K)" + learning},
	{"train trees", "CREATE MODEL m$I WITH (kind = boosted_trees, label = y, min_leaf_rows = 1, " +
		"depth = 8)" + learning},
	{"train classes", "CREATE MODEL m$I WITH (kind = boosted_trees, label = y, min_leaf_rows = 1, " +
		"task = classification, depth = 1, iterations = 512) AS SELECT abs(id) % 256 AS y, id FROM $R"},
	{"regressions", view + "SELECT a, linreg(id, [,|id % (# + 1)]) AS c FROM $R GROUP BY a"},
	{"smoothing", view + "SELECT id, [,|ewma(id + #, 0.5) OVER (PARTITION BY a ORDER BY b) AS c#] " +
		"FROM $R"},
	{"smoothed groups", view + "SELECT a, ewma(id, 0.5 ORDER BY id) AS e, " +
		"anomaly(b ORDER BY id) AS s, holt_winters(id, 0.5, 0.5, 0.5, $K, 1 ORDER BY id) AS h " +
		"FROM $R GROUP BY a"},
	{"anomalies", view + "SELECT id, anomaly(id) OVER (ORDER BY b ROWS $K PRECEDING) AS c FROM $R"},
}

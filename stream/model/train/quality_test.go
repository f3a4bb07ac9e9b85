package train

import (
	"compress/gzip"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"testing"

	"weir/stream/model"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// readData returns rows of features followed by the label. With nulls, every 17th feature is NULL.
func readData(name string, nulls bool) (rows [][]float64) {
	f := must(os.Open("testdata/" + name + ".csv.gz"))
	defer f.Close()
	for i, record := range must(csv.NewReader(must(gzip.NewReader(f))).ReadAll()) {
		row, d := make([]float64, len(record)), len(record)-1
		for j, field := range record {
			if row[j] = must(strconv.ParseFloat(field, 64)); nulls && j < d && (i*d+j)%17 == 0 {
				row[j] = math.NaN()
			}
		}
		rows = append(rows, row)
	}
	return rows
}

func defaults(kind Kind, features int) Options {
	names := make([]string, features)
	for i := range names {
		names[i] = "x" + strconv.Itoa(i)
	}
	return Defaults(kind, names)
}

func addRows(t *Trainer, rows [][]float64) {
	columns := make([]model.Column, len(t.columns))
	if t.options.Kind == KMeans {
		columns = columns[1:]
	}
	for j := range columns {
		columns[j].Values = make([]float64, len(rows))
		for i, row := range rows {
			columns[j].Values[i] = row[j]
		}
	}
	t.Add(columns, len(rows))
}

func fit(o Options, rows [][]float64) (*model.Model, error) {
	t, err := Start(o)
	for err == nil && !t.Done() {
		addRows(t, rows)
		err = t.FinishPass()
	}
	if err != nil {
		return nil, err
	}
	return t.Model()
}

// totalLoss sums the measure that testdata/generate.py describes.
func totalLoss(m *model.Model, rows [][]float64) (total float64) {
	p, out := m.NewPredictor(), make([]float64, len(m.Spec().Outputs))
	for _, row := range rows {
		label := row[len(row)-1]
		p.Predict(row[:len(row)-1], out)
		switch m.Spec().Task {
		case model.Regression:
			total += (out[0] - label) * (out[0] - label)
		case model.Binary:
			total -= math.Log(math.Abs(1 - label - out[0]))
		case model.Multiclass:
			total -= math.Log(out[int(label)])
		case model.Clustering:
			total += slices.Min(out) * slices.Min(out)
		}
	}
	return total
}

func crossValidate(o Options, rows [][]float64) (total float64) {
	for fold := range 3 {
		var training, held [][]float64
		for i, row := range rows {
			if i%3 == fold {
				held = append(held, row)
			} else {
				training = append(training, row)
			}
		}
		total += totalLoss(must(fit(o, training)), held)
	}
	return total
}

func TestQualityAgainstScikitLearn(t *testing.T) {
	var cases []struct {
		Data            string
		Kind            Kind
		Nulls, Classify bool
		Score           float64
	}
	if err := json.Unmarshal(must(os.ReadFile("testdata/scores.json")), &cases); err != nil {
		t.Fatal(err)
	}
	for _, c := range cases {
		t.Run(fmt.Sprintf("%s/%s/nulls=%v", c.Kind, c.Data, c.Nulls), func(t *testing.T) {
			rows := readData(c.Data, c.Nulls)
			o := defaults(c.Kind, len(rows[0])-1)
			if c.Kind == BoostedTrees {
				o.Classify, o.Iterations, o.Depth = c.Classify, 40, 3
			}
			if c.Kind == Linear {
				o.L2 = 1 // the default of scikit-learn's Ridge
			}
			var total float64
			if c.Kind == KMeans {
				o.Clusters = 0
				for _, row := range rows {
					o.Clusters = max(o.Clusters, int(row[len(row)-1])+1)
				}
				total = totalLoss(must(fit(o, rows)), rows)
			} else {
				total = crossValidate(o, rows)
			}
			score := total / float64(len(rows))
			t.Logf("loss %.6g, scikit-learn %.6g: %+.2f %%", score, c.Score, 100*(score/c.Score-1))
			if !(score <= 1.02*c.Score) {
				t.Error("the loss exceeds scikit-learn's by more than 2 %")
			}
		})
	}
}

package modelimport

import (
	"bytes"
	"compress/gzip"
	"encoding/csv"
	"flag"
	"io"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"weir/internal/cputime"
	"weir/stream/model"
)

var fixtures = flag.String("fixtures", "testdata", "directory that testdata/generate.py wrote")

func readFixture(t testing.TB, name string) []byte {
	t.Helper()
	compressed, err := os.ReadFile(filepath.Join(*fixtures, name+".gz"))
	if err != nil {
		t.Fatal(err)
	}
	r, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		t.Fatal(err)
	}
	content, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func fixtureNames(t testing.TB) []string {
	names, _ := filepath.Glob(filepath.Join(*fixtures, "*.csv.gz"))
	if len(names) == 0 {
		t.Fatalf("no fixtures in %s", *fixtures)
	}
	for i, path := range names {
		names[i] = strings.TrimSuffix(filepath.Base(path), ".csv.gz")
	}
	return names
}

// loadCase returns a model and its rows, each with its values by the kind of column.
func loadCase(t testing.TB, name string) (*model.Model, []map[string][]float64) {
	m, _, err := ImportFS(readFixture(t, name), os.DirFS(*fixtures))
	if err != nil {
		t.Fatal(err)
	}
	records, err := csv.NewReader(bytes.NewReader(readFixture(t, name+".csv"))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	var rows []map[string][]float64
	for _, record := range records[1:] {
		row := map[string][]float64{}
		for i, field := range record {
			kind, v := records[0][i], math.NaN()
			if field != "" && kind == "in" && m.Spec().Inputs[i].Vocabulary != nil {
				v = m.Code(i, field)
			} else if field != "" {
				if v, err = strconv.ParseFloat(field, 64); err != nil {
					t.Fatal(err)
				}
			}
			row[kind] = append(row[kind], v)
		}
		rows = append(rows, row)
	}
	return m, rows
}

// difference returns the largest difference, relative to the expected value or to floor.
func difference(t *testing.T, got, want []float64, floor float64) (worst float64) {
	if len(got) != len(want) {
		t.Fatalf("got %v, want %v", got, want)
	}
	for i := range want {
		if math.IsNaN(got[i]) && math.IsNaN(want[i]) {
			continue
		}
		worst = max(worst, math.Abs(got[i]-want[i])/max(math.Abs(want[i]), floor))
	}
	return worst
}

// TestAgreesWithLibraries requires six significant digits of XGBoost and LightGBM. Of ONNX files it
// requires six decimal places for values below 1, because float32 sums and approximations of the
// logistic function give the libraries an absolute error.
func TestAgreesWithLibraries(t *testing.T) {
	for _, name := range fixtureNames(t) {
		t.Run(name, func(t *testing.T) {
			m, rows := loadCase(t, name)
			floor, limit := 1e-300, 1e-6
			if name == "onnx_kmeans" { // the graph subtracts squares in float32
				limit = 2e-6
			}
			if strings.HasPrefix(name, "onnx") {
				floor = 1
			}
			p, out := m.NewPredictor(), make([]float64, len(m.Spec().Outputs))
			var worst, worstRelative, worstOwn, worstWhy float64
			for i, row := range rows {
				p.Predict(row["in"], out)
				worst = max(worst, difference(t, out, row["out"], floor))
				worstRelative = max(worstRelative, difference(t, out, row["out"], 1e-300))
				if own := row["own"]; own != nil {
					worstOwn = max(worstOwn, difference(t, out, own, floor))
				}
				if best := row["best"]; best != nil && m.Scalar(out) != best[0] {
					t.Errorf("row %d: class %v, want %v; scores %v", i, m.Scalar(out), best[0], out)
				}
				if want := row["why"]; want != nil && !math.IsNaN(want[0]) {
					why, size := make([]float64, len(want)), 0.0
					why[len(why)-1] = p.Explain(row["in"], len(out)-1, why)
					for _, v := range want {
						size += math.Abs(v)
					}
					worstWhy = max(worstWhy, difference(t, why, want, size))
				}
			}
			t.Logf("%s, %d bytes: differences %.1e (relative %.1e), from scikit-learn %.1e, "+
				"of contributions %.1e", m.Spec().Task, len(m.Bytes()), worst, worstRelative, worstOwn,
				worstWhy)
			// The file rounds scikit-learn's float64 parameters and sums to float32.
			if !(worst < limit && worstOwn < 2e-6 && worstWhy < 1e-6) {
				t.Error("the results differ from the library's")
			}
		})
	}
}

// BenchmarkPredict reports the least processor time of a row, and the bound that the model states.
func BenchmarkPredict(b *testing.B) {
	for _, name := range fixtureNames(b) {
		b.Run(name, func(b *testing.B) {
			m, rows := loadCase(b, name)
			inputs := make([][]float64, len(rows))
			for i, row := range rows {
				inputs[i] = row["in"]
			}
			p, out := m.NewPredictor(), make([]float64, len(m.Spec().Outputs))
			best := math.Inf(1)
			for b.Loop() {
				before := cputime.Now()
				for _, in := range inputs {
					p.Predict(in, out)
				}
				best = min(best, float64(cputime.Now()-before))
			}
			b.ReportMetric(best/float64(len(rows)), "cpu-ns/row")
			b.ReportMetric(float64(m.Work()), "units/row")
		})
	}
}

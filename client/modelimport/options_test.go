package modelimport

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"weir/stream/model"
)

// The tests in python/tests/test_estimators.py compare these features with the real libraries.

const twoClasses = "tree\nversion=v4\nnum_tree_per_iteration=2\nmax_feature_idx=0\n" +
	"objective=multiclass num_class:2\nfeature_names=x\n\nTree=0\nnum_leaves=1\nleaf_value=0\n\n" +
	"Tree=1\nnum_leaves=1\nleaf_value=1\n\nend of trees\n"

func mustConvert(t *testing.T, file []byte, o Options) *Result {
	t.Helper()
	r, err := Convert(file, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func predict(m *model.Model, row ...float64) float64 {
	out := make([]float64, len(m.Spec().Outputs))
	m.NewPredictor().Predict(row, out)
	return m.Scalar(out)
}

// The versions are those that weir model show of that release printed.
func TestVersionsOfRelease020AreKept(t *testing.T) {
	list, err := os.ReadFile("testdata/versions-0.2.0.txt")
	if err != nil {
		t.Fatal(err)
	}
	if *fixtures != "testdata" {
		t.Skip("the versions are those of the files in testdata")
	}
	for line := range strings.Lines(string(list)) {
		want, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		got, err := Versions(readFixture(t, name), Options{Dir: os.DirFS(*fixtures)})
		count := 1
		if strings.HasPrefix(name, "xgboost_categories") { // now refuses unknown numbers
			count = 2
		}
		if err != nil || len(got) != count || got[count-1] != want {
			t.Errorf("%s has the versions %v, %v; want %s", name, got, err, want)
		}
	}
	const want = "7ef53e5ea7c4d910fa467f1c4ec9671c91525a5c038904386a036ef5cf32aac0"
	if got, err := Versions([]byte(twoClasses), Options{}); len(got) != 2 || got[1] != want {
		t.Errorf("got %v, %v; want a new version and %s", got, err, want)
	}
}

func TestTwoClassesGiveAProbability(t *testing.T) {
	m := mustConvert(t, []byte(twoClasses), Options{Classes: []string{"no", "yes"}}).Model
	if got := predict(m, 0); math.Abs(got-math.E/(1+math.E)) > 1e-12 {
		t.Errorf("got %v", got)
	}
	logOdds := m.NewPredictor().Explain([]float64{0}, 0, []float64{0})
	if math.Abs(logOdds-1) > 1e-12 {
		t.Errorf("the log-odds are %v", logOdds)
	}
	text, plain := Numbering(m)
	if plain || !strings.Contains(text, `probability of the second class, "yes"`) {
		t.Errorf("got %q, %v", text, plain)
	}
	if _, err := Convert([]byte(twoClasses), Options{Classes: []string{"a"}}); err == nil {
		t.Error("one label is accepted for two classes")
	}
}

func TestRoundsAfterTheBestOneAreDropped(t *testing.T) {
	whole := readFixture(t, "xgboost_multiclass")
	const key = `"attributes":{`
	file := bytes.Replace(whole, []byte(key), []byte(key+`"best_iteration":"1"`), 1)
	spec := mustConvert(t, file, Options{}).Model.Spec()
	if got := len(spec.Steps[0].Trees); got != 2*len(spec.Outputs) {
		t.Errorf("%d trees are left for %d classes", got, len(spec.Outputs))
	}
	all := mustConvert(t, file, Options{AllRounds: true})
	if all.Model.Hash() != mustConvert(t, whole, Options{}).Model.Hash() || len(all.Notes) != 1 {
		t.Errorf("AllRounds drops rounds, or has the notes %q", all.Notes)
	}
}

func TestMissingValueActsLikeNull(t *testing.T) {
	file := readFixture(t, "xgboost_regression")
	plain := mustConvert(t, file, Options{}).Model
	want := predict(plain, slices.Repeat([]float64{math.NaN()}, 8)...)
	for _, missing := range []float64{0, -999, 0.1} {
		row := slices.Repeat([]float64{missing}, 8)
		m := mustConvert(t, file, Options{Missing: []float64{missing}}).Model
		if got := predict(m, row...); got != want || predict(plain, row...) == want {
			t.Errorf("%v gives %v, want %v only with the option", missing, got, want)
		}
	}
	if _, err := Convert([]byte(twoClasses), Options{Missing: []float64{0}}); err == nil {
		t.Error("the option is ignored for LightGBM")
	}
}

func TestCheck(t *testing.T) {
	m, p := mustConvert(t, []byte(twoClasses), Options{}).Model, math.E/(1+math.E)
	check := func(input string, prediction ...any) error {
		e := Example{[]*string{&input}, strings.Fields(fmt.Sprintln(prediction...))}
		return Check(m, []Example{e})
	}
	if err := errors.Join(check("1", p+0.99*Tolerance), check("True", 1-p, p)); err != nil {
		t.Error(err)
	}
	for _, wrong := range []float64{p + 1.01*Tolerance, 1, math.NaN(), math.Inf(1)} {
		if err := check("1", wrong); !errors.Is(err, ErrDiffers) {
			t.Errorf("the prediction %v gives %v", wrong, err)
		}
	}
	for _, err := range []error{check("x", p), check("1", "yes"), check("1"), Check(m, nil)} {
		if err == nil || errors.Is(err, ErrDiffers) {
			t.Errorf("bad examples give %v", err)
		}
	}
}

func TestListsOfCategoriesAreNotGuessed(t *testing.T) {
	lists := []categories{{"low", "high"}, {"a", "b", "c"}}
	for infos, want := range map[string][]int{
		"[0:1] [0.5:9] -1:0:1:2": {0, 2},
		"[0:7] [0:1] -1:0:1:2":   {1, 2},
		"[0:1] [0:1] -1:0:1:2":   nil,
		"[0:1] [0:7] -1:0:1:5":   nil,
	} {
		if got, _ := placeLists(lists, strings.Fields(infos), []int{2}); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", infos, got, want)
		}
	}
}

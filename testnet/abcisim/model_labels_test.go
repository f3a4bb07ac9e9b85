package abcisim

import (
	"fmt"
	"testing"

	"weir/protocol"
	"weir/stream/model"
	"weir/stream/model/train"
)

// largestOf returns a classifier whose scores are its inputs a, b and c.
func largestOf(t *testing.T, labels ...string) []byte {
	spec := model.Spec{Task: model.Multiclass}
	for i, label := range labels {
		spec.Inputs = append(spec.Inputs, model.Input{Name: string(rune('a' + i))})
		spec.Outputs = append(spec.Outputs, model.Output{Name: label, Slot: i, Margin: i})
	}
	m, err := model.New(spec)
	if err != nil {
		t.Fatal(err)
	}
	return m.Bytes()
}

func (x *Script) expectValue(expression, want string) {
	x.t.Helper()
	x.expect(x.Query("SELECT '<' || ("+expression+") || '>'"), "<"+want+">")
}

func TestPredictReturnsClassNumber(t *testing.T) {
	x := votedUpgradeFrom(t, 3, protocol.UpgradeName("", 4), "")
	x.SignAs("alpha")
	from := " FROM '" + x.upload(largestOf(t, "1", "2", "3")) + "'"
	x.MustExec("CREATE MODEL old" + from)
	x.expectValue("predict(old, 0, 0, 9)", "2")
	for _, org := range fourOrgs {
		x.supports(org)
	}
	for x.Height() < 15 {
		x.Block(nil)
	}
	x.SignAs("alpha")
	x.expectValue("predict(old, 0, 0, 9)", "2")
	x.expect(x.Exec("CREATE OR REPLACE MODEL old"+from, false), "and not its label")
	x.MustExec("CREATE MODEL new" + from)
	x.Restart()
	x.expectValue("predict(old, 0, 0, 9)", "2")
	x.expectValue("predict(new, 0, 0, 9)", "3")
}

func TestPredictReturnsLabels(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.MustExec("CREATE TABLE t AS SELECT 0 AS a, 9 AS b, 0 AS c")
	for i, c := range []struct{ first, label, typ string }{
		{"0", "1", "float8"},
		{"-1", "2.5", "float8"},
		{"1", "007", "text"},
		{"1", "9007199254740993", "text"},
		{"cat", "dog", "text"},
	} {
		m := fmt.Sprint("m", i)
		x.MustExec("CREATE MODEL " + m + " FROM '" + x.upload(largestOf(t, c.first, c.label, "2")) + "'")
		x.MustExec(fmt.Sprintf(`CREATE MATERIALIZED VIEW v%d AS
			SELECT prediction FROM ML_PREDICT(TABLE t, MODEL %s, DESCRIPTOR(a, b, c))`, i, m))
		x.expectValue("predict("+m+", 0, 9, 0)", c.label)
		x.expectValue("predict("+m+", NULL, 9, 0) IS NULL", "true")
		x.expectValue(fmt.Sprint("TABLE v", i), c.label)
		x.expectValue(fmt.Sprintf(`SELECT accuracy FROM ML_EVALUATE((SELECT *, '%s'::%s AS y FROM t),
			MODEL %s, DESCRIPTOR(y), DESCRIPTOR(a, b, c))`, c.label, c.typ, m), "1")
	}
}

func TestInputsArePassedByName(t *testing.T) {
	x := NewScript(t)
	x.MustExec("CREATE MODEL m FROM '" + x.upload(weightedSum(t, 2, 0)) + `';
		CREATE TABLE t AS SELECT 1 AS x1, 10 AS x2;
		CREATE MATERIALIZED VIEW v AS SELECT predict(m, x2 => x2, x1 => x1) FROM t`)
	x.expectValue("TABLE v", "21")
	for inputs, want := range map[string]string{
		"x1, x2 => 5":           "11",
		`"X2" => x1, x1 => x2`:  "12",
		"x1, x2 / x1":           "21",
		"x1, x1 * 2":            "5",
		"x2 + 0, 5":             "ERROR 22023",
		"ARRAY[x2 + 0, x1 + 0]": "ERROR 22023",
		"x2, x2 => 1":           "ERROR 22023",
		"x2 => 1":               `input "x1" of model "m" is missing`,
		"x1 => 1, x3 => 1":      `has no input "x3"`,
		"1, x1 => 1":            "used more than once",
		"1, 2, 3, x1 => 1":      "used more than once",
		"x1 => 1, 2":            "cannot follow named argument",
	} {
		x.expect(x.Query("SELECT predict(m, "+inputs+") FROM t"), want)
	}
}

func TestTrainingOnTexts(t *testing.T) {
	x := Restarting(t, protocol.Newest, "backfill_rows=2000")
	x.MustExec(`CREATE TABLE t AS SELECT g % 5 AS km,
			(ARRAY['red', 'green', 'blue'])[g % 3 + 1] AS colour,
			2 * (g % 5) + 10 * (g % 3) AS fare, (ARRAY['low', 'mid', 'high'])[g % 3 + 1] AS band
		FROM generate_series(1, 60) g;
		CREATE MODEL fare WITH (kind = 'linear', label = 'fare') AS SELECT colour, km, fare FROM t;
		CREATE MODEL band WITH (kind = 'boosted_trees', label = 'band', iterations = 2, depth = 2,
			min_leaf_rows = 1) AS SELECT km, colour, band FROM t;
		CREATE MODEL high WITH (kind = 'logistic', label = 'y') AS
			SELECT colour, CASE band WHEN 'high' THEN 'yes' ELSE 'no' END AS y FROM t`)
	x.Restart()
	for range 12 {
		x.Block(nil)
	}
	x.expectValue("round(predict(fare, 'blue', 3))", "26")
	x.expectValue("round(predict(fare, NULL, 3))", "16") // the mean over the colours
	for _, function := range []string{"predict", "predict_all", "predict_why"} {
		x.expect(x.Query("SELECT "+function+"(fare, 'pink', 3)"), `the unknown category "pink"`)
	}
	long := "SELECT predict(fare, repeat('x', %d), 3)"
	x.expect(x.Query(fmt.Sprintf(long, model.MaxNameLength)), `the unknown category "xxx`)
	x.expect(x.Query(fmt.Sprintf(long, model.MaxNameLength+1)), "has an unknown category")
	x.expectValue("SELECT bool_and(predict(band, km, colour) = band) FROM t", "true")
	x.expectValue("predict(high, 'blue') > 0.5 AND predict(high, 'red') < 0.5", "true")
	x.expectValue(`SELECT accuracy FROM ML_EVALUATE((SELECT 'blue' AS colour, 'yes' AS y), MODEL high,
		DESCRIPTOR(y), DESCRIPTOR(colour))`, "1")
}

func TestRetrainedModelKeepsTextLabelsThatLookLikeNumbers(t *testing.T) {
	x := Restarting(t, protocol.Newest, "backfill_rows=2000")
	x.MustExec(`CREATE MODEL m WITH (kind = 'boosted_trees', label = 'y', iterations = 2, depth = 2,
		min_leaf_rows = 1) AS SELECT g % 3 AS n, (g % 3 + 1)::text AS y FROM generate_series(1, 60) g`)
	for range 12 {
		x.Block(nil)
	}
	version := x.Snapshot().Catalog.Functions("m")[0].Model().Hash
	x.MustExec(fmt.Sprintf("CREATE OR REPLACE MODEL m FROM '%s'", version))
	x.expectValue("pg_typeof(predict(m, 1))::text", "text")
}

func TestBytesOfAModelKeepItsRulesForTexts(t *testing.T) {
	x := Restarting(t, protocol.Newest, "backfill_rows=2000")
	x.MustExec(`CREATE MODEL m WITH (kind = 'logistic', label = 'y', unknown_categories = 'null') AS
		SELECT 'c' || g % 3 AS c, (g % 3)::text AS y FROM generate_series(1, 60) g`)
	x.Restart()
	for range 12 {
		x.Block(nil)
	}
	exported := x.Snapshot().Catalog.Blob(x.modelHash("m")).Bytes()

	restored := NewScript(t)
	restored.MustExec("CREATE MODEL m FROM '" + restored.upload(exported) + "'")
	restored.expectValue("pg_typeof(predict(m, 'c1')) || predict(m, 'c1')", "text1")
	restored.expectValue("predict_all(m, 'other') = predict_all(m, NULL)", "true")

	old := Restarting(t, 4)
	old.expect(old.Exec("CREATE MODEL m FROM '"+old.upload(exported)+"'", false),
		"not a Weir model of format 1\nHINT: A model whose labels are texts")
}

func TestRenameValueRespectsTheModelsThatItsSignerMayCall(t *testing.T) {
	x := NewScript(t, "orgs=(alpha, beta)")
	tiers, err := model.New(model.Spec{
		Inputs:  []model.Input{{Name: "tier", Vocabulary: []string{"basic", "gold"}}},
		Steps:   []model.Step{{Op: model.Copy, In: []int{0}}},
		Outputs: []model.Output{{Name: "prediction", Slot: 1, Margin: 1}},
	})
	if err != nil {
		t.Fatal(err)
	}
	x.SignAs("beta")
	x.MustExec("CREATE MODEL tiers FROM '" + x.upload(tiers.Bytes()) + "'")
	x.SignAs("alpha")
	x.MustExec("CREATE MODEL pets FROM '" + x.upload(largestOf(t, "cat", "dog", "eel")) + `';
		CREATE TYPE e AS ENUM ('basic', 'gold', 'dog', 'other')`)
	rename := func(from, to string) string {
		return x.Exec("ALTER TYPE e RENAME VALUE '"+from+"' TO '"+to+"'", false)
	}
	x.expect(rename("basic", "free"), "ok") // the categories of tiers are private
	x.expect(rename("dog", "hound"), `model "pets" has the category "dog"`)
	x.SignAs("beta")
	x.MustExec("GRANT EXECUTE ON MODEL tiers TO alpha")
	x.SignAs("alpha")
	x.expect(x.Exec("CREATE TABLE t AS SELECT predict(beta.tiers, 'free'::e)", false),
		"unknown category")
	x.expect(rename("gold", "premium"), `model "tiers" has the category "gold"`)
	x.expect(rename("other", "basic"), `model "tiers" has the category "basic"`)
	x.expect(rename("other", "rest"), "ok")
	x.expect(x.Exec(`CREATE MODEL young WITH (kind = 'kmeans', clusters = 1) AS SELECT 'a' AS s;
		ALTER TYPE e RENAME VALUE 'rest' TO 'other'`, false), `while model "young" is being trained`)
}

func TestLimitsOfTrainingOnTexts(t *testing.T) {
	x := SingleNode(t, "backfill_rows=1")
	for _, c := range []struct {
		options, columns string
		limit            int
		want             string
	}{
		{"'kmeans'", "g::text FROM generate_series(1, %d) g", train.MaxFeatures, "different texts"},
		{"'kmeans'", "g::text, 1 AS n FROM generate_series(2, %d) g", train.MaxFeatures, "numeric"},
		{"'kmeans'", "repeat('x', %d)", model.MaxNameLength, "bytes"},
		{
			"'logistic', label = 'y'", "g, g::text AS y FROM generate_series(1, %d) g",
			train.MaxClasses, "label",
		},
	} {
		create := "CREATE OR REPLACE MODEL m WITH (kind = " + c.options + ") AS SELECT " + c.columns
		x.MustExec(fmt.Sprintf(create, c.limit))
		x.expect(x.Exec(fmt.Sprintf(create, c.limit+1), false), c.want)
	}
	x.expect(x.Exec("CREATE MODEL bad WITH (kind = 'linear', label = 'y') AS SELECT 1, 'a' AS y",
		false), "only a classifier")
	x.expect(x.Exec("CREATE MODEL bad WITH (kind = 'kmeans') AS SELECT NULL::text", false), "is NULL")
}

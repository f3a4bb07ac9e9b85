package abcisim

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"weir/app/training"
	"weir/app/units"
	"weir/client"
	"weir/internal/longtest"
	"weir/protocol"
	"weir/stream/blob"
	"weir/stream/model"
)

// weightedSum returns a model that computes bias + 1*x1 + 2*x2 + ...
func weightedSum(t *testing.T, inputs int, bias float64) []byte {
	step := model.Step{Op: model.Dense, Values: []float64{bias}}
	spec := model.Spec{Outputs: []model.Output{{Name: "y", Slot: inputs, Margin: inputs}}}
	for i := range inputs {
		spec.Inputs = append(spec.Inputs, model.Input{Name: fmt.Sprint("x", i+1)})
		step.In, step.Values = append(step.In, i), append(step.Values, float64(i+1))
	}
	spec.Steps = []model.Step{step}
	m, err := model.New(spec)
	if err != nil {
		t.Fatal(err)
	}
	return m.Bytes()
}

func (x *Script) upload(data []byte) (hash string) {
	x.t.Helper()
	hash, statements := client.UploadStatements(data)
	for _, s := range statements {
		x.MustExec(s)
	}
	return hash
}

func (x *Script) expect(got, want string) {
	x.t.Helper()
	if !strings.Contains(got, want) {
		x.t.Errorf("got %.300s\nwant %s", got, want)
	}
}

func (x *Script) keysIn(kind byte) (n int) {
	x.Snapshot().Reader(kind).Scan([]byte{units.Tag}, []byte{units.Tag + 1}, func(_, _ []byte) bool {
		n++
		return true
	})
	return n
}

func (x *Script) modelHash(name string) blob.Hash {
	return x.Snapshot().Catalog.Functions(name)[0].Model().Hash
}

// Every way in which a node decodes a stored plan must link it to its model: a restart, a rebuild,
// a successor, a plain view, a function, and a view that the same transaction has created.
func TestViewsFindTheirModelsAgain(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	x.ExecAndRestart("CREATE MODEL m FROM '"+x.upload(weightedSum(t, 2, 100))+`';
		CREATE TABLE t (id int PRIMARY KEY, a int);
		INSERT INTO t VALUES (1, 10);
		CREATE FUNCTION score(a int) RETURNS float8 RETURN predict(m, a, 1);
		CREATE VIEW plain AS SELECT id, score(a) AS s FROM t;
		CREATE MATERIALIZED VIEW base AS SELECT * FROM t;
		CREATE MATERIALIZED VIEW direct AS SELECT id, predict(m, a, 1) AS s FROM base;
		CREATE MATERIALIZED VIEW nested AS SELECT * FROM plain`, "ok")
	for _, change := range []string{
		"INSERT INTO t VALUES (2, 20)",
		"CREATE OR REPLACE MATERIALIZED VIEW base AS SELECT * FROM t WHERE id > 0",
		"ALTER MATERIALIZED VIEW direct SUSPEND; ALTER MATERIALIZED VIEW direct RESUME",
		"TRUNCATE t; INSERT INTO t VALUES (1, 10), (2, 20)",
	} {
		x.ExecAndRestart(change, "ok")
		x.RequireViewsLive()
		for _, view := range []string{"plain", "direct", "nested"} {
			x.expect(x.Query("SELECT * FROM "+view+" ORDER BY id"), "  1 | 112\n  2 | 122\n")
		}
	}
	x.expect(x.Exec(`CREATE MATERIALIZED VIEW fresh AS SELECT predict(m, a, 0) AS s FROM t;
		CREATE TABLE copy AS SELECT sum(s) FROM fresh`, true), "ok")
	x.expect(x.Query("TABLE copy"), "230")
}

func TestModelWithMoreInputsThanArguments(t *testing.T) {
	const n = 250
	x := NewScript(t)
	var columns, names []string
	for i := range n {
		names = append(names, fmt.Sprint("x", i+1))
		columns = append(columns, "1 AS "+names[i])
	}
	x.MustExec("CREATE MODEL m FROM '" + x.upload(weightedSum(t, n, 0)) + "'; " +
		"CREATE TABLE t AS SELECT " + strings.Join(columns, ", ") + "; " +
		"CREATE MATERIALIZED VIEW v AS SELECT prediction FROM ML_PREDICT(TABLE t, MODEL m, DESCRIPTOR(" +
		strings.Join(names, ", ") + "))")
	x.expect(x.Query("TABLE v"), fmt.Sprint(n*(n+1)/2))
	x.expect(x.Query("SELECT predict_why(m, "+strings.Join(names, ", ")+") -> 'x250' FROM t"), "250")
	x.expect(x.Query("SELECT predict(m, array_fill(2, ARRAY[250]))"), fmt.Sprint(n*(n+1)))
	x.expect(x.Query("SELECT predict(m, NULL::float8[])"), "NULL")
	x.expect(x.Query("SELECT predict(m, array_fill(2, ARRAY[251]))"), "ERROR 22023")
}

func TestViewOfACostlyModelIsBackfilled(t *testing.T) {
	longtest.Require(t, "scores with a large model")
	const inputs, rows = 1000, 8192
	x := SingleNode(t, "backfill_rows=100000", "view_work=1000000", "step_rows=200000")
	x.MustExec(fmt.Sprintf(`CREATE MODEL m FROM '%s';
		CREATE TABLE t AS SELECT generate_series(1, %d) AS id;
		CREATE MATERIALIZED VIEW v AS SELECT count(predict(m, array_fill(id, ARRAY[%d]))) FROM t`,
		x.upload(weightedSum(t, inputs, 0)), rows, inputs))
	for range 100 {
		x.Block(nil)
	}
	x.expect(x.Query("TABLE v"), fmt.Sprint(rows))
}

func TestBlobLivesAsLongAsItsUsers(t *testing.T) {
	x := Restarting(t, protocol.Newest)
	first, second := x.upload(weightedSum(t, 1, 1)), x.upload(weightedSum(t, 1, 2))
	exists := func(text string) bool {
		h, _ := blob.ParseHash(text)
		return x.Snapshot().Catalog.Blob(h) != nil
	}
	x.MustExec(fmt.Sprintf("CREATE MODEL a FROM '%s'; CREATE MODEL b FROM '%[1]s'; DROP MODEL a; "+
		"CREATE VIEW v AS SELECT predict(b, 0)", first))
	x.expect(x.Query("TABLE v"), "  1\n")
	x.ExecAndRestart("CREATE OR REPLACE MODEL b FROM '"+second+"'", "ok")
	x.expect(x.Query("TABLE v"), "  2\n")
	if exists(first) || !exists(second) {
		t.Error("replacing the last user must delete a blob")
	}

	unused := x.upload(weightedSum(t, 1, 3))
	x.Advance(59 * time.Minute)
	if x.upload(weightedSum(t, 1, 4)); !exists(unused) {
		t.Error("an upload was deleted within an hour")
	}
	x.Advance(2 * time.Hour)
	last := x.upload(weightedSum(t, 1, 5))
	if exists(unused) || !exists(second) {
		t.Error("only unused uploads must expire")
	}
	x.MustExec("CREATE MODEL c FROM '" + last + "'; DROP MODEL b, c CASCADE")
	if n := x.keysIn(units.KindBlobs); n != 0 {
		t.Errorf("%d chunks remain", n)
	}
}

func TestUploadsAreVerified(t *testing.T) {
	x := NewScript(t)
	data := make([]byte, 2*client.BlobChunk+1)
	rand.NewChaCha8([32]byte{}).Read(data)
	hash, chunks := client.UploadStatements(data)
	x.MustExec(chunks[0])
	x.expect(x.Exec("CREATE MODEL m FROM '"+hash+"'", false), "ERROR 42704")
	x.expect(x.Exec(chunks[2], false), "ERROR 55000")
	x.AsFleet = true
	x.expect(x.Exec(chunks[1], false), "ERROR 55000") // another role's upload
	x.AsFleet = false
	x.MustExec(chunks[1])
	forged, _, _ := strings.Cut(chunks[2], "DATA")
	x.expect(x.Exec(forged+"DATA 'AA=='", false), "the uploaded bytes have the hash")
	x.MustExec(chunks[2] + ";" + chunks[1])
	x.expect(x.Exec("CREATE MODEL m FROM '"+hash+"'", false), "is not a model")
}

func TestPrivilegesOnModels(t *testing.T) {
	x := NewScript(t, "members")
	hash, upload := client.UploadStatements(weightedSum(t, 1, 0))
	create := func(name string) string {
		return "CREATE OR REPLACE MODEL " + name + " FROM '" + hash + "'"
	}
	for _, c := range [][3]string{
		{"beta_part", upload[0], "ERROR 42501"},
		{"alpha", upload[0], "ok"},
		{"alpha", create("alpha.m"), "ok"},
		{"beta_part", create("n"), "ERROR 42501"},
		{"beta", create("alpha.n"), "ERROR 42501"},
		{"beta", create("alpha.m"), "ERROR 42501"},
		{"beta", "DROP MODEL alpha.m", "ERROR 42501"},
		{"beta", "CREATE TABLE t AS SELECT predict(alpha.m, 1)", "ERROR 42501"},
		{"alpha", "GRANT EXECUTE ON MODEL alpha.m TO beta", "ok"},
		{"beta", "CREATE TABLE t AS SELECT predict(alpha.m, 1)", "ok"},
		{"alpha", "DROP MODEL alpha.m", "ok"},
	} {
		x.SignAs(c[0])
		x.expect(x.Exec(c[1], false), c[2])
	}
}

func TestLimitsOfBlobs(t *testing.T) {
	x := SingleNode(t)
	chunk := strings.Repeat("A", 1368) // 1,026 bytes
	begin := func(id, size int) string {
		return fmt.Sprintf("UPLOAD BLOB '%064x' SIZE %d DATA '%s';", id, size, chunk)
	}
	x.expect(x.Exec(begin(0, blob.MaxBytes+1), false), "at most 8388608 bytes")
	for i := range blob.MaxTotalBytes / blob.MaxBytes {
		x.MustExec(begin(i, blob.MaxBytes))
	}
	x.AsFleet = true
	x.expect(x.Exec(begin(99, 2000), false), "with 67108864 bytes in total")
	x.AsFleet = false
	for i := 0; i < blob.MaxCount; i += 128 { // the first one evicts the role's own uploads
		var text strings.Builder
		for j := range 128 {
			text.WriteString(begin(100+i+j, 2000))
		}
		x.expect(x.Exec(text.String(), true), "ok")
	}
	x.AsFleet = true
	x.expect(x.Exec(begin(99, 2000), false), "at most 1024 models and modules")
}

const trainingRows = `CREATE TABLE t AS SELECT (g * 37 % 101) / 10.0 AS a,
	nullif(g * 91 % 53, 0) AS b, (g * 37 % 101) > g * 91 % 53 AS y FROM generate_series(1, 1500) g`

// The model depends only on the rows at its height: not on later writes, the budget or restarts.
func TestTrainingIsIndependentOfBlocks(t *testing.T) {
	kinds := map[string]string{
		"linear": "label = y", "logistic": "label = y", "kmeans": "clusters = 3, restarts = 2",
		"boosted_trees": "label = y, iterations = 3, depth = 3",
	}
	quick := SingleNode(t, "backfill_rows=100000")
	slow := Restarting(t, protocol.Newest, "backfill_rows=400")
	for _, x := range []*Script{quick, slow} {
		x.MustExec(trainingRows)
		for kind, options := range kinds {
			x.MustExec(fmt.Sprintf("CREATE MODEL %s WITH (kind = %[1]s, %s) AS TABLE t", kind, options))
		}
	}
	slow.expect(slow.Query("SELECT predict(boosted_trees, 1, 1)"), "is still being trained")
	slow.MustExec("UPDATE t SET y = NOT y, a = 0")
	for i := 0; slow.keysIn(units.KindTraining) > 0; i++ {
		if slow.Block(nil); i%5 == 0 {
			slow.Restart()
		}
	}
	for kind := range kinds {
		if a, b := quick.modelHash(kind), slow.modelHash(kind); a != b || a == (blob.Hash{}) {
			t.Errorf("%s: %s in one block, %s in many", kind, a, b)
		}
	}
	slow.expect(slow.Query("SELECT predict(logistic, 9, 1) > 0.99, predict(logistic, 1, 50) < 0.01"),
		"t | t")
}

func TestTrainingJobs(t *testing.T) {
	x := Restarting(t, protocol.Newest, "backfill_rows=20")
	x.MustExec(trainingRows)
	create := func(i int) string {
		return fmt.Sprintf("CREATE OR REPLACE MODEL m%d WITH (kind = kmeans) AS TABLE t;", i)
	}
	var drop bytes.Buffer
	for i := range training.MaxJobs {
		x.MustExec(create(i))
		fmt.Fprintf(&drop, "DROP MODEL m%d;", i)
	}
	x.expect(x.Exec(create(99), false), "at most 16 models can be trained")
	x.ExecAndRestart(drop.String(), "ok")
	for i := 0; i < 200 && x.keysIn(units.KindTraining) > 0; i++ {
		x.Block(nil)
	}
	if n := x.keysIn(units.KindTraining); n != 0 {
		t.Errorf("dropped models have left %d keys", n)
	}
}

func TestEvaluateUsesTheLabelsOfClasses(t *testing.T) {
	x := NewScript(t)
	x.MustExec("CREATE TABLE t (a int, b int, y int); INSERT INTO t VALUES (1, 0, -1), (0, 1, 2)")
	classes := []model.Output{{Name: "-1"}, {Name: "2", Slot: 1}}
	for _, spec := range []model.Spec{
		{Task: model.Multiclass, Outputs: classes}, {Task: model.Binary, Outputs: classes[1:]},
	} {
		spec.Inputs = []model.Input{{Name: "a"}, {Name: "b"}}
		m, err := model.New(spec)
		if err != nil {
			t.Fatal(err)
		}
		x.MustExec("CREATE OR REPLACE MODEL m FROM '" + x.upload(m.Bytes()) + "'")
		x.expectRows("SELECT accuracy FROM ML_EVALUATE(t, m, DESCRIPTOR(y), DESCRIPTOR(a, b))", "1")
	}
}

func TestSwappedInputsAreRefused(t *testing.T) {
	x := NewScript(t)
	x.MustExec(`CREATE TABLE t (a int, b int);
		CREATE MODEL m INPUT ("A" int, "B" int) FROM '` + x.upload(weightedSum(t, 2, 0)) + "'")
	for _, inputs := range []string{"b, a", "b::float8, (a)", "ARRAY[b, a]"} {
		x.expect(x.Query("SELECT predict(m, "+inputs+") FROM t"), "22023")
	}
}

func TestRetrainingWithCallersIsExplained(t *testing.T) {
	x := NewScript(t)
	x.MustExec("CREATE MODEL m FROM '" + x.upload(weightedSum(t, 1, 0)) + "'")
	x.MustExec("CREATE VIEW v AS SELECT predict(m, 1)")
	x.expect(x.Exec("CREATE OR REPLACE MODEL m WITH (kind = 'kmeans') AS SELECT 1 AS a", false),
		"0A000")
}

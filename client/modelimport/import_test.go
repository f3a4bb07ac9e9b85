package modelimport

import (
	"bytes"
	"errors"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"weir/stream/model"
)

func expectError(t *testing.T, file []byte, class error, want string) {
	t.Helper()
	if _, _, err := Import(file); !errors.Is(err, class) || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %v with %q", err, class, want)
	}
}

func TestRefusesByName(t *testing.T) {
	const xgb, lgb = "xgboost_regression", "lightgbm_regression"
	for _, c := range []struct {
		fixture, old, new string
		class             error
		want              string
	}{
		{xgb, "reg:squarederror", "binary:hinge", ErrUnsupported, `objective "binary:hinge"`},
		{xgb, `"gbtree"`, `"gblinear"`, ErrUnsupported, `booster "gblinear"`},
		{xgb, `"size_leaf_vector":"1"`, `"size_leaf_vector":"2"`, ErrUnsupported, "multi_output_tree"},
		{xgb, `"left_children":[1,`, `"left_children":[0,`, ErrMalformed, "reached twice"},
		{xgb, `"left_children":[1,`, `"left_children":[999,`, ErrMalformed, "no element 999"},
		{xgb, `"sum_hessian"`, `"other"`, ErrMalformed, "trees[0].sum_hessian is missing"},
		{xgb, `"num_feature":"8"`, `"num_feature":"1"`, model.ErrInvalid, "undefined feature"},
		{lgb, "=regression", "=regression sqrt", ErrUnsupported, `option "sqrt"`},
		{lgb, "objective=regression", "", ErrUnsupported, `objective "custom"`},
		{lgb, "is_linear=0", "is_linear=1", ErrUnsupported, "linear_tree"},
		{lgb, "version=v4", "version=v9", ErrUnsupported, `version "v9"`},
		{lgb, "end of trees", "", ErrMalformed, "end of trees"},
		{lgb, "leaf_value=", "leaf_value=x", ErrMalformed, "leaf_value has"},
		{"lightgbm_categories", "[0, 1, 2", `[0, "", 2`, ErrUnsupported, `categories of feature "d"`},
		{"onnx_network_gemm", "Relu", "Conv", ErrUnsupported, `operator "Conv"`},
		{"onnx_network_gemm", "alpha", "gamma", ErrUnsupported, `attribute "gamma" of Gemm`},
		{"onnx_network_gemm", "transB", "transA", ErrUnsupported, "transA=1"},
		{"onnx_boosting", "BRANCH_LEQ", "BRANCH_NEQ", ErrUnsupported, `mode "BRANCH_NEQ"`},
		{"onnx_logistic", "SOFTMAX", "PROBIT_", ErrUnsupported, `post_transform="PROBIT_"`},
	} {
		file := readFixture(t, c.fixture)
		expectError(t, bytes.ReplaceAll(file, []byte(c.old), []byte(c.new)), c.class, c.want)
	}
	expectError(t, nil, ErrMalformed, "empty")
	expectError(t, []byte("\x80\x04"), ErrUnsupported, "pickle")
	expectError(t, []byte("a,b\n1,2\n"), ErrUnsupported, "expected XGBoost")
	expectError(t, []byte(`{"tree_info":[]}`), ErrUnsupported, "dump of LightGBM")
	expectError(t, []byte("{}{}"), ErrMalformed, "data follows")
}

func TestEquivalentFilesHaveOneVersion(t *testing.T) {
	version := func(file []byte) [32]byte {
		m, _, err := Import(file)
		if err != nil {
			t.Fatal(err)
		}
		again, format, err := Import(m.Bytes())
		if err != nil || format != Weir || again.Hash() != m.Hash() {
			t.Fatalf("importing the result gives %s, %v", format, err)
		}
		return m.Hash()
	}
	for _, name := range []string{"lightgbm_categories", "xgboost_categories"} {
		file := readFixture(t, name)
		windows := slices.Concat(byteOrderMark, bytes.ReplaceAll(file, []byte("\n"), []byte("\r\n")))
		if version(file) != version(windows) {
			t.Errorf("%s: a byte order mark and CRLF change the model", name)
		}
	}
}

func TestLimits(t *testing.T) {
	nested := func(n int) []byte {
		return []byte("{i\x01a" + strings.Repeat("[", n-1) + strings.Repeat("]", n-1) + "}")
	}
	expectError(t, nested(maxNesting), ErrMalformed, "learner is missing")
	expectError(t, nested(maxNesting+1), model.ErrLimit, "nesting")

	huge := make([]byte, MaxFileBytes+1) // never touched, so it takes no memory
	expectError(t, huge[:MaxFileBytes], ErrUnsupported, "format")
	expectError(t, huge, model.ErrLimit, "bytes in the file")

	withShape := func(dims ...int) []byte {
		constant := varint(tensorType, int(typeFloat))
		for _, d := range dims {
			constant = append(constant, varint(tensorDims, d)...)
		}
		return onnxFile(field(graphInitializers, constant))
	}
	expectError(t, withShape(maxElements), ErrMalformed, "has 0 elements")
	expectError(t, withShape(maxElements+1), model.ErrLimit, "elements in a tensor")
	expectError(t, withShape(slices.Repeat([]int{1}, maxRank)...), ErrMalformed, "has 0 elements")
	expectError(t, withShape(slices.Repeat([]int{1}, maxRank+1)...), model.ErrLimit, "dimensions")
}

func field(number protowire.Number, parts ...[]byte) []byte {
	return protowire.AppendBytes(
		protowire.AppendTag(nil, number, protowire.BytesType), slices.Concat(parts...))
}

func varint(number protowire.Number, v int) []byte {
	return protowire.AppendVarint(protowire.AppendTag(nil, number, protowire.VarintType), uint64(v))
}

func onnxFile(graph []byte) []byte {
	opset := field(modelOpsets, varint(opsetVersion, 18))
	return slices.Concat(varint(1, 9), field(modelGraph, graph), opset)
}

// TestUnknownCategory covers the encoder of column d, on which onnxruntime raises an error.
func TestUnknownCategory(t *testing.T) {
	m, rows := loadCase(t, "onnx_columns")
	row, out, why := rows[0]["in"], make([]float64, 1), make([]float64, 8)
	p := m.NewPredictor()
	margin := p.Explain(row, 0, why)
	for _, c := range why {
		margin += c
	}
	if p.Predict(row, out); !(math.Abs(1/(1+math.Exp(-margin))-out[0]) < 1e-6) {
		t.Errorf("contributions %v do not add up to the log-odds of %v", why, out[0])
	}
	row[3] = 7
	if p.Predict(row, out); !math.IsNaN(out[0]) {
		t.Errorf("got %v, want NULL", out[0])
	}
}

func checkImport(t *testing.T, file []byte) {
	m, _, err := ImportFS(file, os.DirFS(*fixtures))
	if err == nil {
		m.NewPredictor().Predict(make([]float64, len(m.Spec().Inputs)), make([]float64, model.MaxOutputs))
		return
	}
	classes := []error{ErrMalformed, ErrUnsupported, model.ErrInvalid, model.ErrLimit}
	if !slices.ContainsFunc(classes, func(class error) bool { return errors.Is(err, class) }) {
		t.Fatalf("unclassified error %v", err)
	}
}

func TestDamagedFiles(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, name := range fixtureNames(t) {
		file := readFixture(t, name)
		if _, _, err := Import(file[:len(file)/3]); !errors.Is(err, ErrMalformed) {
			t.Errorf("a third of %s gives %v", name, err)
		}
		for range 150 {
			b := bytes.Clone(file)
			b[r.IntN(len(b))] ^= 1 << r.IntN(8)
			checkImport(t, b)
		}
	}
}

func FuzzImport(f *testing.F) {
	for _, name := range fixtureNames(f) {
		f.Add(readFixture(f, name))
	}
	f.Fuzz(checkImport)
}

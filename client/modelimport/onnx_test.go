package modelimport

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io/fs"
	"math"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"weir/stream/model"
)

// onnxNode encodes a node that is written as "output operator input ...".
func onnxNode(text string) []byte {
	words := strings.Fields(text)
	parts := [][]byte{field(nodeOutputs, []byte(words[0])), field(nodeOp, []byte(words[1]))}
	for _, name := range words[2:] {
		parts = append(parts, field(nodeInputs, []byte(name)))
	}
	return field(graphNodes, parts...)
}

// TestConditions compares with Go's operators on all pairs of special values.
func TestConditions(t *testing.T) {
	input := func(name string) []byte {
		tensor := field(typeTensor, varint(typeElement, int(typeDouble)), field(typeShape))
		return field(graphInputs, field(infoName, []byte(name)), field(infoType, tensor))
	}
	values := []float64{math.NaN(), math.Inf(-1), -2, 0, 3, math.Inf(1)}
	for node, want := range map[string]func(a, b float64) bool{
		"c Less a b":           func(a, b float64) bool { return a < b },
		"c LessOrEqual a b":    func(a, b float64) bool { return a <= b },
		"c Greater a b":        func(a, b float64) bool { return a > b },
		"c GreaterOrEqual a b": func(a, b float64) bool { return a >= b },
		"c Equal a b":          func(a, b float64) bool { return a == b },
		"c Not nan":            func(a, _ float64) bool { return !math.IsNaN(a) },
		"c And nan inf":        func(a, b float64) bool { return math.IsNaN(a) && math.IsInf(b, 0) },
		"c Or nan inf":         func(a, b float64) bool { return math.IsNaN(a) || math.IsInf(b, 0) },
	} {
		m, _, err := Import(onnxFile(slices.Concat(
			input("a"), input("b"), onnxNode("nan IsNaN a"), onnxNode("inf IsInf b"), onnxNode(node),
			onnxNode("chosen Where c a b"), field(graphOutputs, field(infoName, []byte("c"))),
			field(graphOutputs, field(infoName, []byte("chosen"))))))
		if err != nil {
			t.Fatalf("%s: %v", node, err)
		}
		p, out := m.NewPredictor(), make([]float64, 2)
		for _, a := range values {
			for _, b := range values {
				expected := []float64{0, b}
				if want(a, b) {
					expected = []float64{1, a}
				}
				if p.Predict([]float64{a, b}, out); slices.Compare(out, expected) != 0 {
					t.Errorf("%s with %v and %v gives %v, want %v", node, a, b, out, expected)
				}
			}
		}
	}
}

func TestRefusesKerasWithoutItsConstants(t *testing.T) {
	expectError(t, readFixture(t, "keras_incomplete"), ErrUnsupported, "--saved-model")
}

func TestExternalData(t *testing.T) {
	const name = "onnx_torch_binary_dynamo"
	file := readFixture(t, name)
	expectError(t, file, ErrUnsupported, "external_data=False")
	data, err := fs.ReadFile(os.DirFS(*fixtures), name+".data")
	if err != nil {
		t.Fatal(err)
	}
	outside := bytes.ReplaceAll(file, []byte(name), []byte("../"+name[3:]))
	for _, c := range []struct {
		file []byte
		dir  fstest.MapFS
		want string
	}{
		{file, fstest.MapFS{}, "does not exist"},
		{file, fstest.MapFS{name + ".data": {Data: data[:len(data)-1]}}, "not within its file"},
		{outside, fstest.MapFS{}, "not in the directory"},
	} {
		_, _, err := ImportFS(c.file, c.dir)
		if !errors.Is(err, ErrMalformed) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %q", err, c.want)
		}
	}
}

// TestExternalDataLimit starts from a count near the limit, which saves reading 256 MiB.
func TestExternalDataLimit(t *testing.T) {
	for size, want := range map[int]error{4: nil, 5: model.ErrLimit} {
		e := externalData{
			dir: fstest.MapFS{"w": {Data: make([]byte, size)}}, files: map[string][]byte{},
			bytes: MaxFileBytes - 4,
		}
		func() {
			defer func() {
				if r, _ := recover().(refusal); !errors.Is(r.error, want) {
					t.Errorf("%d bytes give %v, want %v", size, r.error, want)
				}
			}()
			e.file("w")
		}()
	}
}

func TestTwoClassesKeepIndependentScores(t *testing.T) {
	attribute := func(name string, values ...[]byte) []byte {
		return field(nodeAttributes, field(attrName, []byte(name)), slices.Concat(values...))
	}
	shape := field(typeShape, field(shapeDims, varint(dimValue, 1)))
	input := field(infoType, field(typeTensor, varint(typeElement, int(typeFloat)), shape))
	for first, want := range map[float32][]float64{5: {5, 2}, -2: {2}} {
		weights, _ := binary.Append(nil, binary.LittleEndian, []float32{first, 2})
		m, _, err := Import(onnxFile(slices.Concat(
			field(graphInputs, field(infoName, []byte("x")), input),
			field(graphNodes, field(nodeOp, []byte("LinearClassifier")),
				field(nodeDomain, []byte("ai.onnx.ml")), field(nodeInputs, []byte("x")),
				field(nodeOutputs, []byte("label")), attribute("coefficients", field(attrFloats, weights)),
				attribute("classlabels_ints", varint(attrInts, 0), varint(attrInts, 1))),
			field(graphOutputs, field(infoName, []byte("label"))))))
		if err != nil {
			t.Fatal(err)
		}
		got := make([]float64, len(want))
		if m.NewPredictor().Predict([]float64{1}, got); !slices.Equal(got, want) {
			t.Errorf("got the scores %v, want %v", got, want)
		}
	}
}

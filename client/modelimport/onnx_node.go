package modelimport

import (
	"math"
	"slices"

	"weir/stream/model"
)

// node is an operator being executed. Reading an attribute removes it from attrs.
type node struct {
	*graph
	op      string
	in      []*tensor
	attrs   map[string]message
	outputs int
	more    []*tensor // the outputs after the first
}

// operators maps the supported operators to functions that return their first output.
var operators = map[string]func(*node) *tensor{
	"Identity": (*node).identity, "Dropout": (*node).dropout, "Constant": (*node).constant,
	"Cast": (*node).cast, "Shape": (*node).shape, "Reshape": (*node).reshape,
	"Flatten": (*node).flatten, "Squeeze": (*node).squeeze, "Unsqueeze": (*node).unsqueeze,
	"Transpose": (*node).transpose, "Concat": (*node).concat, "Gather": (*node).gather,
	"Slice": (*node).slice, "Split": (*node).split,

	"IsNaN": (*node).isNaN, "IsInf": (*node).isInf, "Where": (*node).where, "Equal": (*node).equal,
	"Not": (*node).not, "And": connective(model.Min), "Or": connective(model.Max),
	"Less": comparison(model.Min, false), "LessOrEqual": comparison(model.Min, true),
	"Greater": comparison(model.Max, false), "GreaterOrEqual": comparison(model.Max, true),

	"Add": arithmetic(model.Add), "Sum": arithmetic(model.Add), "Sub": arithmetic(model.Sub),
	"Mul": arithmetic(model.Mul), "Div": arithmetic(model.Div),
	"Min": arithmetic(model.Min), "Max": arithmetic(model.Max),
	"Abs": function(model.Abs), "Sqrt": function(model.Sqrt), "Exp": function(model.Exp),
	"Log": function(model.Ln), "Sigmoid": function(model.Sigmoid), "Tanh": function(model.Tanh),
	"Softplus": function(model.Softplus), "Erf": function(model.Erf),
	"Neg": (*node).neg, "Relu": (*node).relu, "LeakyRelu": (*node).leakyRelu, "Elu": (*node).elu,
	"Gelu": (*node).gelu, "Clip": (*node).clip, "Softmax": (*node).softmax,
	"Selu": (*node).selu, "PRelu": (*node).pRelu, "LogSoftmax": (*node).logSoftmax,
	"Reciprocal": (*node).reciprocal, "Pow": (*node).pow, "Erfc": (*node).erfc,
	"MatMul": (*node).matMul, "Gemm": (*node).gemm,
	"ReduceSum": (*node).reduce, "ReduceMean": (*node).reduce, "ReduceSumSquare": (*node).reduce,
	"BatchNormalization": (*node).batchNorm, "LayerNormalization": (*node).layerNorm,
	"ArgMax": (*node).argBest, "ArgMin": (*node).argBest,

	"ai.onnx.ml.ArrayFeatureExtractor":  (*node).extractFeatures,
	"ai.onnx.ml.Imputer":                (*node).imputer,
	"ai.onnx.ml.LabelEncoder":           (*node).labelEncoder,
	"ai.onnx.ml.Scaler":                 (*node).scaler,
	"ai.onnx.ml.Normalizer":             (*node).normalizer,
	"ai.onnx.ml.OneHotEncoder":          (*node).oneHot,
	"ai.onnx.ml.LinearRegressor":        (*node).linearRegressor,
	"ai.onnx.ml.LinearClassifier":       (*node).linearClassifier,
	"ai.onnx.ml.TreeEnsembleRegressor":  (*node).treeRegressor,
	"ai.onnx.ml.TreeEnsembleClassifier": (*node).treeClassifier,
	"ai.onnx.ml.ZipMap":                 (*node).zipMap,
}

func (n *node) attr(name string) message {
	a := n.attrs[name]
	delete(n.attrs, name)
	return a
}

func (n *node) ignore(names ...string) {
	for _, name := range names {
		n.attr(name)
	}
}

func (n *node) int(name string, fallback int) int {
	if a := n.attr(name); a != nil {
		return a.int(attrInt)
	}
	return fallback
}

func (n *node) float(name string, fallback float32) float64 {
	if a := n.attr(name); a != nil {
		return append(a.fixed(attrFloat, typeFloat), 0)[0]
	}
	return float64(fallback)
}

func (n *node) text(name, fallback string) string {
	if a := n.attr(name); a != nil {
		return a.text(attrText)
	}
	return fallback
}

func (n *node) ints(name string) []int { return n.attr(name).ints(attrInts) }

// floats reads a list, which the tree operators may also give as a tensor of doubles.
func (n *node) floats(name string) []float64 {
	if a := n.attr(name + "_as_tensor"); a != nil {
		return n.valuesOf(n.parseTensor(a.child(attrTensor)))
	}
	return n.attr(name).fixed(attrFloats, typeFloat)
}

// only refuses an integer attribute unless it has its default value.
func (n *node) only(name string, value int) {
	if v := n.int(name, value); v != value {
		unsupported("attribute %s=%d of %s", name, v, n.op)
	}
}

func (n *node) has(i int) bool { return i < len(n.in) && n.in[i] != nil }

// operand returns an input, which may be a label.
func (n *node) operand(i int) *tensor {
	if !n.has(i) {
		malformed("%s lacks input %d", n.op, i)
	}
	return n.in[i]
}

// data returns an input whose elements are only moved.
func (n *node) data(i int) *tensor {
	t := n.operand(i)
	if t.label != nil || t.kind == typeString && t.isConstant() {
		unsupported("use of a label or of constant text by %s", n.op)
	}
	return t
}

func (n *node) numeric(i int) *tensor {
	t := n.data(i)
	if t.kind == typeString || len(t.terms) == 0 {
		unsupported("use of text or of an empty tensor by %s", n.op)
	}
	return t
}

// floating returns an input on which the operator calculates. Integers would overflow and divide
// differently.
func (n *node) floating(i int) *tensor {
	t := n.numeric(i)
	if t.kind != typeFloat && t.kind != typeDouble {
		unsupported("use of integers by %s", n.op)
	}
	return t
}

func (n *node) valuesOf(t *tensor) []float64 {
	if !t.isConstant() || t.kind == typeString {
		unsupported("use of %s with a computed tensor in place of a constant", n.op)
	}
	values := make([]float64, len(t.terms))
	for i, e := range t.terms {
		values[i] = e.value
	}
	return values
}

// indexes reads integers that newer opsets give as an input and older ones as an attribute.
func (n *node) indexes(i int, attribute string) []int {
	if !n.has(i) {
		return n.ints(attribute)
	}
	var list []int
	for _, v := range n.valuesOf(n.in[i]) {
		if v != math.Trunc(v) {
			malformed("%s has the index %v", n.op, v)
		}
		list = append(list, int(max(min(v, math.MaxInt32), math.MinInt32)))
	}
	return list
}

// position resolves an index that counts from the end if it is negative.
func (n *node) position(i, size int) int {
	if i < -size || i >= size {
		malformed("%s has the index or axis %d, but the size is %d", n.op, i, size)
	}
	return (i + size) % size
}

// vectorAxis resolves an axis along which all the elements of t must lie.
func (n *node) vectorAxis(t *tensor, axis int) int {
	if axis = n.position(axis, len(t.shape)); t.shape[axis] != len(t.terms) {
		unsupported("use of %s on axis %d of the shape %v", n.op, axis, t.shape)
	}
	return axis
}

func (t *tensor) withShape(shape []int) *tensor {
	c := *t
	c.shape = shape
	return &c
}

func (n *node) identity() *tensor { return n.operand(0) }

func (n *node) dropout() *tensor {
	n.ignore("ratio", "seed")
	if n.has(2) && !slices.Equal(n.valuesOf(n.in[2]), []float64{0}) {
		unsupported("input training_mode of Dropout")
	}
	return n.data(0)
}

func (n *node) constant() *tensor {
	switch {
	case n.attrs["value_int"] != nil:
		return constantTensor(typeInt64, []float64{float64(n.int("value_int", 0))}).withShape(nil)
	case n.attrs["value_float"] != nil:
		return constantTensor(typeFloat, []float64{n.float("value_float", 0)}).withShape(nil)
	case n.attrs["value_ints"] != nil:
		return constantTensor(typeInt64, toFloats(n.ints("value_ints")))
	case n.attrs["value_floats"] != nil:
		return constantTensor(typeFloat, n.floats("value_floats"))
	}
	return n.parseTensor(n.attr("value").child(attrTensor))
}

func (n *node) cast() *tensor {
	n.ignore("saturate") // concerns 8-bit floats only
	to := checkType(n.int("to", 0))
	if t := n.operand(0); t.label != nil || t.kind == to {
		return t
	}
	t := *n.numeric(0)
	op, convert := model.Trunc, math.Trunc
	switch {
	case to == typeString:
		unsupported("use of Cast from numbers to text")
	case to == typeBool:
		return n.negated(n.negated(&t))
	case to == typeDouble, t.kind == typeBool, to == typeInt64 && t.kind == typeInt32:
		t.kind = to
		return &t
	case to == typeFloat:
		op, convert = model.Copy, func(v float64) float64 { return float64(float32(v)) }
	}
	if t.kind = to; !t.isConstant() {
		out := n.unary(op, &t)
		n.keepInputs(&t, out)
		return out
	}
	values := n.valuesOf(&t)
	for i, v := range values {
		values[i] = convert(v)
	}
	return constantTensor(to, values).withShape(t.shape)
}

// keepInputs records that the elements of to represent the same inputs as those of from.
func (g *graph) keepInputs(from, to *tensor) {
	for i, e := range from.terms {
		if input, ok := g.inputOf[e.slot]; ok {
			g.inputOf[to.terms[i].slot] = input
		}
	}
}

func (n *node) shape() *tensor {
	shape := n.data(0).shape
	start, end := clamp(n.int("start", 0), len(shape)), clamp(n.int("end", len(shape)), len(shape))
	return constantTensor(typeInt64, toFloats(shape[start:max(start, end)]))
}

func (n *node) reshape() *tensor {
	keepZero := n.int("allowzero", 0) != 0
	t, shape := n.operand(0), n.indexes(1, "shape")
	if t.label != nil {
		return t
	}
	if len(shape) > 0 && n.batch > 1 && shape[0] == n.batch && !t.isConstant() {
		shape[0] = 1
	}
	for i, d := range shape {
		if d == 0 && !keepZero {
			shape[i] = at(t.shape, i, "the shape of Reshape's input")
		}
	}
	if free := slices.Index(shape, -1); free >= 0 {
		shape[free] = 1
		shape[free] = len(t.terms) / max(elements(shape), 1)
	}
	return t.withShape(shape)
}

func (n *node) flatten() *tensor {
	t, axis := n.data(0), n.int("axis", 1)
	if axis != len(t.shape) {
		axis = n.position(axis, len(t.shape))
	}
	return t.withShape([]int{elements(t.shape[:axis]), elements(t.shape[axis:])})
}

func (n *node) squeeze() *tensor {
	t, axes := n.data(0), n.indexes(1, "axes")
	for i, axis := range axes {
		axes[i] = n.position(axis, len(t.shape))
	}
	var shape []int
	for i, d := range t.shape {
		if d != 1 || axes != nil && !slices.Contains(axes, i) {
			shape = append(shape, d)
		}
	}
	return t.withShape(shape)
}

func (n *node) unsqueeze() *tensor {
	t, axes := n.data(0), n.indexes(1, "axes")
	rank := len(t.shape) + len(axes)
	checkLimit("dimensions", rank, maxRank)
	for i, axis := range axes {
		axes[i] = n.position(axis, rank)
	}
	slices.Sort(axes)
	shape := slices.Clone(t.shape)
	for _, axis := range axes {
		shape = slices.Insert(shape, min(axis, len(shape)), 1)
	}
	return t.withShape(shape)
}

func (n *node) transpose() *tensor {
	if perm := n.ints("perm"); perm != nil && !slices.Equal(perm, []int{1, 0}) {
		unsupported("attribute perm=%v of Transpose", perm)
	}
	return n.transposed(n.data(0))
}

func (n *node) transposed(t *tensor) *tensor {
	if len(t.shape) != 2 {
		unsupported("use of %s on the shape %v", n.op, t.shape)
	}
	rows, columns := t.shape[0], t.shape[1]
	out := &tensor{kind: t.kind, shape: []int{columns, rows}, terms: make([]term, len(t.terms))}
	for i, e := range t.terms {
		out.terms[i%columns*rows+i/columns] = e
	}
	return out
}

func (n *node) concat() *tensor {
	first := n.data(0)
	axis := n.position(n.int("axis", 0), len(first.shape))
	out := &tensor{kind: first.kind, shape: slices.Clone(first.shape)}
	out.shape[axis] = 0
	var parts []*tensor
	for i := range n.in {
		t := n.data(i)
		if len(t.shape) != len(first.shape) || t.kind != first.kind ||
			!slices.Equal(t.shape[:axis], first.shape[:axis]) ||
			!slices.Equal(t.shape[axis+1:], first.shape[axis+1:]) {
			malformed("the inputs of Concat differ in type or shape")
		}
		if out.shape[axis] += t.shape[axis]; len(t.terms) > 0 {
			parts = append(parts, t)
		}
	}
	outer := elements(first.shape[:axis])
	for i := range min(outer, elements(out.shape)) {
		for _, t := range parts {
			run := len(t.terms) / outer
			out.terms = append(out.terms, t.terms[i*run:][:run]...)
		}
	}
	return out
}

// take selects positions along an axis, which the dimensions dims replace.
func (n *node) take(t *tensor, axis int, positions, dims []int) *tensor {
	out := &tensor{kind: t.kind, shape: slices.Concat(t.shape[:axis], dims, t.shape[axis+1:])}
	if elements(out.shape) == 0 {
		return out
	}
	size, inner := t.shape[axis], elements(t.shape[axis+1:])
	for outer := range elements(t.shape[:axis]) {
		for _, p := range positions {
			out.terms = append(out.terms, t.terms[(outer*size+n.position(p, size))*inner:][:inner]...)
		}
	}
	return out
}

func (n *node) gather() *tensor {
	t, dims := n.data(0), n.data(1).shape
	return n.take(t, n.position(n.int("axis", 0), len(t.shape)), n.indexes(1, ""), dims)
}

func (n *node) slice() *tensor {
	t, starts, ends := n.data(0), n.indexes(1, "starts"), n.indexes(2, "ends")
	axes := n.indexes(3, "axes")
	checkLimit("dimensions", len(starts), maxRank)
	if slices.ContainsFunc(n.indexes(4, "steps"), func(step int) bool { return step != 1 }) {
		unsupported("use of Slice with steps")
	}
	for i, start := range starts {
		axis := i
		if axes != nil {
			axis = at(axes, i, "axes")
		}
		axis = n.position(axis, len(t.shape))
		size := t.shape[axis]
		t = n.span(t, axis, clamp(start, size), clamp(at(ends, i, "ends"), size))
	}
	return t
}

// clamp resolves a bound of a range, which counts from the end if it is negative.
func clamp(bound, size int) int {
	if bound < 0 {
		bound += size
	}
	return min(max(bound, 0), size)
}

// span selects the positions from start to end-1 along an axis.
func (n *node) span(t *tensor, axis, start, end int) *tensor {
	var positions []int
	for p := start; p < end; p++ {
		positions = append(positions, p)
	}
	return n.take(t, axis, positions, []int{len(positions)})
}

func (n *node) split() *tensor {
	n.ignore("num_outputs")
	t, sizes := n.data(0), n.indexes(1, "split")
	axis := n.position(n.int("axis", 0), len(t.shape))
	size, start := t.shape[axis], 0
	if n.outputs == 0 || sizes != nil && len(sizes) != n.outputs {
		malformed("Split has %d sizes for %d outputs", len(sizes), n.outputs)
	}
	var parts []*tensor
	for i := range n.outputs {
		length := min((size+n.outputs-1)/n.outputs, size-start)
		if sizes != nil {
			length = sizes[i]
		}
		if length < 0 || length > size-start {
			malformed("Split has the sizes %v for %d elements", sizes, size)
		}
		parts, start = append(parts, n.span(t, axis, start, start+length)), start+length
	}
	n.more = parts[1:]
	return parts[0]
}

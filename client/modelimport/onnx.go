package modelimport

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"weir/stream/model"
)

// Limits and versions of ONNX graphs.
const (
	maxElements      = 1 << 22 // of one tensor
	maxTotalElements = 1 << 25 // of the results of all nodes
	maxRank          = 8
	minOpset         = 7 // the first with NumPy's broadcasting
)

// term is an element of a tensor: a slot of the model, or a constant if slot is negative.
type term struct {
	slot  int
	value float64
}

// tensor is a value of the graph for a batch of one row.
type tensor struct {
	kind  elementType
	shape []int
	terms []term   // in row-major order; the slots of a text tensor are keys of graph.inputOf
	texts []string // of a constant text tensor
	label *label   // if set, the tensor is a predicted class and has no terms
}

// label is the class or cluster that wins among scores. It takes no slot: see model.Model.Scalar.
type label struct {
	task    model.Task
	scores  []int
	classes []string // nil for the indexes themselves
}

func elements(shape []int) int {
	checkLimit("dimensions", len(shape), maxRank)
	n := 1
	for _, d := range shape {
		if d < 0 {
			malformed("a tensor has the shape %v", shape)
		}
		checkLimit("elements in a tensor", max(d, n*min(d, maxElements)), maxElements)
		n *= d
	}
	return n
}

func constantTensor(kind elementType, values []float64) *tensor {
	t := &tensor{kind: kind, shape: []int{len(values)}, terms: make([]term, len(values))}
	for i, v := range values {
		t.terms[i] = term{-1, v}
	}
	return t
}

func slotTensor(kind elementType, shape, slots []int) *tensor {
	t := &tensor{kind: kind, shape: shape, terms: make([]term, len(slots))}
	for i, slot := range slots {
		t.terms[i].slot = slot
	}
	return t
}

func (t *tensor) isConstant() bool {
	return t.label == nil && !slices.ContainsFunc(t.terms, func(e term) bool { return e.slot >= 0 })
}

// origin says from which slot a slot was computed by a function that keeps the order of scores.
type origin struct {
	op   model.Op
	slot int
}

// graph is the state of the symbolic execution.
type graph struct {
	*builder
	values  map[string]*tensor
	origins map[int]origin
	inputOf map[int]int // slots that hold an input, perhaps rounded or imputed
	texts   []int       // the inputs of type text
	// batch is the size of the batch if the file fixes it. Shapes in the file then contain it.
	batch     int
	constants int // elements of the tensors in the file
	external  externalData
}

func importONNX(b *builder, file []byte) {
	g, outputs := executeGraph(b, file)
	g.addOutputs(outputs)
}

// importPreprocessing adds the steps of Options.Preprocessing.
func importPreprocessing(b *builder) {
	g, outputs := executeGraph(b, b.Preprocessing)
	t := g.values[at(outputs, 0, "the list of outputs").text(infoName)]
	if len(outputs) != 1 || t == nil || t.kind == typeString {
		unsupported("preprocessing: it must have one output, of numbers")
	}
	b.preprocessed = g.slotsOf(t.terms)
}

// executeGraph adds the inputs and steps of a file, and returns the descriptions of its outputs.
func executeGraph(b *builder, file []byte) (*graph, []message) {
	root := parseMessage(file)
	if root[modelGraph] == nil || root[modelOpsets] == nil {
		malformed("the model has no graph or no opset")
	}
	for _, opset := range root.children(modelOpsets) {
		if v := opset.int(opsetVersion); opset.text(opsetDomain) == "" && v < minOpset {
			unsupported("opset %d; the oldest supported is %d", v, minOpset)
		}
	}
	g := &graph{
		builder: b, values: map[string]*tensor{}, origins: map[int]origin{}, inputOf: map[int]int{},
		external: externalData{dir: b.Dir, files: map[string][]byte{}},
	}
	proto := root.child(modelGraph)
	nodes := proto.children(graphNodes)
	refuseUnknownOperators(nodes)
	for _, m := range proto.children(graphInitializers) {
		g.values[m.text(tensorName)] = g.parseTensor(m)
	}
	g.addInputs(proto.children(graphInputs))
	total := 0
	for _, m := range nodes {
		total += g.execute(m)
		checkLimit("elements in all tensors", total, maxTotalElements)
	}
	for _, input := range g.texts {
		if in := &b.spec.Inputs[input]; in.Vocabulary == nil { // unused, but its type is still text
			in.Vocabulary = []string{""}
		}
	}
	return g, proto.children(graphOutputs)
}

func operatorName(node message) string {
	if domain := node.text(nodeDomain); domain != "" && domain != "ai.onnx" {
		return domain + "." + node.text(nodeOp)
	}
	return node.text(nodeOp)
}

// refuseUnknownOperators names all of them at once, so that the user need not find them one by one.
func refuseUnknownOperators(nodes []message) {
	unknown := map[string]bool{}
	for _, m := range nodes {
		if name := operatorName(m); operators[name] == nil {
			unknown[strconv.Quote(name)] = true
		}
	}
	if len(unknown) > 0 {
		unsupported("operator %s", strings.Join(slices.Sorted(maps.Keys(unknown)), ", "))
	}
}

func (g *graph) addInputs(infos []message) {
	var floats []*term
	var slots []int
	for _, info := range infos {
		name, kind := info.text(infoName), info.child(infoType).child(typeTensor)
		if g.values[name] != nil { // an initializer
			continue
		}
		if strings.Contains(name, "/") && strings.HasSuffix(name, ":0") {
			unsupported("input %q: a constant of a TensorFlow layer whose value the file lacks; "+
				"export a SavedModel and convert it with tf2onnx.convert --saved-model", name)
		}
		var shape []int
		dims := kind.child(typeShape).children(shapeDims)
		for i, dim := range dims {
			size := dim.int(dimValue)
			if i == 0 && (len(dims) > 1 || size <= 0) { // the batch
				g.batch, size = max(g.batch, size), 1
			}
			if size <= 0 {
				unsupported("input %q: dimension %d has no fixed size", name, i)
			}
			shape = append(shape, size)
		}
		if kind[typeShape] == nil {
			unsupported("input %q: not a tensor of known shape", name)
		}
		t := &tensor{kind: checkType(kind.int(typeElement)), shape: shape}
		t.terms = make([]term, elements(shape))
		checkLimit("inputs", len(t.terms), model.MaxInputs)
		if g.preprocessed != nil && t.kind == typeString {
			unsupported("input %q: text after preprocessing", name)
		}
		for i, slot := range g.features(elementNames(name, len(t.terms))) {
			if t.terms[i].slot = slot; g.preprocessed == nil {
				g.inputOf[slot] = slot
			}
			switch t.kind {
			case typeFloat:
				floats, slots = append(floats, &t.terms[i]), append(slots, slot)
			case typeString:
				g.texts = append(g.texts, slot)
			}
		}
		g.values[name] = t
	}
	if len(slots) > 0 {
		for i, rounded := range g.apply(model.Copy, true, slots) {
			if floats[i].slot = rounded; g.preprocessed == nil {
				g.inputOf[rounded] = slots[i]
			}
		}
	}
}

func elementNames(tensor string, count int) (names []string) {
	if count == 1 {
		return []string{tensor}
	}
	for i := range count {
		names = append(names, tensor+"_"+strconv.Itoa(i))
	}
	return names
}

// execute evaluates a node and returns the number of elements that it read and wrote.
func (g *graph) execute(m message) (size int) {
	n := &node{
		graph: g, op: operatorName(m), attrs: map[string]message{}, outputs: len(m[nodeOutputs]),
	}
	for _, a := range m.children(nodeAttributes) {
		n.attrs[a.text(attrName)] = a
	}
	for _, name := range m.texts(nodeInputs) {
		t := g.values[name]
		if t == nil && name != "" {
			unsupported("input %q of %s: no earlier node has it as a supported output", name, n.op)
		}
		if n.in = append(n.in, t); t != nil {
			size += len(t.terms)
		}
	}
	checkLimit("elements in all tensors", size, maxTotalElements)
	results := append([]*tensor{operators[n.op](n)}, n.more...)
	// An attribute that the operator did not read could change its result.
	if len(n.attrs) > 0 {
		unsupported("attribute %q of %s", slices.Sorted(maps.Keys(n.attrs))[0], n.op)
	}
	for i, name := range m.texts(nodeOutputs) {
		if i < len(results) && name != "" {
			t := results[i]
			if t.label == nil && elements(t.shape) != len(t.terms) {
				malformed("%s gives %d elements the shape %v", n.op, len(t.terms), t.shape)
			}
			g.values[name], size = t, size+len(t.terms)
		}
	}
	return size
}

// slotsOf returns the slots of a numeric tensor, and puts its constants into new slots.
func (g *graph) slotsOf(terms []term) []int {
	if len(terms) == 0 {
		unsupported("tensor without elements")
	}
	slots := make([]int, len(terms))
	var constants []float64
	known := map[float64]int{}
	for i, e := range terms {
		if slots[i] = e.slot; e.slot >= 0 {
			continue
		}
		if _, ok := known[e.value]; !ok {
			known[e.value], constants = g.slots+len(constants), append(constants, e.value)
		}
		slots[i] = known[e.value]
	}
	if constants != nil {
		g.step(model.Step{Op: model.Constant, Values: constants})
	}
	return slots
}

func (g *graph) addOutputs(infos []message) {
	var slots []int
	var predicted *label
	for _, info := range infos {
		switch t := g.values[info.text(infoName)]; {
		case t == nil:
			malformed("no node computes the output %q", info.text(infoName))
		case t.label != nil && predicted == nil:
			predicted = t.label
		case t.label != nil || t.kind == typeString:
			unsupported("output %q: text or a second label", info.text(infoName))
		default:
			slots = append(slots, g.slotsOf(t.terms)...)
			checkLimit("outputs", len(slots), model.MaxOutputs)
		}
	}
	if predicted != nil && slots == nil {
		slots = predicted.scores
	}
	if len(slots) == 0 {
		malformed("the graph has no outputs")
	}
	task, last := model.Regression, g.origins[slots[len(slots)-1]].op
	var classes []string
	switch {
	case predicted != nil:
		g.checkScores(slots, predicted.scores)
		task, classes = predicted.task, predicted.classes
		if task == model.Multiclass && len(classes) == 2 && g.complementary(slots[0], slots[1]) {
			task, slots, classes = model.Binary, slots[1:], classes[1:]
		}
	case last == model.Softmax && len(infos) == 1 && len(slots) > 1:
		task = model.Multiclass
	case last == model.Sigmoid:
		task = model.Binary
	}
	margins := slices.Clone(slots)
	for i, slot := range slots {
		if o, ok := g.origins[slot]; ok && o.op != model.Sqrt {
			margins[i] = o.slot
		}
	}
	g.finish(task, slots, margins)
	for i, class := range classes {
		g.spec.Outputs[i].Name = class
	}
}

// complementary reports whether slot a is 1 - b or -b, perhaps before both are transformed alike.
// Only then does the score of the second of two classes say which one wins.
func (g *graph) complementary(a, b int) bool {
	x, i := g.producer(a)
	y, j := g.producer(b)
	right := func(s model.Step, i int) int { return s.In[s.Width()+i] }
	switch {
	case x.Op == model.Sub && right(x, i) == b:
		return g.isConstant(x.In[i], 0) || g.isConstant(x.In[i], 1)
	case x.Op == model.Mul && x.In[i] == b:
		return g.isConstant(right(x, i), -1)
	case x.Op != y.Op:
		return false
	case x.Op == model.Dense:
		n := len(x.In) + 1
		return slices.Equal(x.In, y.In) && slices.EqualFunc(x.Values[i*n:][:n], y.Values[j*n:][:n],
			func(v, w float64) bool { return v == -w })
	case x.Op == model.Copy, x.Op == model.Sigmoid,
		(x.Op == model.Mul || x.Op == model.Div) && right(x, i) == right(y, j):
		return g.complementary(x.In[i], y.In[j])
	}
	return false
}

// checkScores makes sure that the label of the graph can be derived from its other outputs.
func (g *graph) checkScores(outputs, scores []int) {
	same := slices.EqualFunc(outputs, scores, func(output, score int) bool {
		a, aDerived := g.origins[output]
		b, bDerived := g.origins[score]
		return output == score || aDerived && (a.slot == score || bDerived && a == b)
	})
	if !same {
		unsupported("outputs: the label is not chosen by the scores that the graph returns")
	}
}

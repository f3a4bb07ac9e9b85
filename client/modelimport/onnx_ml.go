package modelimport

import (
	"math"
	"slices"
	"strconv"

	"weir/stream/model"
)

func formatNumbers(values []float64) []string {
	texts := make([]string, len(values))
	for i, v := range values {
		texts[i] = strconv.FormatFloat(v, 'f', -1, 64)
	}
	return texts
}

func (n *node) extractFeatures() *tensor {
	chosen := n.operand(1).label
	if chosen == nil {
		t, positions := n.data(0), n.indexes(1, "")
		if len(t.shape) == 1 {
			t = t.withShape([]int{1, len(t.terms)})
		}
		return n.take(t, n.position(-1, len(t.shape)), positions, []int{len(positions)})
	}
	// The index of the best score selects the name of a class.
	l := *chosen
	if l.classes = n.operand(0).texts; l.classes == nil {
		l.classes = formatNumbers(n.valuesOf(n.operand(0)))
	} else if n.Classes == nil {
		n.TextLabels = true
	}
	if chosen.classes != nil || len(l.classes) != len(l.scores) {
		malformed("%d classes do not fit %d scores", len(l.classes), len(l.scores))
	}
	return &tensor{label: &l}
}

func (n *node) zipMap() *tensor {
	n.ignore("classlabels_int64s", "classlabels_strings")
	return n.numeric(0)
}

// perFeature reads an attribute with one value for all features of x, or one for each.
func (n *node) perFeature(name string, x *tensor) *tensor {
	values := n.floats(name)
	if len(values) != 1 && len(values) != len(x.terms) {
		malformed("%s of %s has %d values for %d features", name, n.op, len(values), len(x.terms))
	}
	n.vectorAxis(x, -1)
	return constantTensor(typeFloat, values)
}

// setBaselines takes the centre of the training data as the baseline of the inputs in x.
func (g *graph) setBaselines(x, centre *tensor) {
	for i, e := range x.terms {
		if input, ok := g.inputOf[e.slot]; ok {
			g.spec.Inputs[input].Baseline = centre.terms[i%len(centre.terms)].value
		}
	}
}

func (n *node) imputer() *tensor {
	x := n.floating(0)
	if v := n.float("replaced_value_float", 0); !math.IsNaN(v) {
		unsupported("attribute replaced_value_float=%v of Imputer; only NaN is supported", v)
	}
	n.ignore("replaced_value_int64")
	values := n.perFeature("imputed_value_floats", x)
	out := n.binary(model.Coalesce, x, values)
	n.setBaselines(x, values)
	n.keepInputs(x, out)
	return out
}

func (n *node) scaler() *tensor {
	x := n.numeric(0)
	offset, scale := n.perFeature("offset", x), n.perFeature("scale", x)
	n.setBaselines(x, offset)
	if x.kind != typeDouble {
		x = x.as(typeFloat)
	}
	return n.binary(model.Mul, n.binary(model.Sub, x, offset).as(typeFloat), scale)
}

func (n *node) normalizer() *tensor {
	x := n.numeric(0).as(typeDouble)
	var norm *tensor
	switch name := n.text("norm", "MAX"); name {
	case "L1":
		norm = n.total(n.unary(model.Abs, x), 1)
	case "L2":
		norm = n.unary(model.Sqrt, n.total(n.binary(model.Mul, x, x), 1))
	default:
		unsupported("attribute norm=%q of Normalizer", name)
	}
	// A row of zeros stays as it is.
	norm = n.binary(model.Add, norm, n.binary(model.Equal, norm, scalar(0)))
	out := n.binary(model.Div, x.as(typeFloat), norm)
	for i, e := range x.terms {
		if o, ok := n.origins[e.slot]; ok {
			n.origins[out.terms[i].slot] = o
		}
	}
	return out
}

// codes returns the codes of texts as values of a text slot. It extends the vocabulary of the input
// that the slot holds.
func (g *graph) codes(slot int, texts []string) []float64 {
	input, ok := g.inputOf[slot]
	if !ok {
		unsupported("use of text that is not an input")
	}
	in := &g.spec.Inputs[input]
	in.Baseline = model.Unknown
	known := map[string]int{}
	for code, text := range in.Vocabulary {
		known[text] = code
	}
	codes := make([]float64, len(texts))
	for i, text := range texts {
		if text == nullKey {
			codes[i] = math.NaN()
			continue
		}
		if (text == "nan" || text == "None") && g.Preprocessing == nil {
			g.note("input %q has the category %q, which NULL does not match: if it stands for a missing "+
				"value, pass coalesce(value, '%[2]s')", in.Name, text)
		}
		if _, ok := known[text]; !ok {
			known[text], in.Vocabulary = len(in.Vocabulary), append(in.Vocabulary, text)
		}
		codes[i] = float64(known[text])
	}
	return codes
}

func (n *node) oneHot() *tensor {
	x := n.data(0)
	texts, numbers := n.attr("cats_strings").texts(attrTexts), toFloats(n.ints("cats_int64s"))
	strict := n.int("zeros", 1) == 0
	if x.kind == typeFloat || x.kind == typeDouble {
		truncated := n.unary(model.Trunc, x)
		n.keepInputs(x, truncated)
		x = truncated
	}
	out := &tensor{kind: typeFloat}
	for _, e := range x.terms {
		if x.kind == typeString {
			numbers = n.codes(e.slot, texts)
		}
		if len(numbers) == 0 {
			malformed("OneHotEncoder has no categories of its input's type")
		}
		if input, ok := n.inputOf[e.slot]; ok && strict { // a baseline must not make the result NULL
			n.spec.Inputs[input].Baseline = numbers[0]
		}
		element := &tensor{kind: typeDouble, terms: []term{e}}
		flags := n.binary(model.Equal, element, constantTensor(typeDouble, numbers))
		if strict {
			n.apply(model.Require, false, n.slotsOf(n.total(flags, 1).terms))
		}
		out.terms = append(out.terms, flags.terms...)
	}
	out.shape = append(slices.Clone(x.shape), len(numbers))
	return out
}

// postTransform applies the function that the attribute post_transform names.
func (n *node) postTransform(scores *tensor) *tensor {
	switch name := n.text("post_transform", "NONE"); name {
	case "LOGISTIC":
		return n.unary(model.Sigmoid, scores)
	case "SOFTMAX":
		return n.unary(model.Softmax, scores)
	case "NONE":
	default:
		unsupported("attribute post_transform=%q of %s", name, n.op)
	}
	return scores
}

// linear computes the scores of a linear operator.
func (n *node) linear(results int) *tensor {
	x := n.numeric(0)
	n.vectorAxis(x, -1)
	row := x.as(typeFloat).withShape([]int{1, len(x.terms)})
	scores := n.dense(row, n.floats("coefficients"), n.floats("intercepts"))
	if len(scores.terms) != results {
		unsupported("use of %s with %d rows of coefficients for %d results",
			n.op, len(scores.terms), results)
	}
	return scores
}

func (n *node) linearRegressor() *tensor {
	return n.regression(n.linear(n.int("targets", 1)))
}

// regression refuses a post_transform, which onnxruntime applies to some regressors only.
func (n *node) regression(scores *tensor) *tensor {
	if name := n.text("post_transform", "NONE"); name != "NONE" {
		unsupported("attribute post_transform=%q of %s", name, n.op)
	}
	return scores
}

func (n *node) classes(intsAttribute string) []string {
	n.TextLabels = n.TextLabels || n.attrs["classlabels_strings"] != nil && n.Classes == nil
	classes := append(n.attr("classlabels_strings").texts(attrTexts),
		formatNumbers(toFloats(n.ints(intsAttribute)))...)
	if len(classes) < 2 {
		unsupported("use of %s with fewer than two classes", n.op)
	}
	return classes
}

// classify returns the label, and adds the transformed scores as the second output.
func (n *node) classify(scores *tensor, classes []string) *tensor {
	scores = n.postTransform(scores)
	n.more = []*tensor{scores}
	return &tensor{label: &label{model.Multiclass, n.slotsOf(scores.terms), classes}}
}

func (n *node) linearClassifier() *tensor {
	n.ignore("multi_class") // post_transform decides
	classes := n.classes("classlabels_ints")
	return n.classify(n.linear(len(classes)), classes)
}

func (n *node) treeRegressor() *tensor {
	leaves := n.readLeaves("target")
	targets := n.int("n_targets", 1)
	sums, trees := n.sumTrees(leaves, targets)
	switch name := n.text("aggregate_function", "SUM"); name {
	case "SUM":
	case "AVERAGE":
		sums = n.binary(model.Div, sums, scalar(float64(trees)))
	default:
		unsupported("attribute aggregate_function=%q of %s", name, n.op)
	}
	return n.regression(n.addBase(sums, n.floats("base_values")))
}

func (n *node) treeClassifier() *tensor {
	classes, leaves := n.classes("classlabels_int64s"), n.readLeaves("class")
	base := n.floats("base_values")
	if len(classes) > 2 || slices.Max(leaves.results) != slices.Min(leaves.results) && base == nil {
		sums, _ := n.sumTrees(leaves, len(classes))
		return n.classify(n.addBase(sums, base), classes)
	}
	// With two classes, the trees compute the score of the second one under the number of the first.
	transform := n.attrs["post_transform"].text(attrText)
	if slices.Max(leaves.results) != 0 || len(base) > 1 || transform == "SOFTMAX" {
		unsupported("use of %s with two classes and these class_ids, base_values or post_transform", n.op)
	}
	sums, _ := n.sumTrees(leaves, 1)
	second := n.addBase(sums, base)
	whole := 0.0
	if slices.Min(leaves.weights) >= 0 && transform != "LOGISTIC" { // the score is a probability
		whole = 1
	}
	both := n.binary(model.Sub, scalar(whole).as(typeFloat), second)
	both.shape, both.terms = []int{1, 2}, append(both.terms, second.terms...)
	return n.classify(both, classes)
}

func (n *node) addBase(sums *tensor, base []float64) *tensor {
	switch {
	case base == nil:
		return sums.as(typeFloat)
	case len(base) != len(sums.terms):
		malformed("%s has %d base_values for %d results", n.op, len(base), len(sums.terms))
	}
	return n.binary(model.Add, sums.as(typeFloat), constantTensor(typeDouble, base))
}

// treeLeaves has the parallel lists that give the weights of the leaves.
type treeLeaves struct {
	trees, nodes, results []int
	weights               []float64
}

func (n *node) readLeaves(prefix string) treeLeaves {
	l := treeLeaves{
		n.ints(prefix + "_treeids"), n.ints(prefix + "_nodeids"), n.ints(prefix + "_ids"),
		n.floats(prefix + "_weights"),
	}
	count := len(l.weights)
	if count == 0 || len(l.trees) != count || len(l.nodes) != count || len(l.results) != count {
		malformed("the lists %s_* of %s are empty or differ in length", prefix, n.op)
	}
	return l
}

// sumTrees adds the step of a tree ensemble, and returns its results and the number of trees.
func (n *node) sumTrees(leaves treeLeaves, results int) (*tensor, int) {
	checkLimit("outputs", results, model.MaxOutputs)
	x := n.numeric(0)
	n.vectorAxis(x, -1)
	if x.kind != typeDouble {
		x = x.as(typeFloat)
	}
	type span struct{ first, last int }
	spans, weights := map[int]span{}, map[[2]int][]int{}
	for i, tree := range leaves.trees {
		r := leaves.results[i]
		if r < 0 || r >= results {
			malformed("a leaf of %s adds to result %d of %d", n.op, r, results)
		}
		s, ok := spans[tree]
		if !ok {
			s.first = r
		}
		spans[tree] = span{min(s.first, r), max(s.last, r)}
		key := [2]int{tree, leaves.nodes[i]}
		weights[key] = append(weights[key], i)
	}
	step := model.Step{
		Op: model.Trees, Single: x.kind == typeFloat, In: n.slotsOf(x.terms),
		Values: make([]float64, results),
	}
	size := 0
	step.Trees = n.readTrees(step.Single, func(tree, id int) (int, []float64) {
		s := spans[tree]
		leaf := make([]float64, s.last-s.first+1)
		size += len(leaf)
		checkLimit("values", size, model.MaxBytes)
		for _, i := range weights[[2]int{tree, id}] {
			leaf[leaves.results[i]-s.first] += leaves.weights[i]
		}
		return s.first, leaf
	})
	return slotTensor(x.kind, []int{1, results}, n.step(step)), len(step.Trees)
}

// readTrees converts the lists nodes_*. leaf returns a leaf's first result and its values.
func (n *node) readTrees(single bool, leaf func(tree, id int) (int, []float64)) []model.Tree {
	n.ignore("nodes_hitrates", "nodes_hitrates_as_tensor")
	treeIDs, nodeIDs := n.ints("nodes_treeids"), n.ints("nodes_nodeids")
	yes, no := n.ints("nodes_truenodeids"), n.ints("nodes_falsenodeids")
	features, thresholds := n.ints("nodes_featureids"), n.floats("nodes_values")
	modes, missing := n.attr("nodes_modes").texts(attrTexts), n.ints("nodes_missing_value_tracks_true")
	index, started := map[[2]int]int{}, map[int]bool{}
	for i, tree := range treeIDs {
		index[[2]int{tree, at(nodeIDs, i, "nodes_nodeids")}] = i
	}
	var trees []model.Tree
	for first, tree := range treeIDs {
		if started[tree] {
			continue
		}
		started[tree] = true
		var t model.Tree
		t.Nodes = breadthFirst(nodeIDs[first], func(id int) (node model.Node, left, right int) {
			i, ok := index[[2]int{tree, id}]
			if !ok {
				malformed("tree %d has no node %d", tree, id)
			}
			mode := at(modes, i, "nodes_modes")
			if mode == "LEAF" {
				t.Output, node.Leaf = leaf(tree, id)
				return node, 0, 0
			}
			node.Feature = at(features, i, "nodes_featureids")
			node.Threshold = at(thresholds, i, "nodes_values")
			node.MissingLeft = i < len(missing) && missing[i] != 0
			left, right = at(yes, i, "nodes_truenodeids"), at(no, i, "nodes_falsenodeids")
			if mode == "BRANCH_LT" || mode == "BRANCH_GTE" {
				node.Threshold = below(node.Threshold, single)
			} else if mode != "BRANCH_LEQ" && mode != "BRANCH_GT" {
				unsupported("node mode %q of %s", mode, n.op)
			}
			if mode == "BRANCH_GT" || mode == "BRANCH_GTE" {
				left, right, node.MissingLeft = right, left, !node.MissingLeft
			}
			return node, left, right
		})
		trees = append(trees, t)
	}
	return trees
}

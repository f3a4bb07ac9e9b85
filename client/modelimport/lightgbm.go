package modelimport

import (
	"encoding/json"
	"math"
	"math/bits"
	"strconv"
	"strings"

	"weir/stream/model"
)

var lightGBMLinks = map[string]link{
	"regression":           {},
	"regression_l1":        {},
	"huber":                {},
	"fair":                 {},
	"quantile":             {},
	"mape":                 {},
	"lambdarank":           {},
	"rank_xendcg":          {},
	"poisson":              {model.Regression, model.Exp},
	"gamma":                {model.Regression, model.Exp},
	"tweedie":              {model.Regression, model.Exp},
	"cross_entropy":        {model.Binary, model.Sigmoid},
	"cross_entropy_lambda": {model.Regression, model.Softplus},
	"binary":               {model.Binary, model.Sigmoid},
	"multiclass":           {model.Multiclass, model.Softmax},
	"multiclassova":        {model.Multiclass, model.Sigmoid},
}

// section holds the lines key=value of the header or of one tree.
type section map[string]string

func (s section) floats(key string) []float64 {
	var list []float64
	for field := range strings.FieldsSeq(s[key]) {
		v, err := strconv.ParseFloat(field, 64)
		if err != nil {
			malformed("%s has %q, which is not a number", key, field)
		}
		list = append(list, v)
	}
	return list
}

func (s section) ints(key string) []int { return document{key, s.floats(key)}.ints() }

func (s section) int(key string) int { return at(s.ints(key), 0, key) }

func importLightGBM(b *builder, text string) {
	body, trailer, complete := strings.Cut(text, "\nend of trees")
	if !complete {
		malformed(`the line "end of trees" is missing`)
	}
	sections := []section{{}}
	for line := range strings.Lines(body) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		if key == "Tree" {
			sections = append(sections, section{})
		}
		sections[len(sections)-1][key] = value
	}
	header, trees := sections[0], sections[1:]
	if version := header["version"]; version != "v2" && version != "v3" && version != "v4" {
		unsupported("version %q", version)
	}
	link, scale := lightGBMObjective(header["objective"])
	step := model.Step{Op: model.Trees}
	for name := range strings.SplitSeq(header["feature_names"], " ") {
		step.In = append(step.In, b.input(name))
	}
	if want := header.int("max_feature_idx") + 1; len(step.In) != want {
		malformed("feature_names has %d names for %d features", len(step.In), want)
	}
	lightGBMVocabularies(b, trailer)
	outputs := header.int("num_tree_per_iteration")
	if outputs < 1 || len(trees) == 0 || len(trees)%outputs != 0 {
		malformed("%d trees do not fit num_tree_per_iteration=%d", len(trees), outputs)
	}
	step.Values = make([]float64, outputs)
	for i, tree := range trees {
		step.Trees = append(step.Trees, model.Tree{Output: i % outputs, Nodes: lightGBMNodes(tree)})
	}
	margins := b.step(step)
	scores := margins
	if _, ok := header["average_output"]; ok {
		scores = b.applyScalar(model.Div, false, scores, float64(len(trees)/outputs))
	}
	if scale != 1 {
		scores = b.applyScalar(model.Mul, false, scores, scale)
	}
	b.finish(link.task, link.apply(b, false, scores), margins)
}

// lightGBMObjective parses a line such as "binary sigmoid:1".
func lightGBMObjective(line string) (l link, scale float64) {
	name, options, _ := strings.Cut(line, " ")
	if name == "" {
		name = "custom"
	}
	l, ok := lightGBMLinks[name]
	if !ok {
		unsupported("objective %q", name)
	}
	scale = 1
	for option := range strings.FieldsSeq(options) {
		switch key, value, _ := strings.Cut(option, ":"); key {
		case "num_class":
		case "sigmoid":
			scale = at(section{key: value}.floats(key), 0, key)
		default:
			unsupported("option %q of objective %q", key, name)
		}
	}
	return l, scale
}

// trailerValue returns the rest of the line that begins with prefix.
func trailerValue(trailer, prefix string) string {
	_, rest, _ := strings.Cut(trailer, "\n"+prefix)
	line, _, _ := strings.Cut(rest, "\n")
	return strings.TrimSpace(line)
}

// lightGBMVocabularies reads the categories of a data frame's columns, whose codes the splits use.
// The file does not say to which columns they belong, so they must be the categorical features.
func lightGBMVocabularies(b *builder, trailer string) {
	var columns [][]any
	if text := trailerValue(trailer, "pandas_categorical:"); text != "" {
		if err := json.Unmarshal([]byte(text), &columns); err != nil {
			malformed("pandas_categorical: %v", err)
		}
	}
	if len(columns) == 0 {
		return
	}
	list := strings.TrimSuffix(trailerValue(trailer, "[categorical_feature:"), "]")
	const key = "categorical_feature"
	features := section{key: strings.ReplaceAll(list, ",", " ")}.ints(key)
	if len(features) != len(columns) {
		unsupported("option pandas_categorical: %d columns have categories, but %d are "+
			"categorical features", len(columns), len(features))
	}
	for i, column := range columns {
		in := at(b.spec.Inputs, features[i], "feature_names")
		for _, category := range column {
			if text, ok := category.(string); ok {
				in.Vocabulary = append(in.Vocabulary, text)
			}
		}
		if len(in.Vocabulary) != len(column) {
			requireCodes(in.Name, len(column), func(code int) bool { return column[code] == float64(code) })
		}
		b.spec.Inputs[features[i]] = in
	}
}

// The bits of decision_type.
const (
	decisionCategorical = 1
	decisionDefaultLeft = 2
	decisionMissingZero = 4
	decisionMissingNaN  = 8
)

func lightGBMNodes(tree section) []model.Node {
	if linear := tree["is_linear"]; linear != "" && linear != "0" {
		unsupported("option linear_tree")
	}
	lefts, rights := tree.ints("left_child"), tree.ints("right_child")
	features, decisions := tree.ints("split_feature"), tree.ints("decision_type")
	thresholds, values := tree.floats("threshold"), tree.floats("leaf_value")
	leafCounts, splitCounts := tree.floats("leaf_count"), tree.floats("internal_count")
	bounds, words := tree.ints("cat_boundaries"), tree.floats("cat_threshold")
	if tree.int("num_leaves") == 1 {
		return []model.Node{{Leaf: []float64{at(values, 0, "leaf_value")}, Cover: 1}}
	}
	unread := len(words)
	return breadthFirst(0, func(id int) (n model.Node, left, right int) {
		if id < 0 {
			n.Leaf, n.Cover = []float64{at(values, ^id, "leaf_value")}, at(leafCounts, ^id, "leaf_count")
			return n, 0, 0
		}
		n.Feature, n.Cover = at(features, id, "split_feature"), at(splitCounts, id, "internal_count")
		decision, threshold := at(decisions, id, "decision_type"), at(thresholds, id, "threshold")
		left, right = at(lefts, id, "left_child"), at(rights, id, "right_child")
		if decision&decisionCategorical == 0 {
			setNumericSplit(&n, decision, threshold)
			return n, left, right
		}
		set := document{"threshold", []float64{threshold}}.ints()[0]
		start, end := at(bounds, set, "cat_boundaries"), at(bounds, set+1, "cat_boundaries")
		if unread -= end - start; start < 0 || start > end || end > len(words) || unread < 0 {
			malformed("cat_boundaries do not fit cat_threshold")
		}
		n.Threshold, n.Categories = -1, bitsetMembers(words[start:end])
		return n, left, right
	})
}

func setNumericSplit(n *model.Node, decision int, threshold float64) {
	// LightGBM reads values near zero as 0, so no threshold may separate them.
	switch n.Threshold = threshold; {
	case threshold >= 0 && threshold < model.NearZero:
		n.Threshold = model.NearZero
	case threshold < 0 && threshold >= -model.NearZero:
		n.Threshold = below(-model.NearZero, false)
	}
	n.ZeroMissing = decision&decisionMissingZero != 0
	n.MissingLeft = decision&decisionDefaultLeft != 0
	if decision&(decisionMissingZero|decisionMissingNaN) == 0 { // NaN is read as 0
		n.MissingLeft = threshold >= 0
	}
}

func bitsetMembers(words []float64) []uint32 {
	checkLimit("categories", 32*len(words), model.MaxCategory+1)
	var members []uint32
	for i, w := range words {
		if w != math.Trunc(w) || w < 0 || w > math.MaxUint32 {
			malformed("cat_threshold has %v, which is not a 32-bit word", w)
		}
		for word := uint32(w); word != 0; word &= word - 1 {
			members = append(members, uint32(32*i+bits.TrailingZeros32(word)))
		}
	}
	if members == nil {
		malformed("a categorical split has no categories")
	}
	return members
}

package modelimport

import (
	"cmp"
	"encoding/json"
	"maps"
	"math"
	"math/bits"
	"slices"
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
	step := model.Step{Op: model.Trees, In: b.features(strings.Split(header["feature_names"], " "))}
	if want := header.int("max_feature_idx") + 1; len(step.In) != want {
		malformed("feature_names has %d names for %d features", len(step.In), want)
	}
	outputs := header.int("num_tree_per_iteration")
	if outputs < 1 || len(trees) == 0 || len(trees)%outputs != 0 {
		malformed("%d trees do not fit num_tree_per_iteration=%d", len(trees), outputs)
	}
	step.Values = make([]float64, outputs)
	for i, tree := range trees {
		step.Trees = append(step.Trees, model.Tree{Output: i % outputs, Nodes: lightGBMNodes(tree)})
	}
	margins := b.ensemble(step, b.lightGBMLists(header, trailer, len(step.In)))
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
	name = cmp.Or(name, "custom")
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

// lightGBMLists returns the categories of the features that were columns of a data frame. The file
// has the lists in order, but does not say to which features they belong.
func (b *builder) lightGBMLists(header section, trailer string, features int) map[int]categories {
	var columns []categories
	if text := trailerValue(trailer, "pandas_categorical:"); text != "" {
		if err := json.Unmarshal([]byte(text), &columns); err != nil {
			malformed("pandas_categorical: %v", err)
		}
	}
	if len(columns) == 0 {
		return nil
	}
	const key = "categorical_feature"
	list := strings.TrimSuffix(trailerValue(trailer, "["+key+":"), "]")
	categorical := section{key: strings.ReplaceAll(list, ",", " ")}.ints(key)
	infos := strings.Fields(header["feature_infos"])
	var owners []int
	switch {
	case b.earlier:
		owners = categorical
	case len(b.Categories) == len(columns):
		owners = slices.Sorted(maps.Keys(b.Categories))
	case len(columns) <= len(infos) && len(infos) == features:
		// By default all categorical features have lists, and so have ordered categories.
		var ways int
		if owners, ways = placeLists(columns, infos, categorical); ways == 0 {
			owners, _ = placeLists(columns, infos, nil)
		}
	}
	if len(owners) != len(columns) || slices.Min(owners) < 0 || slices.Max(owners) >= features {
		unsupported("option pandas_categorical: the file does not show which features have its %d "+
			"lists of categories; import the model from Python, with a data frame as examples",
			len(columns))
	}
	lists := map[int]categories{}
	for i, feature := range owners {
		lists[feature] = columns[i]
	}
	return lists
}

// placeLists returns the features to which the lists of categories belong, if there is only one
// way to place them in order so that the required features have one. ways is 0, 1, or 2 for more.
func placeLists(lists []categories, infos []string, required []int) (owners []int, ways int) {
	// rest[f][l] counts the ways to place the lists from l on the features from f.
	rest := make([][]uint8, len(infos)+1)
	for f := range rest {
		rest[f] = make([]uint8, len(lists)+1)
	}
	rest[len(infos)][len(lists)] = 1
	codes := make([]float64, len(infos))
	taking := func(f, l int) uint8 {
		if l == len(lists) || codes[f] >= float64(len(lists[l])) {
			return 0
		}
		return rest[f+1][l+1]
	}
	for f, info := range slices.Backward(infos) {
		codes[f] = greatestCode(info)
		optional := !slices.Contains(required, f)
		for l := range rest[f] {
			if rest[f][l] = taking(f, l); optional {
				rest[f][l] = min(rest[f][l]+rest[f+1][l], 2)
			}
		}
	}
	for f := 0; rest[0][0] == 1 && f < len(infos); f++ {
		if taking(f, len(owners)) > 0 {
			owners = append(owners, f)
		}
	}
	return owners, int(rest[0][0])
}

// greatestCode reads an entry of feature_infos, which is a range such as [0:2], categories such as
// -1:2:0, or none. It returns infinity if the values cannot be codes.
func greatestCode(info string) (greatest float64) {
	if info == "none" {
		return 0
	}
	for field := range strings.SplitSeq(strings.Trim(info, "[]"), ":") {
		v, err := strconv.ParseFloat(field, 64)
		if err != nil || v != math.Trunc(v) || v < 0 && info[0] == '[' {
			return math.Inf(1)
		}
		greatest = max(greatest, v)
	}
	return greatest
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

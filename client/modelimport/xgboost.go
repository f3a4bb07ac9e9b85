package modelimport

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"weir/stream/model"
	"weir/stream/model/fmath"
)

var xgboostLinks = map[string]link{
	"reg:squarederror":     {},
	"reg:linear":           {},
	"reg:squaredlogerror":  {},
	"reg:pseudohubererror": {},
	"reg:absoluteerror":    {},
	"reg:quantileerror":    {},
	"rank:pairwise":        {},
	"rank:ndcg":            {},
	"rank:map":             {},
	"reg:logistic":         {model.Regression, model.Sigmoid},
	"reg:gamma":            {model.Regression, model.Exp},
	"reg:tweedie":          {model.Regression, model.Exp},
	"count:poisson":        {model.Regression, model.Exp},
	"survival:cox":         {model.Regression, model.Exp},
	"binary:logistic":      {model.Binary, model.Sigmoid},
	"binary:logitraw":      {model.Binary, 0},
	"multi:softprob":       {model.Multiclass, model.Softmax},
	"multi:softmax":        {model.Multiclass, model.Softmax},
}

func importXGBoost(b *builder, file document) {
	if file.optional("tree_info").value != nil {
		unsupported("format: a dump of LightGBM; save the model with save_model")
	}
	learner := file.get("learner")
	objective := learner.get("objective").get("name").text()
	link, ok := xgboostLinks[objective]
	if !ok {
		unsupported("objective %q", objective)
	}
	params := learner.get("learner_model_param")
	names := xgboostNames(learner)
	inputs := b.features(names)
	outputs := max(params.optional("num_class").count(), params.optional("num_target").count(), 1)
	checkLimit("outputs", outputs, model.MaxOutputs)
	if objective == "reg:quantileerror" && outputs > 1 {
		unsupported("option quantile_alpha with several quantiles")
	}
	base := xgboostBase(params.get("base_score").text(), outputs, link)

	var margins []int
	booster := learner.get("gradient_booster")
	switch name := booster.get("name").text(); name {
	case "gbtree", "dart":
		step := model.Step{Op: model.Trees, Single: true, In: inputs, Values: base}
		weights := booster.optional("weight_drop").numbers(32)
		if inner := booster.optional("gbtree"); inner.value != nil {
			booster = inner
		}
		ensemble := booster.get("model")
		step.Trees = xgboostTrees(ensemble, weights)
		if best := learner.optional("attributes").optional("best_iteration"); best.value != nil {
			step.Trees = b.untilBestRound(step.Trees, ensemble, best.count(), outputs)
		}
		margins = b.ensemble(step, b.xgboostLists(file, ensemble, names))
		b.requireCategories()
		b.mayBeSparse = !b.trainedOnFrame(learner) && zeroMatters(step.Trees)
	default:
		unsupported("booster %q", name)
	}
	b.finish(link.task, link.apply(b, true, margins), margins)
}

// trainedOnFrame reports whether the model, or its pipeline, has what only a data frame supplies.
func (b *builder) trainedOnFrame(learner document) bool {
	return b.Inputs != nil ||
		slices.ContainsFunc(b.spec.Inputs, func(in model.Input) bool { return in.Vocabulary != nil }) ||
		len(learner.optional("feature_names").list()) > 0 &&
			len(learner.optional("feature_types").list()) > 0
}

// zeroMatters reports whether a split sends 0 to another side than a missing value.
func zeroMatters(trees []model.Tree) bool {
	return slices.ContainsFunc(trees, func(t model.Tree) bool {
		return slices.ContainsFunc(t.Nodes, func(n model.Node) bool {
			left := n.Threshold >= 0
			if n.Categories != nil {
				left = slices.Contains(n.Categories, 0)
			}
			return n.Leaf == nil && !n.ZeroMissing && left != n.MissingLeft
		})
	})
}

func xgboostNames(learner document) (names []string) {
	given := learner.optional("feature_names").list()
	count := learner.get("learner_model_param").get("num_feature").count()
	checkLimit("inputs", count, model.MaxInputs)
	for i := range count {
		name := "f" + strconv.Itoa(i)
		if len(given) > 0 {
			name = at(given, i, "feature_names").text()
		}
		names = append(names, name)
	}
	return names
}

// xgboostBase converts base_score, which is a prediction, to a margin for each output.
func xgboostBase(text string, outputs int, link link) []float64 {
	var base []float64
	for field := range strings.SplitSeq(strings.Trim(text, "[]"), ",") {
		v, err := strconv.ParseFloat(strings.TrimSpace(field), 32)
		if err != nil {
			malformed("base_score %q is not a number", field)
		}
		switch link.op {
		case model.Sigmoid:
			v = -fmath.Ln(float64(float32(1/float32(v)) - 1))
		case model.Exp:
			v = fmath.Ln(v)
		}
		base = append(base, float64(float32(v)))
	}
	if len(base) == 1 {
		return slices.Repeat(base, outputs)
	}
	if len(base) != outputs {
		malformed("base_score has %d values for %d outputs", len(base), outputs)
	}
	return base
}

func xgboostTrees(ensemble document, weights []float64) []model.Tree {
	if weights == nil {
		weights = ensemble.optional("weight_drop").numbers(32)
	}
	groups := ensemble.get("tree_info").ints()
	var trees []model.Tree
	for i, tree := range ensemble.get("trees").list() {
		weight := 1.0
		if len(weights) > 0 {
			weight = at(weights, i, "weight_drop")
		}
		trees = append(trees,
			model.Tree{Output: at(groups, i, "tree_info"), Nodes: xgboostNodes(tree, weight)})
	}
	return trees
}

// untilBestRound drops the rounds that early stopping has found to be worse, as the estimators do.
func (b *builder) untilBestRound(
	trees []model.Tree, ensemble document, best, outputs int,
) []model.Tree {
	parallel := ensemble.optional("gbtree_model_param").optional("num_parallel_tree").count()
	perRound := outputs * max(parallel, 1)
	rounds := len(trees) / perRound
	if best+1 >= rounds || b.AllRounds {
		if best+1 < rounds {
			b.note("all %d rounds are used, as by Booster.predict, although the best iteration is %d",
				rounds, best)
		}
		return trees
	}
	b.note("the first %d of %d rounds are used, up to the best iteration, as by XGBoost's estimators",
		best+1, rounds)
	return trees[:(best+1)*perRound]
}

// xgboostLists returns the categories of the features that were columns of a data frame.
func (b *builder) xgboostLists(file, ensemble document, names []string) map[int]categories {
	lists, learner := map[int]categories{}, file.get("learner")
	columns := ensemble.optional("cats").optional("enc").list()
	for i, column := range columns {
		name := at(names, i, "the list of features")
		var ok bool
		if lists[i], ok = xgboostList(column); !ok && b.Categories[i] == nil {
			unsupported("categories of feature %q: XGBoost saves only a part of text other than ASCII; "+
				"import the model from Python, with the training frame as examples", name)
		}
	}
	var coded []string
	for i, kind := range learner.optional("feature_types").list() {
		switch {
		case kind.value != "c" || lists[i] != nil:
		case b.Categories[i] != nil:
			lists[i] = b.Categories[i]
			b.note("the categories of %q are taken from the examples, and must be those of the training "+
				"frame in the same order", at(names, i, "the list of features"))
		default:
			coded = append(coded, strconv.Quote(at(names, i, "the list of features")))
		}
	}
	if coded == nil || b.preprocessed != nil {
		return lists
	}
	lacking := fmt.Sprintf("the model does not list the categories of %s", strings.Join(coded, ", "))
	b.note("%s, so predict takes their codes, from 0, and not their values", lacking)
	// Since 3.1 XGBoost saves the categories of a frame, which also gives the features their names.
	if slices.Compare(file.optional("version").ints(), []int{3, 1}) >= 0 &&
		len(learner.optional("feature_names").list()) > 0 {
		b.doubt = lacking + ": XGBoost drops them when a booster is sliced, as save_best does"
	}
	return lists
}

// xgboostList reads the categories of a column. XGBoost counts characters in the offsets but stores
// bytes, so ok is false for text other than ASCII.
func xgboostList(column document) (list categories, ok bool) {
	offsets := column.optional("offsets").ints()
	if len(offsets) == 0 {
		for _, v := range column.optional("values").numbers(64) {
			if !(math.Abs(v) <= 1<<53) {
				unsupported("category %v: a double cannot hold it", v)
			}
			list = append(list, v)
		}
		return list, true
	}
	values := column.optional("values").ints()
	for j := range len(offsets) - 1 {
		if offsets[j] < 0 || offsets[j] > offsets[j+1] || offsets[j+1] > len(values) {
			malformed("%s has offsets out of range", column.path)
		}
		var text []byte
		for _, c := range values[offsets[j]:offsets[j+1]] {
			if c < 0 || c > 127 {
				return nil, false
			}
			text = append(text, byte(c))
		}
		list = append(list, string(text))
	}
	return list, true
}

func xgboostNodes(tree document, weight float64) []model.Node {
	if tree.get("tree_param").optional("size_leaf_vector").count() > 1 {
		unsupported("option multi_strategy=multi_output_tree")
	}
	lefts, rights := tree.get("left_children").ints(), tree.get("right_children").ints()
	features, defaults := tree.get("split_indices").ints(), tree.get("default_left").ints()
	values, covers := tree.get("split_conditions").numbers(32), tree.get("sum_hessian").numbers(32)
	kinds, categories := tree.optional("split_type").ints(), xgboostCategories(tree)
	return breadthFirst(0, func(id int) (n model.Node, left, right int) {
		left, right = at(lefts, id, "left_children"), at(rights, id, "right_children")
		value := at(values, id, "split_conditions")
		n.Cover = max(at(covers, id, "sum_hessian"), 0)
		if left == -1 {
			n.Leaf = []float64{float64(float32(value * weight))}
			return n, 0, 0
		}
		n.Feature = at(features, id, "split_indices")
		n.MissingLeft = at(defaults, id, "default_left") != 0
		if len(kinds) == 0 || at(kinds, id, "split_type") == 0 {
			n.Threshold = below(value, true)
			return n, left, right
		}
		if n.Categories = categories[id]; len(n.Categories) == 0 {
			malformed("%s: node %d has no categories", tree.path, id)
		}
		// XGBoost sends the listed categories to the right.
		n.Threshold, n.MissingLeft = below(0, true), !n.MissingLeft
		return n, right, left
	})
}

// below returns the threshold with which <= has the result that < has with t.
func below(t float64, single bool) float64 {
	if math.IsInf(t, -1) {
		unsupported("split: less than -Infinity")
	}
	if single && float64(float32(t)) == t {
		return float64(math.Nextafter32(float32(t), float32(math.Inf(-1))))
	}
	return math.Nextafter(t, math.Inf(-1))
}

// xgboostCategories returns the categories of a tree's splits by node.
func xgboostCategories(tree document) map[int][]uint32 {
	all, starts := tree.optional("categories").ints(), tree.optional("categories_segments").ints()
	sizes := tree.optional("categories_sizes").ints()
	byNode, end := map[int][]uint32{}, 0
	for i, node := range tree.optional("categories_nodes").ints() {
		start := at(starts, i, "categories_segments")
		if start < end {
			malformed("%s has overlapping categories_segments", tree.path)
		}
		var set []uint32
		for j := range at(sizes, i, "categories_sizes") {
			set = append(set, uint32(at(all, start+j, "categories")))
		}
		end = start + len(set)
		slices.Sort(set)
		byNode[node] = set
	}
	return byNode
}

package modelimport

import (
	"maps"
	"math"
	"slices"

	"weir/stream/model"
)

// categories lists the categories of a data frame's column in the order of their codes, by which
// splits name them. The elements are strings, float64s or bools.
type categories []any

// values returns the categories as texts or as numbers.
func (c categories) values(feature string) (texts []string, numbers []float64) {
	for _, category := range c {
		switch v := category.(type) {
		case string:
			texts = append(texts, v)
		case float64:
			numbers = append(numbers, v)
		case bool:
			numbers = append(numbers, oneIf(v))
		}
	}
	if len(texts) != len(c) && len(numbers) != len(c) {
		unsupported("categories of feature %q: they must all be text, or all be numbers", feature)
	}
	return texts, numbers
}

func oneIf(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// ensemble appends the trees of XGBoost or LightGBM, after the steps that turn the values of their
// features into those that the library would see. lists has the categories by feature.
//
// It adds such steps only where it must, because TreeSHAP needs trees that read the inputs.
func (b *builder) ensemble(step model.Step, lists map[int]categories) []int {
	splits := make([][]*model.Node, len(step.In))
	for _, tree := range step.Trees {
		for i := range tree.Nodes {
			if n := &tree.Nodes[i]; n.Leaf == nil && n.Feature >= 0 && n.Feature < len(splits) {
				n.ZeroMissing = n.ZeroMissing || slices.Contains(b.Missing, 0)
				splits[n.Feature] = append(splits[n.Feature], n)
			}
		}
	}
	for i := range step.In {
		switch list := lists[i]; {
		case len(list) > 0 && b.preprocessed != nil:
			unsupported("categories after preprocessing: encode them in the pipeline")
		case len(list) > 0:
			step.In[i] = b.encode(i, list, splits[i])
		case b.preprocessed == nil:
			b.splitValues[i] = slices.Concat(valuesAround(splits[i]), b.Missing)
		}
	}
	for _, missing := range b.Missing {
		if missing != 0 { // the library compares in float32
			rounded := b.apply(model.Copy, true, step.In)
			equal := b.applyScalar(model.Equal, false, rounded, float64(float32(missing)))
			step.In = b.nullUnless(step.In, b.applyScalar(model.Equal, false, equal, 0))
		}
	}
	return b.step(step)
}

// encode makes an input categorical, and returns the slot that its splits must read.
func (b *builder) encode(input int, list categories, splits []*model.Node) int {
	in := &b.spec.Inputs[input]
	texts, numbers := list.values(in.Name)
	in.Vocabulary, b.categories[input] = texts, list
	codes := make([]float64, len(list))
	for i := range codes {
		codes[i] = float64(i)
	}
	if texts != nil {
		numbers = codes
	}
	// LightGBM splits an ordered category by thresholds, and treats an unknown one as missing.
	ordered := slices.ContainsFunc(splits, func(n *model.Node) bool { return n.Categories == nil })
	fitsSplit := !slices.ContainsFunc(numbers, func(v float64) bool {
		return v != math.Trunc(v) || v < 0 || v > model.MaxCategory
	})
	switch {
	case slices.Equal(numbers, codes) && (!ordered || b.earlier):
	case b.earlier:
		unsupported("categories of feature %q", in.Name)
	case fitsSplit && !ordered && b.Missing == nil:
		for _, n := range splits {
			for i, code := range n.Categories {
				n.Categories[i] = uint32(at(numbers, int(code), "the list of categories"))
			}
			slices.Sort(n.Categories)
		}
	case len(splits) > 0:
		if texts != nil && ordered && !b.lax {
			in.Baseline = model.Unknown
		}
		return b.lookup(input, numbers, codes, math.NaN())
	}
	return input
}

// requireCategories makes the model refuse a number that is not among the categories of its input,
// as XGBoost does. Texts need no step: see model.Model.Refuses.
func (b *builder) requireCategories() {
	for _, input := range slices.Sorted(maps.Keys(b.categories)) {
		in := &b.spec.Inputs[input]
		_, numbers := b.categories[input].values(in.Name)
		if numbers == nil || b.lax {
			continue
		}
		in.Baseline = numbers[0] // a baseline must not make the result NULL
		keys := append(numbers, math.NaN())
		known := b.lookup(input, keys, slices.Repeat([]float64{1}, len(keys)), 0)
		b.apply(model.Require, false, []int{known})
	}
}

// valuesAround returns values on both sides of each split.
func valuesAround(splits []*model.Node) (values []float64) {
	for _, n := range splits {
		for _, c := range n.Categories {
			values = append(values, float64(c), float64(c+1))
		}
		// The libraries differ in what they make of the tiniest and the largest numbers.
		switch size := math.Abs(n.Threshold); {
		case n.Categories != nil, size > 1e30:
		case size < 1e-30:
			values = append(values, -1, 0, 1)
		default:
			above := math.Nextafter32(float32(n.Threshold), math.MaxFloat32)
			values = append(values, n.Threshold, float64(above))
		}
	}
	return values
}

package model

import "slices"

// Method is a way to attribute a prediction to the inputs.
type Method string

const (
	// TreeSHAP gives exact Shapley values with respect to the training rows, as XGBoost and
	// LightGBM do (Lundberg, Erion and Lee, "Consistent Individualized Feature Attribution for Tree
	// Ensembles", 2018, algorithm 2). It applies to an ensemble that reads the inputs directly and
	// whose nodes all have covers.
	TreeSHAP Method = "tree_shap"
	// Permutation applies to all other models. It changes the inputs one by one from their
	// baselines to the row's values, in ascending and then in descending order, and averages the
	// two changes of the margin that each input causes. The results are the Shapley values with
	// respect to the baseline if no more than two inputs interact, as in a linear model, and an
	// estimate of them otherwise.
	Permutation Method = "permutation"
)

// Method returns the method by which [Predictor.Explain] explains an output.
func (m *Model) Method(output int) Method {
	if m.shapStep(output) != nil {
		return TreeSHAP
	}
	return Permutation
}

// shapStep returns the step that computes the margin of an output, if TreeSHAP applies to it.
func (m *Model) shapStep(output int) *compiledStep {
	margin := m.spec.Outputs[output].Margin
	for i := range m.steps {
		s := &m.steps[i]
		if margin >= s.start && margin < s.end && s.forest != nil && s.forest.covers &&
			slices.Max(s.In) < len(m.spec.Inputs) {
			return s
		}
	}
	return nil
}

// Explain stores the contribution of each input to the margin of an output, and returns the base
// value. Up to rounding, the base value and the contributions add up to the margin. Contributions
// that are computed from a NULL margin are NaN.
func (p *Predictor) Explain(row []float64, output int, contributions []float64) (base float64) {
	margin := p.model.spec.Outputs[output].Margin
	contributions = contributions[:len(row)]
	clear(contributions)
	p.load(row)
	if s := p.model.shapStep(output); s != nil {
		base = p.treeSHAP(s, margin-s.start, contributions)
	} else {
		base = p.permute(row, margin, contributions)
	}
	for i, c := range contributions {
		contributions[i] = canonical(c)
	}
	return canonical(base)
}

func (p *Predictor) permute(row []float64, margin int, contributions []float64) (base float64) {
	for _, descending := range [...]bool{false, true} {
		for i, in := range p.model.spec.Inputs {
			p.slots[i] = in.Baseline
		}
		base = p.result(margin, p.run())
		before := base
		for i := range row {
			if descending {
				i = len(row) - 1 - i
			}
			p.slots[i] = row[i]
			after := p.result(margin, p.run())
			contributions[i] = float64(contributions[i] + float64(float64(after-before)*0.5))
			before = after
		}
	}
	return base
}

// pathElement is a distinct input on the path from the root to a node.
type pathElement struct {
	input  int
	zero   float64 // the fraction of the cover that follows the path if the input is unknown
	one    bool    // whether the row follows the path
	weight float64 // of the subsets whose size is this element's index
}

// shapWalk is the state of TreeSHAP in one tree.
type shapWalk struct {
	step          *compiledStep
	x             []float64
	value         int // index into a leaf
	contributions []float64
}

func (p *Predictor) treeSHAP(s *compiledStep, result int, contributions []float64) float64 {
	w := shapWalk{step: s, x: p.gather(s), contributions: contributions}
	base := s.Values[result]
	for _, t := range s.forest.trees {
		if w.value = result - t.output; w.value < 0 || w.value >= t.width {
			continue
		}
		// Each level of the recursion keeps its copy of the path behind that of its parent.
		if need := (t.depth + 2) * (t.depth + 2); cap(p.path) < need {
			p.path = make([]pathElement, 0, need)
		}
		base = float64(base + w.visit(t.root, p.path, pathElement{input: -1, zero: 1, one: true}))
	}
	return base
}

// visit adds the contributions of the leaves below node i, and returns their mean.
func (w *shapWalk) visit(i uint32, parent []pathElement, last pathElement) float64 {
	f := w.step.forest
	n := f.source[i]
	path := extend(append(parent[len(parent):], parent...), last)
	if n.Leaf != nil {
		for k := 1; k < len(path); k++ {
			e := path[k]
			share := float64(unwind(path, k, false) * float64(float64(oneIf(e.one))-e.zero))
			w.contributions[e.input] = float64(w.contributions[e.input] + float64(share*n.Leaf[w.value]))
		}
		return n.Leaf[w.value]
	}
	split := pathElement{input: w.step.In[n.Feature], zero: 1, one: true}
	if k := slices.IndexFunc(path, func(e pathElement) bool { return e.input == split.input }); k > 0 {
		split = path[k]
		unwind(path, k, true)
		path = path[:len(path)-1]
	}
	left, mean := n.goesLeft(w.x[n.Feature]), 0.0
	for side := range uint32(2) {
		child := f.nodes[i].left + side
		fraction := float64(f.source[child].Cover / n.Cover)
		mean = float64(mean + float64(fraction*w.visit(child, path, pathElement{
			input: split.input, zero: float64(split.zero * fraction),
			one: split.one && left == (side == 0),
		})))
	}
	return mean
}

// extend appends e to the path and updates the weights.
func extend(path []pathElement, e pathElement) []pathElement {
	n := len(path)
	e.weight = float64(oneIf(n == 0))
	path = append(path, e)
	for i := n - 1; i >= 0; i-- {
		share := float64(path[i].weight / float64(n+1))
		if e.one {
			path[i+1].weight = float64(path[i+1].weight + float64(share*float64(i+1)))
		}
		path[i].weight = float64(float64(share*float64(n-i)) * e.zero)
	}
	return path
}

// unwind returns the sum of the weights that the path would have without element k. With remove,
// it also stores that shorter path.
func unwind(path []pathElement, k int, remove bool) (sum float64) {
	n, e := len(path)-1, path[k]
	next := path[n].weight
	for i := n - 1; i >= 0; i-- {
		var share float64
		if e.one {
			share = float64(next / float64(i+1))
			next = float64(path[i].weight - float64(float64(share*float64(n-i))*e.zero))
		} else {
			share = float64(path[i].weight / float64(float64(n-i)*e.zero))
		}
		weight := float64(share * float64(n+1))
		sum = float64(sum + weight)
		if remove {
			path[i].weight = weight
		}
	}
	for i := k; remove && i < n; i++ {
		path[i].input, path[i].zero, path[i].one = path[i+1].input, path[i+1].zero, path[i+1].one
	}
	return sum
}

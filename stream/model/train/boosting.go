package train

import (
	"fmt"
	"math"
	"slices"

	"weir/stream/model"
	"weir/stream/model/fmath"
)

const (
	// gradientUnit is 1 in a histogram. Gradients up to 4 in MaxRows rows fit into an int64.
	gradientUnit = 0x1p29
	// minHessian is the least sum of second derivatives in a leaf, as in scikit-learn and LightGBM.
	minHessian = 1e-3
)

// boosting is second-order gradient boosting on histograms (Chen and Guestrin, "XGBoost", 2016).
//
// Its first pass samples the features to choose their bins, and counts the classes. Each later pass
// grows one level of a round's trees, one tree for each margin. Since nothing is kept for a row, a
// pass evaluates all earlier trees again. A regression works on the normalised label.
type boosting struct {
	*Trainer
	cuts    [][]float64 // by feature; during the first pass, its sample
	classes []int64     // rows by class
	base    []float64   // by margin
	trees   []tree      // the last one for each margin is growing
	level   int
	cells   []cell // a histogram of all features for each open leaf

	offsets []int // of each feature's bins in a histogram, and last the histogram's length
	scores  []float64
	bins    []int // of one row
}

// cell holds the sums of the rows in one bin.
type cell struct{ gradient, hessian, rows int64 }

func (c cell) plus(d cell) cell {
	return cell{c.gradient + d.gradient, c.hessian + d.hessian, c.rows + d.rows}
}

func (c cell) minus(d cell) cell { return c.plus(cell{-d.gradient, -d.hessian, -d.rows}) }

// tree has its nodes in breadth-first order. Those from index open on are the leaves that the
// current pass may split.
type tree struct {
	nodes []node
	open  int
}

type node struct {
	left        int // 0 for a leaf; the right child follows the left one
	feature     int
	threshold   float64
	missingLeft bool
	value       float64
	rows        int64
}

func (t *tree) leaf(row []float64) int {
	i := 0
	for n := &t.nodes[0]; n.left != 0; n = &t.nodes[i] {
		i = n.left
		if x := row[n.feature]; x > n.threshold || math.IsNaN(x) && !n.missingLeft {
			i++
		}
	}
	return i
}

func newBoosting(t *Trainer) (learner, error) {
	o, k := &t.options, t.margins()
	if nodes := int64(o.Iterations*k) << (o.Depth + 1); nodes > MaxNodes {
		return nil, fmt.Errorf("%w: the trees could have %d nodes, at most %d; lower depth or iterations",
			model.ErrLimit, nodes, MaxNodes)
	}
	return &boosting{
		Trainer: t, cuts: make([][]float64, t.features()), classes: make([]int64, max(k, 2)),
		base: make([]float64, k), scores: make([]float64, k), bins: make([]int, t.features()),
	}, nil
}

func (b *boosting) growing() []tree { return b.trees[len(b.trees)-len(b.base):] }

func (b *boosting) histogramLength() int { return b.offsets[len(b.cuts)] }

// maxCells returns the number of cells that the deepest level can need.
func (b *boosting) maxCells() int {
	return len(b.base) * b.histogramLength() << (b.options.Depth - 1)
}

func (b *boosting) setOffsets() {
	b.offsets = []int{0}
	for j, cuts := range b.cuts {
		b.offsets = append(b.offsets, b.offsets[j]+len(cuts)+2)
	}
}

// resetCells makes an empty histogram for each open leaf.
func (b *boosting) resetCells() {
	n := 0
	for _, t := range b.growing() {
		n += (len(t.nodes) - t.open) * b.histogramLength()
	}
	b.cells = slices.Grow(b.cells[:0], n)[:n]
	clear(b.cells)
}

func (b *boosting) code(c *codec) {
	for j := range b.cuts {
		codeList(c, &b.cuts[j], sampleSize, c.float)
	}
	for k := range b.classes {
		c.signed(&b.classes[k])
	}
	if b.round() == 0 {
		return
	}
	c.floats(b.base)
	c.int(&b.level, b.options.Depth-1)
	codeList(c, &b.trees, b.options.Iterations*len(b.base), func(t *tree) { b.codeTree(c, t) })
	if c.in != nil {
		b.setOffsets()
		c.require(len(b.trees) > 0 && len(b.trees)%len(b.base) == 0 && b.maxCells() <= MaxCells)
	}
	if b.done || !c.ok() {
		return
	}
	if c.in != nil {
		for _, t := range b.growing() {
			c.require(len(t.nodes)-t.open <= 1<<b.level)
		}
		if !c.ok() {
			return
		}
		b.resetCells()
	}
	for i := range b.cells {
		if c.signed(&b.cells[i].rows); b.cells[i].rows != 0 {
			c.signed(&b.cells[i].gradient)
			c.signed(&b.cells[i].hessian)
		}
	}
}

func (b *boosting) codeTree(c *codec, t *tree) {
	seen, reached := 0, 1
	codeList(c, &t.nodes, 2<<b.options.Depth, func(n *node) {
		c.require(seen < reached)
		seen++
		c.float(&n.value)
		c.signed(&n.rows)
		split := n.left != 0
		if c.bool(&split); split {
			n.left, reached = reached, reached+2
			c.int(&n.feature, b.features()-1)
			c.float(&n.threshold)
			c.bool(&n.missingLeft)
		}
	})
	c.require(seen == reached)
	c.int(&t.open, len(t.nodes))
}

func (b *boosting) nanos() (add, finish int) {
	d := b.features()
	if b.round() == 0 {
		return 600 * d, 500_000 * d
	}
	level := 12
	if len(b.trees)<<b.options.Depth > 1<<14 { // the trees exceed the processor's cache
		level = 30
	}
	return len(b.trees)*(b.options.Depth+1)*level + 100*d + len(b.base)*(200+30*d),
		10_000 + 100*len(b.cells) + 200*len(b.trees)
}

func (b *boosting) add(row []float64) {
	d := b.features()
	if b.round() == 0 {
		for j, x := range row[:d] {
			if !math.IsNaN(x) {
				b.cuts[j] = addToSample(b.cuts[j], x, mix(b.options.Seed))
			}
		}
		if b.options.Classify {
			b.classes[int(row[d])]++
		}
		return
	}
	margins := len(b.base)
	copy(b.scores, b.base)
	for first := 0; first < len(b.trees)-margins; first += margins {
		for k := range b.scores {
			t := &b.trees[first+k]
			b.scores[k] = float64(b.scores[k] + t.nodes[t.leaf(row)].value)
		}
	}
	if b.options.Classify {
		toProbabilities(b.scores)
	}
	for j, cuts := range b.cuts {
		b.bins[j] = b.offsets[j] + binOf(cuts, row[j])
	}
	cells, length := b.cells, b.histogramLength()
	for k, t := range b.growing() {
		if leaf := t.leaf(row); leaf >= t.open {
			histogram, term := cells[(leaf-t.open)*length:], b.derivatives(k, row[d])
			for _, bin := range b.bins {
				histogram[bin] = histogram[bin].plus(term)
			}
		}
		cells = cells[(len(t.nodes)-t.open)*length:]
	}
}

// derivatives returns a row's terms for margin k, given its predictions in scores.
func (b *boosting) derivatives(k int, label float64) cell {
	p := b.scores[k]
	gradient, hessian := min(max(float64(p-b.label().normalize(label)), -4), 4), 1.0
	if b.options.Classify {
		gradient, hessian = float64(p-target(label, k, len(b.scores))), float64(p*float64(1-p))
	}
	return cell{int64(float64(gradient * gradientUnit)), int64(float64(hessian * gradientUnit)), 1}
}

func (b *boosting) finishPass() (done bool, err error) {
	if b.round() == 0 {
		return false, b.finishSampling()
	}
	cells, length, grown := b.cells, b.histogramLength(), false
	for k := range b.base {
		t := &b.growing()[k]
		end := len(t.nodes)
		for i := t.open; i < end; i++ {
			b.split(t, i, cells[:length])
			cells = cells[length:]
		}
		t.open, grown = end, grown || len(t.nodes) > end
	}
	switch {
	case grown && b.level+1 < b.options.Depth:
		b.level++
		b.resetCells()
	case len(b.trees) == b.options.Iterations*len(b.base):
		return true, nil
	default:
		b.startRound()
	}
	return false, nil
}

func (b *boosting) finishSampling() error {
	for j, sample := range b.cuts {
		b.cuts[j] = chooseCuts(sample, b.columns[j].least, b.options.Bins)
	}
	if b.setOffsets(); b.maxCells() > MaxCells {
		return fmt.Errorf("%w: the histograms could have %d cells, at most %d; lower depth or bins",
			model.ErrLimit, b.maxCells(), MaxCells)
	}
	// A class without rows counts as half a row, so that its logarithm is finite.
	prior := func(k int) float64 {
		return fmath.Ln(float64(max(float64(b.classes[k]), 0.5) / float64(b.rows)))
	}
	for k := range b.base {
		if len(b.base) > 1 {
			b.base[k] = prior(k)
		} else if b.options.Classify {
			b.base[k] = float64(prior(1) - prior(0))
		}
	}
	b.startRound()
	return nil
}

func (b *boosting) startRound() {
	for range b.base {
		b.trees = append(b.trees, tree{nodes: make([]node, 1)})
	}
	b.level = 0
	b.resetCells()
}

// newtonStep returns the best value of a leaf, and twice the reduction of the loss.
func (b *boosting) newtonStep(c cell) (value, gain float64) {
	gradient := float64(float64(c.gradient) / gradientUnit)
	hessian := float64(float64(c.hessian) / gradientUnit)
	value = float64(-gradient / max(float64(hessian+b.options.L2), minHessian))
	return value, float64(-value * gradient)
}

func (b *boosting) newLeaf(c cell) node {
	value, _ := b.newtonStep(c)
	return node{value: float64(value * b.options.LearningRate), rows: c.rows}
}

// split splits leaf i where the loss falls most, if it falls. The first of equal splits wins.
func (b *boosting) split(t *tree, i int, histogram []cell) {
	var total, bestLeft cell
	for _, c := range histogram[:b.offsets[1]] {
		total = total.plus(c)
	}
	best := b.newLeaf(total)
	_, bestGain := b.newtonStep(total)
	bestGain = float64(bestGain + float64(bestGain*0x1p-40)) // rounding errors are no gain
	consider := func(left cell, feature, bin int, missingLeft bool) {
		right := total.minus(left)
		if min(left.rows, right.rows) < int64(b.options.MinLeafRows) ||
			float64(min(left.hessian, right.hessian)) < minHessian*gradientUnit {
			return
		}
		_, leftGain := b.newtonStep(left)
		if _, rightGain := b.newtonStep(right); float64(leftGain+rightGain) > bestGain {
			bestGain, bestLeft = float64(leftGain+rightGain), left
			best.left, best.feature, best.missingLeft = len(t.nodes), feature, missingLeft
			if best.threshold = math.Inf(1); bin < len(b.cuts[feature]) {
				best.threshold = b.cuts[feature][bin]
			}
		}
	}
	for j := range b.cuts {
		bins := histogram[b.offsets[j]:b.offsets[j+1]]
		left, nulls := cell{}, bins[len(bins)-1]
		for bin, c := range bins[:len(bins)-1] {
			if c.rows == 0 {
				continue
			}
			// If training saw no NULL here, NULL goes with the majority.
			left = left.plus(c)
			consider(left, j, bin, nulls.rows == 0 && 2*left.rows > total.rows)
			if nulls.rows > 0 {
				consider(left.plus(nulls), j, bin, true)
			}
		}
	}
	if t.nodes[i] = best; best.left != 0 {
		t.nodes = append(t.nodes, b.newLeaf(bestLeft), b.newLeaf(total.minus(bestLeft)))
	}
}

func (b *boosting) describe(spec *model.Spec) {
	step := model.Step{Op: model.Trees, In: sequence(0, b.features()), Values: b.base}
	scale := 1.0
	if !b.options.Classify {
		scale, step.Values = b.label().scale, []float64{b.label().mean}
	}
	for i, t := range b.trees {
		nodes := make([]model.Node, len(t.nodes))
		for j, n := range t.nodes {
			nodes[j] = model.Node{
				Cover: float64(n.rows), Feature: n.feature, Threshold: n.threshold,
				MissingLeft: n.missingLeft,
			}
			if n.left == 0 {
				nodes[j].Leaf = []float64{float64(n.value * scale)}
			}
		}
		step.Trees = append(step.Trees, model.Tree{Output: i % len(b.base), Nodes: nodes})
	}
	spec.Steps = append(spec.Steps, step)
	b.describeOutputs(spec, b.features())
}

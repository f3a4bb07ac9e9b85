package model

import (
	"math"
	"slices"
)

// lanes is the number of trees that are traversed together. Their chains of loads are
// independent, so the processor overlaps them.
const lanes = 4

// forest is a tree ensemble laid out for traversal without branches (predication, as in Asadi,
// Lin and de Vries, "Runtime Optimizations for Tree-Based Machine Learning Models", 2014).
//
// Features become integer keys with the order of the floats. A missing value gets the least or the
// greatest key, so a feature has one key for each treatment of missing values that splits use. The
// key of a small category is a single bit, which a split tests with a mask.
type forest struct {
	nodes  []flatNode
	masks  []int64   // by node: the bits of the key that the split compares
	source []*Node   // by node
	first  []float64 // by node: the first value of a leaf
	probes []probe
	trees  []flatTree
	groups []group
	scalar bool // the step has one result
	covers bool // every node has a cover
}

// The bits of a categorical key. Lower bits stand for their own categories.
const (
	bitOther   = 61
	bitMissing = 62
)

// traversal is the fastest method that a tree allows.
type traversal uint8

const (
	numeric   traversal = iota
	masked              // some splits are categorical
	searching           // some category has no bit of its own
)

// flatNode leads to left, or to left+1 if its key exceeds the threshold. A leaf leads to itself.
type flatNode struct {
	threshold int64
	probe     uint32
	left      uint32
}

// probe says how to compute one key.
type probe struct {
	feature                  int
	missingLeft, zeroMissing bool
	categorical              bool
	threshold                float64 // if categorical
}

func (p *probe) key(x float64) int64 {
	switch absent := missing(x, p.zeroMissing); {
	case p.categorical && absent:
		return 1 << bitMissing
	case p.categorical && x > p.threshold && x < bitOther:
		return 1 << int(x)
	case p.categorical:
		return 1 << bitOther
	case !absent:
		return orderedKey(x)
	case p.missingLeft:
		return math.MinInt64
	}
	return math.MaxInt64
}

// rightMask returns the bits of the keys that a categorical split sends to the right.
func (n *Node) rightMask() int64 {
	left := int64(oneIf(n.MissingLeft)) << bitMissing
	for _, c := range n.Categories {
		left |= 1 << min(c, bitOther)
	}
	return math.MaxInt64 &^ left
}

type flatTree struct {
	root          uint32
	output, width int
	depth, leaves int
}

// group is a run of trees that are traversed together.
type group struct {
	roots     [lanes]uint32
	count     int
	depth     int
	traversal traversal
}

// orderedKey maps floats to integers of the same order. Both zeros map to 0.
func orderedKey(x float64) int64 {
	b := int64(math.Float64bits(x))
	sign := b >> 63
	return (b&math.MaxInt64 ^ sign) - sign
}

func newForest(s *Step) *forest {
	f := &forest{scalar: len(s.Values) == 1, covers: true}
	probes := map[probe]uint32{}
	for i, t := range s.Trees {
		if i%lanes == 0 {
			f.groups = append(f.groups, group{})
		}
		g := &f.groups[i/lanes]
		flat, method := f.addTree(t, probes)
		for lane := g.count; lane < lanes; lane++ { // spare lanes repeat the last tree
			g.roots[lane] = flat.root
		}
		g.count++
		g.depth, g.traversal = max(g.depth, flat.depth), max(g.traversal, method)
		f.trees = append(f.trees, flat)
	}
	return f
}

func (f *forest) addTree(t Tree, probes map[probe]uint32) (flat flatTree, method traversal) {
	flat = flatTree{root: uint32(len(f.nodes)), output: t.Output}
	next, levelEnd := flat.root+1, flat.root+1
	for i := range t.Nodes {
		n, self := &t.Nodes[i], uint32(len(f.nodes))
		if self == levelEnd {
			levelEnd = next
			flat.depth++
		}
		f.source, f.covers = append(f.source, n), f.covers && n.Cover > 0
		if n.Leaf != nil {
			f.nodes = append(f.nodes, flatNode{threshold: math.MaxInt64, left: self})
			f.first, f.masks = append(f.first, n.Leaf[0]), append(f.masks, 0)
			flat.width = len(n.Leaf)
			flat.leaves++
			continue
		}
		p := probe{feature: n.Feature, missingLeft: n.MissingLeft, zeroMissing: n.ZeroMissing}
		threshold, mask := orderedKey(n.Threshold), int64(-1)
		if n.Categories != nil {
			p.categorical, p.threshold = true, n.Threshold
			threshold, mask, method = 0, n.rightMask(), max(method, masked)
			if n.Categories[len(n.Categories)-1] >= bitOther {
				method = searching
			}
		}
		id, ok := probes[p]
		if !ok {
			id = uint32(len(f.probes))
			probes[p], f.probes = id, append(f.probes, p)
		}
		f.nodes = append(f.nodes, flatNode{threshold, id, next})
		f.first, f.masks = append(f.first, 0), append(f.masks, mask)
		next += 2
	}
	return flat, method
}

func missing(x float64, zeroMissing bool) bool {
	return math.IsNaN(x) || zeroMissing && math.Abs(x) <= NearZero
}

// goesLeft defines a split. descend must agree with it.
func (n *Node) goesLeft(x float64) bool {
	switch {
	case missing(x, n.ZeroMissing):
		return n.MissingLeft
	case n.Categories == nil:
		return x <= n.Threshold
	case x <= n.Threshold || x >= MaxCategory+1:
		return false
	}
	_, found := slices.BinarySearch(n.Categories, uint32(int32(x)))
	return found
}

// leaf returns the leaf that the features x reach from node i.
func (f *forest) leaf(i uint32, x []float64) uint32 {
	for n := f.source[i]; n.Leaf == nil; n = f.source[i] {
		i = f.nodes[i].left + oneIf(!n.goesLeft(x[n.Feature]))
	}
	return i
}

// oneIf compiles to an instruction without a branch.
func oneIf(b bool) uint32 {
	if b {
		return 1
	}
	return 0
}

// descend stores the leaves that the keys reach in the trees of a group without categorical splits.
func descend(nodes []flatNode, keys []int64, g *group, leaves *[lanes]uint32) {
	a, b, c, d := g.roots[0], g.roots[1], g.roots[2], g.roots[3]
	for range g.depth {
		n := &nodes[a]
		a = n.left + oneIf(keys[n.probe] > n.threshold)
		n = &nodes[b]
		b = n.left + oneIf(keys[n.probe] > n.threshold)
		n = &nodes[c]
		c = n.left + oneIf(keys[n.probe] > n.threshold)
		n = &nodes[d]
		d = n.left + oneIf(keys[n.probe] > n.threshold)
	}
	leaves[0], leaves[1], leaves[2], leaves[3] = a, b, c, d
}

// descendMasked is descend for a group with small categories.
func descendMasked(nodes []flatNode, masks, keys []int64, g *group, leaves *[lanes]uint32) {
	a, b, c, d := g.roots[0], g.roots[1], g.roots[2], g.roots[3]
	masks = masks[:len(nodes)]
	for range g.depth {
		n := &nodes[a]
		a = n.left + oneIf(keys[n.probe]&masks[a] > n.threshold)
		n = &nodes[b]
		b = n.left + oneIf(keys[n.probe]&masks[b] > n.threshold)
		n = &nodes[c]
		c = n.left + oneIf(keys[n.probe]&masks[c] > n.threshold)
		n = &nodes[d]
		d = n.left + oneIf(keys[n.probe]&masks[d] > n.threshold)
	}
	leaves[0], leaves[1], leaves[2], leaves[3] = a, b, c, d
}

// findLeaves stores the leaf of each tree. leaves has room for whole groups.
func (f *forest) findLeaves(x []float64, keys []int64, leaves []uint32) {
	for i := range f.probes {
		keys[i] = f.probes[i].key(x[f.probes[i].feature])
	}
	for i := range f.groups {
		switch g, found := &f.groups[i], (*[lanes]uint32)(leaves[i*lanes:]); g.traversal {
		case numeric:
			descend(f.nodes, keys, g, found)
		case masked:
			descendMasked(f.nodes, f.masks, keys, g, found)
		case searching:
			for lane := range g.count {
				found[lane] = f.leaf(g.roots[lane], x)
			}
		}
	}
}

// addLeaves adds the values of the leaves to out in the order of the trees, in the precision of T.
func addLeaves[T float32 | float64](f *forest, leaves []uint32, out []float64) {
	leaves = leaves[:len(f.trees)]
	if f.scalar {
		sum := T(out[0])
		for _, leaf := range leaves {
			sum = T(sum + T(f.first[leaf]))
		}
		out[0] = float64(sum)
		return
	}
	for i, leaf := range leaves {
		t := &f.trees[i]
		if t.width == 1 {
			out[t.output] = float64(T(out[t.output]) + T(f.first[leaf]))
			continue
		}
		for j, v := range f.source[leaf].Leaf {
			out[t.output+j] = float64(T(out[t.output+j]) + T(v))
		}
	}
}

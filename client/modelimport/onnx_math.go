package modelimport

import (
	"math"
	"slices"

	"weir/stream/model"
)

// unary applies an operation to all elements, with the precision of the tensor.
func (g *graph) unary(op model.Op, t *tensor) *tensor {
	in := g.slotsOf(t.terms)
	out := g.apply(op, t.kind == typeFloat, in)
	if op == model.Sigmoid || op == model.Softmax || op == model.Exp || op == model.Sqrt {
		for i, slot := range out {
			g.origins[slot] = origin{op, in[i]}
		}
	}
	return slotTensor(t.kind, t.shape, out)
}

// binary applies an operation with NumPy's broadcasting and the precision of a.
func (g *graph) binary(op model.Op, a, b *tensor) *tensor {
	shape, pairs := broadcast(a, b)
	return slotTensor(a.kind, shape, g.apply(op, a.kind == typeFloat, g.slotsOf(pairs)))
}

// broadcast returns the common shape of two tensors, and the elements of a and then of b in it.
func broadcast(a, b *tensor) (shape []int, pairs []term) {
	rank := max(len(a.shape), len(b.shape))
	pad := func(shape []int) []int {
		return append(slices.Repeat([]int{1}, rank-len(shape)), shape...)
	}
	left, right, shape := pad(a.shape), pad(b.shape), make([]int, rank)
	for i := range shape {
		if shape[i] = max(left[i], right[i]); left[i] != right[i] && min(left[i], right[i]) != 1 {
			malformed("the shapes %v and %v do not broadcast", a.shape, b.shape)
		}
	}
	count := elements(shape)
	checkLimit("slots", count, model.MaxSlots)
	expand := func(terms []term, dims []int) []term {
		out := make([]term, count)
		for i := range out {
			index, stride, rest := 0, 1, i
			for axis := rank - 1; axis >= 0; axis-- {
				index += rest % shape[axis] % dims[axis] * stride
				stride, rest = stride*dims[axis], rest/shape[axis]
			}
			out[i] = terms[index]
		}
		return out
	}
	return shape, append(expand(a.terms, left), expand(b.terms, right)...)
}

// foldIntegers calculates with constant integers, which exporters use to derive shapes.
func (n *node) foldIntegers(op model.Op, a, b *tensor) *tensor {
	shape, pairs := broadcast(a, b)
	values := n.valuesOf(&tensor{terms: pairs})
	left, right := values[:len(values)/2], values[len(values)/2:]
	for i, x := range left {
		switch y := right[i]; op {
		case model.Add:
			x += y
		case model.Sub:
			x -= y
		case model.Mul:
			x *= y
		case model.Div:
			x = math.Trunc(x / y)
		case model.Min:
			x = min(x, y)
		default:
			x = max(x, y)
		}
		if left[i] = x; !(math.Abs(x) <= math.MaxInt32) {
			unsupported("use of integers by %s with the result %v", n.op, x)
		}
	}
	return constantTensor(a.kind, left).withShape(shape)
}

func scalar(v float64) *tensor { return constantTensor(typeDouble, []float64{v}).withShape(nil) }

// as changes the precision of the operations that follow, but no value.
func (t *tensor) as(kind elementType) *tensor {
	c := *t
	c.kind = kind
	return &c
}

func function(op model.Op) func(*node) *tensor {
	return func(n *node) *tensor { return n.unary(op, n.floating(0)) }
}

func arithmetic(op model.Op) func(*node) *tensor {
	return func(n *node) *tensor {
		if a := n.numeric(0); a.kind == typeInt64 && len(n.in) == 2 && a.isConstant() &&
			n.numeric(1).isConstant() {
			return n.foldIntegers(op, a, n.in[1])
		}
		t := n.floating(0)
		for i := 1; i < len(n.in); i++ {
			t = n.binary(op, t, n.floating(i))
		}
		return t
	}
}

func (n *node) neg() *tensor  { return n.binary(model.Mul, n.floating(0), scalar(-1)) }
func (n *node) relu() *tensor { return n.binary(model.Max, n.floating(0), scalar(0)) }

func (n *node) reciprocal() *tensor {
	t := n.floating(0)
	return n.binary(model.Div, scalar(1).as(t.kind), t)
}

// erfc is not an operator of ONNX, but tf2onnx leaves it in the graph of Keras' GELU.
func (n *node) erfc() *tensor {
	t := n.floating(0)
	return n.binary(model.Sub, scalar(1).as(t.kind), n.unary(model.Erf, t.as(typeDouble)))
}

func (n *node) pow() *tensor {
	x, exponent := n.floating(0), n.valuesOf(n.numeric(1))
	switch {
	case len(exponent) != 1:
	case exponent[0] == 0.5:
		return n.unary(model.Sqrt, x)
	case exponent[0] == 1:
		return x
	case exponent[0] == 2:
		return n.binary(model.Mul, x, x)
	case exponent[0] == 3:
		return n.binary(model.Mul, x, n.binary(model.Mul, x, x))
	}
	unsupported("use of Pow with an exponent other than 0.5, 1, 2 or 3")
	return nil
}

func (n *node) leakyRelu() *tensor { return n.leaky(scalar(n.float("alpha", 0.01))) }
func (n *node) pRelu() *tensor     { return n.leaky(n.floating(1)) }

func (n *node) leaky(slope *tensor) *tensor {
	negative := n.binary(model.Min, n.floating(0), scalar(0))
	return n.binary(model.Add, n.relu(), n.binary(model.Mul, negative, slope))
}

func (n *node) elu() *tensor { return n.exponential(n.float("alpha", 1)) }

func (n *node) selu() *tensor {
	t := n.exponential(n.float("alpha", 1.67326319217681884765625))
	return n.binary(model.Mul, t, scalar(n.float("gamma", 1.05070102214813232421875)))
}

func (n *node) exponential(alpha float64) *tensor {
	t := n.unary(model.Exp, n.binary(model.Min, n.floating(0).as(typeDouble), scalar(0)))
	t = n.binary(model.Mul, n.binary(model.Sub, t, scalar(1)), scalar(alpha))
	return n.binary(model.Add, n.relu(), t)
}

func (n *node) gelu() *tensor {
	in := n.floating(0)
	x := in.as(typeDouble)
	var t *tensor
	switch method := n.text("approximate", "none"); method {
	case "none":
		t = n.unary(model.Erf, n.binary(model.Div, x, scalar(math.Sqrt2)))
	case "tanh":
		t = n.binary(model.Mul, n.binary(model.Mul, x, x), scalar(0.044715))
		t = n.binary(model.Mul, n.binary(model.Add, t, scalar(1)), x)
		t = n.unary(model.Tanh, n.binary(model.Mul, t, scalar(math.Sqrt2/math.SqrtPi)))
	default:
		unsupported("attribute approximate=%q of Gelu", method)
	}
	return n.binary(model.Mul, in, n.binary(model.Mul, n.binary(model.Add, t, scalar(1)), scalar(0.5)))
}

func (n *node) clip() *tensor {
	t := n.floating(0)
	for i, name := range []string{"min", "max"} {
		op := []model.Op{model.Max, model.Min}[i]
		if n.has(i + 1) {
			t = n.binary(op, t, n.floating(i+1))
		} else if n.attrs[name] != nil {
			t = n.binary(op, t, scalar(n.float(name, 0)))
		}
	}
	return t
}

func (n *node) softmax() *tensor {
	// The default axis changed in opset 13, but both defaults agree on a vector.
	t := n.floating(0)
	n.vectorAxis(t, n.int("axis", -1))
	return n.unary(model.Softmax, t)
}

// logSoftmax subtracts the greatest score first, so that no probability underflows on the way.
func (n *node) logSoftmax() *tensor {
	in := n.floating(0)
	n.vectorAxis(in, n.int("axis", -1))
	scores := n.slotsOf(in.terms)
	top := scores
	for len(top) > 1 {
		top = n.apply(model.Max, false, top[:(len(top)+1)/2], top[len(top)/2:])
	}
	x := n.binary(model.Sub, slotTensor(typeDouble, []int{len(scores)}, scores),
		slotTensor(typeDouble, nil, top))
	x = n.binary(model.Sub, x.as(in.kind), n.unary(model.Ln, n.total(n.unary(model.Exp, x), 1)))
	for i, e := range x.terms {
		n.origins[e.slot] = origin{model.Softmax, scores[i]}
	}
	return x.withShape(in.shape)
}

// dense multiplies a row vector by weights, which have a row for each result, and adds biases if
// there are any.
func (n *node) dense(x *tensor, weights, biases []float64) *tensor {
	in := len(x.terms)
	results := len(weights) / in
	if results == 0 || len(weights)%in != 0 || len(biases) != 0 && len(biases) != results {
		malformed("%s has %d weights and %d biases for %d features", n.op, len(weights), len(biases), in)
	}
	axis := n.vectorAxis(x, -1)
	step := model.Step{Op: model.Dense, Single: x.kind == typeFloat, In: n.slotsOf(x.terms)}
	for i := range results {
		bias := 0.0
		if len(biases) > 0 {
			bias = biases[i]
		}
		step.Values = append(append(step.Values, bias), weights[i*in:][:in]...)
	}
	return slotTensor(x.kind, append(slices.Clone(x.shape[:axis]), results), n.step(step))
}

// product multiplies x by the transpose of a constant matrix.
func (n *node) product(x, w *tensor) *tensor {
	if len(w.shape) != 2 || w.shape[1] != x.shape[n.vectorAxis(x, -1)] {
		malformed("%s has %d features for weights of the shape %v", n.op, len(x.terms), w.shape)
	}
	return n.dense(x, n.valuesOf(w), nil)
}

func (n *node) matMul() *tensor {
	x, w := n.floating(0), n.floating(1)
	if len(w.shape) == 1 {
		t := n.product(x, w.withShape([]int{1, len(w.terms)}))
		return t.withShape(t.shape[:len(t.shape)-1])
	}
	return n.product(x, n.transposed(w))
}

func (n *node) gemm() *tensor {
	n.only("transA", 0)
	x, w := n.floating(0), n.floating(1)
	if n.int("transB", 0) == 0 {
		w = n.transposed(w)
	}
	scaled := func(t *tensor, factor float64) *tensor {
		if factor == 1 {
			return t
		}
		return n.binary(model.Mul, t, scalar(factor))
	}
	t, beta := scaled(n.product(x, w), n.float("alpha", 1)), n.float("beta", 1)
	if n.has(2) {
		t = n.binary(model.Add, t, scaled(n.floating(2), beta))
	}
	return t
}

// total returns the sum of a row vector's elements, each multiplied by weight.
func (n *node) total(x *tensor, weight float64) *tensor {
	return n.dense(x, slices.Repeat([]float64{weight}, len(x.terms)), nil)
}

func (n *node) reduce() *tensor {
	n.only("noop_with_empty_axes", 0)
	x, axes, weight := n.floating(0), n.indexes(1, "axes"), 1.0
	if len(axes) != 1 || n.vectorAxis(x, axes[0]) != len(x.shape)-1 {
		unsupported("use of %s on the axes %v", n.op, axes)
	}
	switch n.op {
	case "ReduceMean":
		weight /= float64(len(x.terms))
	case "ReduceSumSquare":
		x = n.binary(model.Mul, x, x)
	}
	t := n.total(x, weight)
	if n.int("keepdims", 1) == 0 {
		return t.withShape(t.shape[:len(t.shape)-1])
	}
	return t
}

func (n *node) batchNorm() *tensor {
	n.ignore("momentum")
	n.only("training_mode", 0)
	n.only("spatial", 1)
	x := n.floating(0)
	if len(x.shape) != 2 {
		unsupported("use of BatchNormalization on the shape %v", x.shape)
	}
	epsilon := n.float("epsilon", 1e-5)
	factors, variances := n.valuesOf(n.floating(1)), n.valuesOf(n.floating(4))
	for i := range factors {
		factors[i] /= math.Sqrt(at(variances, i, "the variance of BatchNormalization") + epsilon)
	}
	t := n.binary(model.Sub, x.as(typeDouble), n.floating(3))
	t = n.binary(model.Mul, t, constantTensor(typeDouble, factors))
	return n.binary(model.Add, t.as(x.kind), n.floating(2))
}

func (n *node) layerNorm() *tensor {
	n.ignore("stash_type")
	in := n.floating(0)
	n.vectorAxis(in, n.int("axis", -1))
	x, share := in.as(typeDouble), 1/float64(len(in.terms))
	x = n.binary(model.Sub, x, n.total(x, share))
	variance := n.total(n.binary(model.Mul, x, x), share)
	variance = n.binary(model.Add, variance, scalar(n.float("epsilon", 1e-5)))
	x = n.binary(model.Div, x, n.unary(model.Sqrt, variance))
	x = n.binary(model.Mul, x.as(in.kind), n.floating(1))
	if n.has(2) {
		x = n.binary(model.Add, x, n.floating(2))
	}
	return x
}

func (n *node) argBest() *tensor {
	n.ignore("keepdims")
	n.only("select_last_index", 0)
	t := n.numeric(0)
	n.vectorAxis(t, n.int("axis", 0))
	l := &label{task: model.Multiclass, scores: n.slotsOf(t.terms)}
	if n.op == "ArgMin" {
		l.task = model.Clustering
	}
	return &tensor{label: l}
}

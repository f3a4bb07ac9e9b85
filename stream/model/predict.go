package model

import (
	"math"
	"slices"

	"weir/stream/model/fmath"
)

// compiledStep is a step with its place among the slots.
type compiledStep struct {
	*Step
	start, end int       // the slots of the results
	weights    []float64 // of Dense and Distance: Values, flushed
	forest     *forest
}

func (m *Model) compile() {
	m.slots = len(m.spec.Inputs)
	for i := range m.spec.Steps {
		s := compiledStep{Step: &m.spec.Steps[i], start: m.slots}
		m.slots += s.Width()
		s.end = m.slots
		switch s.Op {
		case Trees:
			s.forest = newForest(s.Step)
		case Dense, Distance:
			s.weights = flush(slices.Clone(s.Values))
		}
		m.steps = append(m.steps, s)
	}
	m.work, m.closed = m.predictNanos(), m.spec.closedInputs()
}

// flush replaces tiny values by 0, so that no product is subnormal. Subnormal arithmetic is many
// times slower on some processors, which would break the bound of the work.
func flush(x []float64) []float64 {
	for i, v := range x {
		if math.Abs(v) < 0x1p-400 {
			x[i] = 0
		}
	}
	return x
}

func roundToSingle(x []float64) {
	for i, v := range x {
		x[i] = float64(float32(v))
	}
}

// canonical gives every NaN the same bits; processors differ in those that they produce.
func canonical(v float64) float64 {
	if math.IsNaN(v) {
		return math.Float64frombits(0x7ff8 << 48)
	}
	return v
}

// Predictor evaluates a model without allocating. It is not safe for concurrent use.
type Predictor struct {
	model  *Model
	slots  []float64
	args   []float64
	keys   []int64
	leaves []uint32
	path   []pathElement
}

// NewPredictor returns a predictor for m.
func (m *Model) NewPredictor() *Predictor {
	args, keys, leaves := 0, 0, 0
	for _, s := range m.steps {
		args = max(args, len(s.In))
		if s.forest != nil {
			keys, leaves = max(keys, len(s.forest.probes)), max(leaves, lanes*len(s.forest.groups))
		}
	}
	return &Predictor{
		model: m, slots: make([]float64, m.slots), args: make([]float64, args),
		keys: make([]int64, keys), leaves: make([]uint32, leaves),
	}
}

// Predict evaluates the model on row, which has a value for each input, and stores a value for each
// output in out. NaN is NULL in both. ok is false if a [Require] step has made all outputs NULL.
func (p *Predictor) Predict(row, out []float64) (ok bool) {
	p.load(row)
	ok = p.run()
	for i := range p.model.spec.Outputs {
		out[i] = p.result(p.model.spec.Outputs[i].Slot, ok)
	}
	return ok
}

// Column holds the values of one input, in the layout of a value.Vec of floats.
type Column struct {
	Values []float64
	// Nulls has bit i set if value i is NULL. Bits beyond its length are 0.
	Nulls []uint64
}

// At returns value i, or NaN if it is NULL.
func (c *Column) At(i int) float64 {
	if i>>6 < len(c.Nulls) && c.Nulls[i>>6]>>(i&63)&1 != 0 {
		return math.NaN()
	}
	return c.Values[i]
}

func (p *Predictor) load(row []float64) {
	if len(row) != len(p.model.spec.Inputs) {
		panic("model: a row must have one value for each input")
	}
	copy(p.slots, row)
}

func (p *Predictor) result(slot int, ok bool) float64 {
	if !ok {
		return canonical(math.NaN())
	}
	return canonical(p.slots[slot])
}

// gather copies the arguments of a step.
func (p *Predictor) gather(s *compiledStep) []float64 {
	args := p.args[:len(s.In)]
	for i, slot := range s.In {
		args[i] = p.slots[slot]
	}
	if s.Op == Trees && s.Single {
		roundToSingle(args)
	}
	return args
}

// run computes all slots from the inputs. It returns false if a Require step fails.
func (p *Predictor) run() bool {
	for i := range p.model.steps {
		s := &p.model.steps[i]
		args, out := p.gather(s), p.slots[s.start:s.end]
		switch s.Op {
		case Constant:
			copy(out, s.Values)
		case Trees:
			copy(out, s.Values)
			s.forest.findLeaves(args, p.keys, p.leaves)
			if s.Single {
				addLeaves[float32](s.forest, p.leaves, out)
			} else {
				addLeaves[float64](s.forest, p.leaves, out)
			}
		case Dense:
			dense(s.weights, flush(args), out)
		case Distance:
			distances(s.weights, flush(args), out)
		case Softmax:
			copy(out, args)
			fmath.Softmax(out)
		case Require:
			if slices.Contains(args, 0) {
				return false
			}
		default:
			elementwise(s.Op, args, out)
		}
		if s.Single {
			roundToSingle(out)
		}
	}
	return true
}

// dense computes four results at a time, because each is one chain of dependent additions.
func dense(weights, x, out []float64) {
	n := len(x)
	row := func(i int) (bias float64, w []float64) { return weights[i*(n+1)], weights[i*(n+1)+1:][:n] }
	i := 0
	for ; i+4 <= len(out); i += 4 {
		a, wa := row(i)
		b, wb := row(i + 1)
		c, wc := row(i + 2)
		d, wd := row(i + 3)
		for j, v := range x {
			a = float64(a + float64(wa[j]*v))
			b = float64(b + float64(wb[j]*v))
			c = float64(c + float64(wc[j]*v))
			d = float64(d + float64(wd[j]*v))
		}
		out[i], out[i+1], out[i+2], out[i+3] = a, b, c, d
	}
	for ; i < len(out); i++ {
		sum, w := row(i)
		for j, v := range x {
			sum = float64(sum + float64(w[j]*v))
		}
		out[i] = sum
	}
}

func distances(centres, x, out []float64) {
	for i := range out {
		sum := 0.0
		for j, c := range centres[i*len(x):][:len(x)] {
			d := float64(x[j] - c)
			sum = float64(sum + float64(d*d))
		}
		out[i] = math.Sqrt(sum)
	}
}

var unaryFuncs = [...]func(float64) float64{
	Copy: func(x float64) float64 { return x },
	Abs:  math.Abs, Sqrt: math.Sqrt, Exp: fmath.Exp, Ln: fmath.Ln, Sigmoid: fmath.Sigmoid,
	Tanh: fmath.Tanh, Softplus: fmath.Softplus, Erf: fmath.Erf, Trunc: math.Trunc,
}

func elementwise(op Op, args, out []float64) {
	if op.unary() {
		for i, x := range args {
			out[i] = unaryFuncs[op](x)
		}
		return
	}
	for i := range out {
		x, y := args[i], args[len(out)+i]
		switch op {
		case Add:
			x = float64(x + y)
		case Sub:
			x = float64(x - y)
		case Mul:
			x = float64(x * y)
		case Div:
			x = float64(x / y)
		case Min:
			x = min(x, y)
		case Max:
			x = max(x, y)
		case Equal:
			x = float64(oneIf(x == y || math.IsNaN(x) && math.IsNaN(y)))
		case Coalesce:
			if math.IsNaN(x) {
				x = y
			}
		}
		out[i] = x
	}
}

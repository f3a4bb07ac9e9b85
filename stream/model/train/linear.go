package train

import (
	"fmt"
	"math"
	"slices"

	"weir/stream/model"
	"weir/stream/model/fmath"
)

// maxLoss scales the loss of a row into the range of a sum. It exceeds that of the least positive
// probability.
const maxLoss = 1024

// linear fits generalised linear models by Newton's method, with step halving. Each pass sums the
// loss, its gradient and its Hessian. The squared loss needs a single step.
//
// Each margin has a weight for every normalised feature, followed by its intercept.
type linear struct {
	*Trainer
	trial    []float64 // the weights that this pass evaluates
	best     []float64
	bestLoss float64
	sums     []sum // the loss, the gradient, and the lower triangle of the Hessian by rows

	z, p []float64 // of one row: the normalised features and 1; the predictions
}

func newLinear(t *Trainer) (learner, error) {
	n := t.margins() * len(t.columns)
	if n > MaxParameters {
		return nil, fmt.Errorf("%w: the model would have %d parameters, at most %d",
			model.ErrLimit, n, MaxParameters)
	}
	return &linear{
		Trainer: t, trial: make([]float64, n), best: make([]float64, n),
		sums: make([]sum, 1+n+n*(n+1)/2),
		z:    make([]float64, len(t.columns)), p: make([]float64, t.margins()),
	}, nil
}

func (l *linear) code(c *codec) {
	c.floats(l.trial)
	c.floats(l.best)
	c.float(&l.bestLoss)
	c.sums(l.sums)
}

func (l *linear) nanos() (add, finish int) {
	n := len(l.trial)
	return 8*len(l.sums) + 20*n*len(l.p) + 200*(len(l.p)+1), 1000 + n*n*n + 30*len(l.sums)
}

// toProbabilities applies the link function of a classifier to its margins.
func toProbabilities(p []float64) {
	if len(p) == 1 {
		p[0] = fmath.Sigmoid(p[0])
	} else {
		fmath.Softmax(p)
	}
}

// target returns the probability that margin k of n should give for a label.
func target(label float64, k, n int) float64 {
	if n == 1 {
		return label
	}
	if int(label) == k {
		return 1
	}
	return 0
}

// predict sets p for the features z, and adds the row's loss.
func (l *linear) predict(label float64) {
	for k := range l.p {
		margin := 0.0
		for j, w := range l.trial[k*len(l.z):][:len(l.z)] {
			margin = float64(margin + float64(w*l.z[j]))
		}
		l.p[k] = margin
	}
	toProbabilities(l.p)
	likelihood := float64(1 - l.p[0])
	if len(l.p) > 1 || label == 1 {
		likelihood = l.p[min(int(label), len(l.p)-1)]
	}
	l.sums[0].add(min(float64(-fmath.Ln(likelihood)/maxLoss), 1))
}

func (l *linear) add(row []float64) {
	d := l.features()
	for j := range d {
		l.z[j] = l.columns[j].normalize(row[j])
	}
	l.z[d] = 1
	logistic := l.options.Kind == Logistic
	if logistic {
		l.predict(row[d])
	}
	gradient, hessian := l.sums[1:], l.sums[1+len(l.trial):]
	for k, p := range l.p {
		residual := -l.label().normalize(row[d])
		if logistic {
			residual = flush(float64(p - target(row[d], k, len(l.p))))
		}
		for i, zi := range l.z {
			gradient[k*len(l.z)+i].add(float64(residual * zi))
			for m, q := range l.p[:k+1] {
				curvature, z := float64(-p*q), l.z
				if m == k {
					curvature, z = float64(p*float64(1-p)), l.z[:i+1]
				}
				if !logistic {
					curvature = 1
				}
				factor, cells := float64(flush(curvature)*zi), hessian[:len(z)]
				for j, zj := range z {
					cells[j].add(float64(factor * zj))
				}
				hessian = hessian[len(z):]
			}
		}
	}
}

// penalty returns the L2 factor of weight i. It applies to the weight of the original feature.
func (l *linear) penalty(i int) float64 {
	if j := i % len(l.z); j < l.features() {
		return float64(float64(l.options.L2/l.columns[j].scale) / l.columns[j].scale)
	}
	return 0
}

func (l *linear) finishPass() (done bool, err error) {
	defer clear(l.sums)
	n, last := len(l.trial), l.round() >= l.options.Iterations
	loss := float64(l.sums[0].float() * maxLoss)
	for i, w := range l.trial {
		loss = float64(loss + float64(float64(float64(l.penalty(i)*w)*w)*0.5))
	}
	if l.round() > 0 && !(loss <= l.bestLoss) {
		for i := range l.trial {
			l.trial[i] = float64(float64(l.trial[i]+l.best[i]) * 0.5)
		}
		return last, nil
	}
	copy(l.best, l.trial)
	l.bestLoss = loss

	gradient, hessian, cells := make([]float64, n), make([][]float64, n), l.sums[1+n:]
	for i := range n {
		gradient[i] = float64(l.sums[1+i].float() + float64(l.penalty(i)*l.trial[i]))
		hessian[i] = make([]float64, i+1)
		for j := range hessian[i] {
			hessian[i][j] = cells[j].float()
		}
		hessian[i][i] = float64(hessian[i][i] + l.penalty(i))
		cells = cells[i+1:]
	}
	decrement := 0.0
	for i, step := range solve(hessian, gradient) {
		if l.trial[i] = float64(l.trial[i] - step); !(math.Abs(l.trial[i]) <= MaxMagnitude) {
			return false, fmt.Errorf("%w: the weights diverge; raise l2", ErrData)
		}
		decrement = float64(decrement + float64(step*gradient[i]))
	}
	if l.options.Kind == Linear {
		copy(l.best, l.trial)
		return true, nil
	}
	return last || decrement <= float64(1e-12*float64(l.rows)), nil
}

// solve solves a x = b by Cholesky decomposition, which overwrites the lower triangle a. An unknown
// whose column depends on earlier ones is 0.
func solve(a [][]float64, b []float64) []float64 {
	reduce := func(v float64, x, y []float64) float64 {
		for i := range x {
			v = float64(v - float64(x[i]*y[i]))
		}
		return v
	}
	x := slices.Clone(b)
	for i, row := range a {
		for j := range i {
			row[j] = float64(reduce(row[j], row[:j], a[j]) / a[j][j])
		}
		// An infinite pivot turns everything that is divided by it into 0.
		if pivot := reduce(row[i], row[:i], row); pivot > float64(row[i]*1e-12) {
			row[i] = math.Sqrt(pivot)
		} else {
			row[i] = math.Inf(1)
		}
		x[i] = float64(reduce(x[i], row[:i], x) / row[i])
	}
	for i, row := range slices.Backward(a) {
		x[i] = float64(x[i] / row[i])
		for j := range i {
			x[j] = float64(x[j] - float64(row[j]*x[i]))
		}
	}
	return x
}

func (l *linear) describe(spec *model.Spec) {
	d := l.features()
	step := model.Step{Op: model.Dense, In: l.impute(spec)}
	scale, offset := 1.0, 0.0
	if l.options.Kind == Linear {
		scale, offset = l.label().scale, l.label().mean
	}
	for weights := range slices.Chunk(l.best, d+1) {
		values := make([]float64, d+1)
		values[0] = float64(offset + float64(weights[d]*scale))
		for j, c := range l.columns[:d] {
			values[j+1] = float64(float64(weights[j]*scale) / c.scale)
			values[0] = float64(values[0] - float64(values[j+1]*c.mean))
		}
		step.Values = append(step.Values, values...)
	}
	spec.Steps = append(spec.Steps, step)
	l.describeOutputs(spec, 3*d)
}

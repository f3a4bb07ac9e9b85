package train

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"weir/stream/model"
)

// statisticsPasses precede the learner's own: one finds the range of each column, one its mean.
const statisticsPasses = 2

// Problems of rows. They are collected and reported after the pass, so that the order of rows does
// not decide which one is reported.
const (
	problemMagnitude = 1 << iota
	problemLabel
	problemRows
	problemsEnd
)

// learner is one algorithm.
type learner interface {
	// add takes the features of a row, in which NaN is NULL, followed by its label.
	add(row []float64)
	finishPass() (done bool, err error)
	describe(spec *model.Spec)
	code(c *codec)
	// nanos bounds the time of one call of add and of finishPass in the current pass.
	nanos() (add, finish int)
}

// column has the statistics of a feature or of the label.
type column struct {
	count           int // of values that are not NULL
	least, greatest float64
	mean            float64
	sum             sum
	scale           float64 // a power of two above the range
}

func (c *column) setScale() {
	_, exponent := math.Frexp(float64(c.greatest - c.least))
	c.scale = math.Ldexp(1, max(exponent, -300))
}

// normalize maps a value into the range from -1 to 1, and NULL to 0.
func (c *column) normalize(x float64) float64 {
	if math.IsNaN(x) {
		return 0
	}
	return flush(float64(float64(x-c.mean) / c.scale))
}

// Trainer is the progress of training one model. It is not safe for concurrent use.
type Trainer struct {
	options  Options
	pass     int      // passes finished
	rows     int      // in the first pass
	seen     int      // in this pass
	problems int      // in this pass
	done     bool     // no more passes are needed
	columns  []column // the features, then the label
	learner  learner  // nil during the statistics passes
	row      []float64
}

// Start validates the options and returns a trainer at the start of its first pass.
func Start(options Options) (*Trainer, error) {
	if err := options.validate(); err != nil {
		return nil, err
	}
	options.Features = slices.Clone(options.Features)
	n := options.width() + 1
	return &Trainer{options: options, columns: make([]column, n), row: make([]float64, n)}, nil
}

// Done reports whether the model is finished.
func (t *Trainer) Done() bool { return t.done }

// Progress returns the number of finished passes, and the most that training can take.
func (t *Trainer) Progress() (passes, most int) {
	switch o := &t.options; o.Kind {
	case Linear:
		most = 1
	case Logistic:
		most = o.Iterations + 1
	case KMeans:
		most = o.Clusters + o.Iterations
	case BoostedTrees:
		most = 1 + o.Iterations*o.Depth
	}
	return t.pass, statisticsPasses + most
}

// AddWork bounds the work of adding n rows in the current pass, in units of about 1 µs.
func (t *Trainer) AddWork(n int) int64 {
	nanos := 20 * len(t.columns)
	if t.learner != nil {
		add, _ := t.learner.nanos()
		nanos += add
	}
	return int64(n)*int64(nanos)/1000 + 1
}

// FinishWork bounds the work of finishing the current pass.
func (t *Trainer) FinishWork() int64 {
	nanos := 1_000_000 // allocating the learner
	if t.learner != nil {
		_, nanos = t.learner.nanos()
	}
	return int64(nanos)/1000 + 1
}

// Add adds the first n rows of the columns to the current pass. There is a column for each feature
// and, except for KMeans, a last one for the label. A row whose label is NULL is skipped, and NaN
// counts as NULL. FinishPass reports invalid values.
func (t *Trainer) Add(columns []model.Column, n int) {
	want := len(t.options.Features) + 1
	if t.options.Kind == KMeans {
		want--
	}
	if len(columns) != want || t.done {
		panic("train: Add needs an unfinished trainer, and one column for each feature and label")
	}
	for i := range n {
		row := t.row[:0]
		for j := range columns {
			row = t.options.appendEncoded(row, j, columns[j].At(i))
		}
		if t.admit() {
			t.addRow()
		}
	}
}

func (t *Trainer) admit() bool {
	label := t.row[len(t.row)-1]
	if math.IsNaN(label) {
		return false
	}
	problems := 0
	if t.options.classifies() && (label != math.Trunc(label) || label < 0 || label >= MaxClasses) {
		problems |= problemLabel
	}
	for j, x := range t.row {
		switch c := &t.columns[j]; {
		case math.Abs(x) > MaxMagnitude:
			problems |= problemMagnitude
		case t.pass > 0 && (x < c.least || x > c.greatest):
			problems |= problemRows
		case x == 0:
			t.row[j] = 0 // not -0, which has another hash
		}
	}
	if t.seen == MaxRows {
		problems |= problemRows
	}
	t.problems |= problems
	return problems == 0
}

func (t *Trainer) addRow() {
	t.seen++
	if t.learner != nil {
		t.learner.add(t.row)
		return
	}
	for j, x := range t.row {
		switch c := &t.columns[j]; {
		case math.IsNaN(x):
		case t.pass > 0:
			c.sum.add(float64(float64(x-c.least) / c.scale))
		case c.count == 0:
			c.count, c.least, c.greatest = 1, x, x
		default:
			c.count, c.least, c.greatest = c.count+1, min(c.least, x), max(c.greatest, x)
		}
	}
}

// FinishPass ends a pass, which must have had the same rows as the first. After an error, the
// trainer must be discarded.
func (t *Trainer) FinishPass() (err error) {
	switch {
	case t.done:
		return fmt.Errorf("%w: training has finished", ErrState)
	case t.problems&problemMagnitude != 0:
		return fmt.Errorf("%w: a value is infinite or its magnitude exceeds %g", ErrData, MaxMagnitude)
	case t.problems&problemLabel != 0:
		return fmt.Errorf("%w: a label is not an integer from 0 to %d", ErrData, MaxClasses-1)
	case t.pass == 0 && t.problems != 0:
		return fmt.Errorf("%w: there are more than %d", ErrData, MaxRows)
	case t.pass == 0 && t.seen == 0:
		return fmt.Errorf("%w: there are none, or all labels are NULL", ErrData)
	case t.pass > 0 && (t.problems != 0 || t.seen != t.rows):
		return fmt.Errorf("%w: they changed between passes", ErrData)
	}
	switch t.pass {
	case 0:
		t.rows = t.seen
		for j := range t.columns {
			t.columns[j].setScale()
		}
	case 1:
		for j := range t.columns {
			c := &t.columns[j]
			c.mean = float64(c.least + float64(float64(c.sum.float()/float64(max(c.count, 1)))*c.scale))
		}
		err = t.startLearner()
	default:
		t.done, err = t.learner.finishPass()
	}
	t.pass, t.seen = t.pass+1, 0
	return err
}

func (t *Trainer) startLearner() (err error) {
	if l := t.label(); t.options.classifies() &&
		(l.least < 0 || l.least == l.greatest || l.greatest < 1 || l.greatest >= MaxClasses) {
		return fmt.Errorf("%w: a classifier needs two classes or more", ErrData)
	}
	switch t.options.Kind {
	case Linear, Logistic:
		t.learner, err = newLinear(t)
	case KMeans:
		t.learner, err = newKMeans(t)
	case BoostedTrees:
		t.learner, err = newBoosting(t)
	}
	return err
}

func (t *Trainer) label() *column { return &t.columns[len(t.columns)-1] }

func (t *Trainer) features() int { return len(t.columns) - 1 }

// round returns the number of the learner's finished passes.
func (t *Trainer) round() int { return t.pass - statisticsPasses }

// margins returns the number of scores that a supervised model computes.
func (t *Trainer) margins() int {
	if t.options.classifies() && t.label().greatest >= 2 {
		return int(t.label().greatest) + 1
	}
	return 1
}

// Model returns the finished model.
func (t *Trainer) Model() (*model.Model, error) {
	if !t.done {
		return nil, fmt.Errorf("%w: training has not finished", ErrState)
	}
	var spec model.Spec
	t.learner.describe(&spec)
	t.describeInputs(&spec)
	if err := t.options.nameClasses(&spec); err != nil {
		return nil, err
	}
	return model.New(spec)
}

// sequence returns n consecutive slots.
func sequence(first, n int) []int {
	slots := make([]int, n)
	for i := range slots {
		slots[i] = first + i
	}
	return slots
}

// impute adds the steps that replace NULL by the mean, and returns the slots of their results.
func (t *Trainer) impute(spec *model.Spec) []int {
	n, means := t.features(), model.Step{Op: model.Constant}
	for _, c := range t.columns[:n] {
		means.Values = append(means.Values, c.mean)
	}
	spec.Steps = append(spec.Steps, means, model.Step{Op: model.Coalesce, In: sequence(0, 2*n)})
	return sequence(2*n, n)
}

// describeOutputs adds the link function and the outputs. The margins must be the last slots.
func (t *Trainer) describeOutputs(spec *model.Spec, first int) {
	n := t.margins()
	switch {
	case !t.options.classifies():
		spec.Outputs = []model.Output{{Name: "prediction", Slot: first, Margin: first}}
	case n == 1:
		spec.Task = model.Binary
		spec.Steps = append(spec.Steps, model.Step{Op: model.Sigmoid, In: []int{first}})
		spec.Outputs = []model.Output{{Name: "1", Slot: first + 1, Margin: first}}
	default:
		spec.Task = model.Multiclass
		spec.Steps = append(spec.Steps, model.Step{Op: model.Softmax, In: sequence(first, n)})
		for k := range n {
			spec.Outputs = append(spec.Outputs,
				model.Output{Name: strconv.Itoa(k), Slot: first + n + k, Margin: first + k})
		}
	}
}

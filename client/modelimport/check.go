package modelimport

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"weir/stream/model"
)

// Tolerance is the largest difference from a library's prediction that Check accepts. It is
// relative to the prediction, or to the mean magnitude of that output if that is greater. For a
// classifier it is relative to at least 1.
const Tolerance = 1e-5

// ErrDiffers is wrapped by the error for a model that does not reproduce its examples.
var ErrDiffers = errors.New("the converted model differs from the library's")

// Example is a row with the library's prediction for it. Values are text, and nil is NULL.
type Example struct {
	Inputs []*string `json:"inputs"`
	// Prediction has a value for each output, the probabilities of both classes of a binary
	// classifier, or else the label of a class or cluster.
	Prediction []string `json:"prediction"`
}

// Check returns an error unless a model reproduces the predictions of all examples.
func Check(m *model.Model, examples []Example) error {
	if len(examples) == 0 {
		return errors.New("there are no examples")
	}
	outputs := m.Spec().Outputs
	wanted, scales := make([][]float64, len(examples)), make([]float64, len(outputs))
	for i, e := range examples {
		var err error
		if wanted[i], err = e.outputs(m); err != nil {
			return fmt.Errorf("example %d: %w", i+1, err)
		}
		for j, v := range wanted[i] {
			if !math.IsNaN(v) && !math.IsInf(v, 0) {
				scales[j] += math.Abs(v) / float64(len(examples))
			}
		}
	}
	p, got := m.NewPredictor(), make([]float64, len(outputs))
	wrong, first := 0, ""
	for i, e := range examples {
		row, err := e.row(m)
		if err != nil {
			return fmt.Errorf("example %d: %w", i+1, err)
		}
		p.Predict(row, got)
		if difference := e.compare(m, got, wanted[i], scales); difference != "" {
			if wrong++; wrong == 1 {
				first = fmt.Sprintf("for example %d (%s), %s", i+1, e.describe(m), difference)
			}
		}
	}
	if wrong > 0 {
		return fmt.Errorf("%w in %d of %d examples: %s", ErrDiffers, wrong, len(examples), first)
	}
	return nil
}

// row returns the arguments of the model.
func (e Example) row(m *model.Model) (row []float64, _ error) {
	inputs := m.Spec().Inputs
	if len(e.Inputs) != len(inputs) {
		return nil, fmt.Errorf("there are %d values for %d inputs", len(e.Inputs), len(inputs))
	}
	for i, text := range e.Inputs {
		v, err := math.NaN(), error(nil)
		switch {
		case text == nil:
		case inputs[i].Vocabulary != nil:
			if v = m.Code(i, *text); m.Refuses(i, v) {
				return nil, fmt.Errorf("input %q has the unknown category %q", inputs[i].Name, *text)
			}
		default:
			if v, err = parseNumber(*text); err != nil {
				return nil, fmt.Errorf("input %q: %w", inputs[i].Name, err)
			}
		}
		row = append(row, v)
	}
	return row, nil
}

func parseNumber(text string) (float64, error) {
	if v, err := strconv.ParseFloat(strings.TrimSpace(text), 64); err == nil {
		return v, nil
	}
	if truth, err := strconv.ParseBool(text); err == nil {
		return oneIf(truth), nil
	}
	return 0, fmt.Errorf("%q is not a number", text)
}

// outputs returns the expected outputs, or nil if the prediction is a label.
func (e Example) outputs(m *model.Model) (values []float64, _ error) {
	texts, spec := e.Prediction, m.Spec()
	switch {
	case len(texts) == len(spec.Outputs):
	case len(texts) == 2 && spec.Task == model.Binary:
		texts = texts[1:]
	case len(texts) == 1 && spec.Task != model.Regression:
		return nil, nil
	default:
		return nil, fmt.Errorf("there are %d predictions for %d outputs", len(texts), len(spec.Outputs))
	}
	for _, text := range texts {
		v, err := parseNumber(text)
		if err != nil {
			return nil, fmt.Errorf("the prediction must be a value or a probability: %w", err)
		}
		values = append(values, v)
	}
	return values, nil
}

// compare describes how the outputs differ from the prediction, and returns "" if they agree.
func (e Example) compare(m *model.Model, got, want, scales []float64) string {
	spec := m.Spec()
	near := func(a, b, scale float64) bool {
		if spec.Task == model.Binary || spec.Task == model.Multiclass {
			scale = max(scale, 1)
		}
		return a == b || math.IsNaN(a) && math.IsNaN(b) ||
			!math.IsInf(b, 0) && math.Abs(a-b) <= Tolerance*max(math.Abs(b), scale)
	}
	for i := range want {
		if !near(got[i], want[i], scales[i]) {
			return strings.Replace(fmt.Sprintf("Weir gives %.7g and the library %.7g as output ", got[i],
				want[i]), "NaN", "NULL", 1) + strconv.Quote(spec.Outputs[i].Name)
		}
	}
	if want != nil {
		return ""
	}
	label, best := e.Prediction[0], m.Scalar(got)
	if math.IsNaN(best) {
		return fmt.Sprintf("Weir gives NULL and the library %q", label)
	}
	number, err := parseNumber(label)
	class := slices.IndexFunc(spec.Outputs, func(o model.Output) bool { return o.Name == label })
	if class < 0 && err == nil { // 2.0 is the class 2
		name := formatNumbers([]float64{number})[0]
		class = slices.IndexFunc(spec.Outputs, func(o model.Output) bool { return o.Name == name })
	}
	if class >= 0 && near(got[class], got[int(best)], 0) { // rounding decides a tie
		return ""
	}
	return fmt.Sprintf("Weir gives the class %q and the library %q", spec.Outputs[int(best)].Name,
		label)
}

// describedInputs is the number of inputs that an error shows.
const describedInputs = 12

func (e Example) describe(m *model.Model) string {
	var parts []string
	for i, text := range e.Inputs {
		in, shown := m.Spec().Inputs[i], "NULL"
		switch {
		case i == describedInputs:
			return strings.Join(parts, ", ") + ", ..."
		case text != nil && in.Vocabulary != nil:
			shown = strconv.Quote(*text)
		case text != nil:
			shown = *text
		}
		parts = append(parts, in.Name+" = "+shown)
	}
	return strings.Join(parts, ", ")
}

// sampleCount is the number of rows that sampleRows returns.
const sampleCount = 256

// sampleRows returns rows that have the categories of the inputs, values on both sides of their
// splits, and NULLs. The first row has the baselines.
func (b *builder) sampleRows() [][]float64 {
	random := rand.NewPCG(1, 1)
	pick := func(n int) int { return int(random.Uint64() % uint64(n)) }
	rows := make([][]float64, sampleCount)
	for i, in := range b.spec.Inputs {
		_, values := b.categories[i].values(in.Name)
		for code := range in.Vocabulary {
			values = append(values, float64(code))
		}
		if values == nil {
			values = append(b.splitValues[i], 0, 1, in.Baseline, in.Baseline+1, in.Baseline-1)
		}
		rows[0] = append(rows[0], in.Baseline)
		for r := 1; r < len(rows); r++ {
			v := values[pick(len(values))]
			if r%2 == 0 && pick(5) == 0 {
				v = math.NaN()
			}
			rows[r] = append(rows[r], v)
		}
	}
	return rows
}

// Samples returns rows with which to check a model of XGBoost or LightGBM that has no examples.
// Their values are strings, float64s and nil.
func (r *Result) Samples() (rows [][]any) {
	for _, codes := range r.builder.sampleRows()[1:] {
		row := make([]any, len(codes))
		for i, v := range codes {
			if texts := r.Model.Spec().Inputs[i].Vocabulary; texts != nil && !math.IsNaN(v) {
				row[i] = texts[int(v)]
			} else if !math.IsNaN(v) {
				row[i] = v
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// Categories returns the categories of the inputs that were categorical columns of a data frame.
func (r *Result) Categories() map[int][]any {
	lists := map[int][]any{}
	for input, list := range r.builder.categories {
		lists[input] = list
	}
	return lists
}

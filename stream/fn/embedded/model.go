package embedded

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"weir/stream/blob"
	"weir/stream/fn"
	"weir/stream/model"
	"weir/stream/value"
)

// The functions of models. After the blob, each takes the model's inputs as float8 or text. A
// record or a float8[] stands for its elements, which allows more than fn.MaxArgs inputs.
const (
	ModelPrefix = "model:"
	// Predict returns model.Model.Scalar.
	Predict = ModelPrefix + "predict"
	// PredictAll returns all outputs.
	PredictAll = ModelPrefix + "predict_all"
	// PredictWhy returns a jsonb object with the contribution of each input. It takes a text[] with
	// their names before the inputs.
	PredictWhy = ModelPrefix + "predict_why"
	// Checked follows each of these names in a call that fails for an unknown category.
	Checked = "_checked"
)

// BaseKey is the key of the base value in the result of PredictWhy.
const BaseKey = "(base)"

var float8Array, textArray = fn.ArrayOf(value.Float8), fn.ArrayOf(value.Text)

func modelForm(name string, kinds []fn.Shape) *fn.Form {
	f := &fn.Form{Name: name, Args: kinds, Hidden: true, Nullable: true}
	f.Work = fn.Work{Steps: true, Prepaid: true}
	name, checked := strings.CutSuffix(name, Checked)
	call, inputs := modelCall{checked}, kinds[1:]
	switch {
	case name == Predict:
		f.Result, f.Scalar = value.Float8, call.predict
	case name == PredictAll:
		f.Result, f.Scalar = float8Array, call.predictAll
	case name == PredictWhy && len(inputs) > 0 && inputs[0] == textArray:
		f.Result, f.Scalar, inputs = value.JSONB, call.predictWhy, inputs[1:]
	default:
		return nil
	}
	for _, k := range inputs {
		if k != value.Float8 && k != value.Text && k != value.Record && k != float8Array {
			return nil
		}
	}
	return f
}

// Model returns the model that a blob encodes.
func Model(b *blob.Blob) (*model.Model, error) { return blob.Compiled(b, model.Decode) }

// Prices of the work around a model, in values per unit.
const (
	inputsPerUnit = 16 // converting arguments
	keyWork       = 2  // units for one key of an explanation, plus one per keyBytes
	keyBytes      = 32
)

// evaluator holds the buffers of one call site.
type evaluator struct {
	model     *model.Model
	predictor *model.Predictor
	row, out  []float64
	// unknown is the last input of the row with a text that is not in its vocabulary, and refused the
	// last for which the model also has no rule.
	unknown, refused category
}

// category is the value of a text input. The zero value stands for none.
type category struct {
	set   bool
	input int
	text  string
}

// modelCall has the functions of models.
type modelCall struct{ checked bool }

// evaluate runs the model on the given inputs. The result is nil if one of them is a NULL array.
func (c modelCall) evaluate(x *fn.Context, inputs []value.Datum) (*evaluator, *value.Error) {
	e, _ := x.Cache.(*evaluator)
	if e == nil {
		if x.Blob == nil {
			return nil, errUnlinked
		}
		m, err := Model(x.Blob)
		if err != nil {
			return nil, value.Errorf("22000", "%v", err)
		}
		e = &evaluator{model: m, predictor: m.NewPredictor(), out: make([]float64, len(m.Spec().Outputs))}
		x.Cache = e
	}
	want := len(e.model.Spec().Inputs)
	if err := x.Prepay(e.model.Work() + int64(want+len(e.out))/inputsPerUnit); err != nil {
		return nil, err
	}
	e.row, e.unknown, e.refused = e.row[:0], category{}, category{}
	if got := e.load(inputs, want); got != want {
		if len(inputs) == 1 && inputs[0].IsNull() {
			return nil, nil
		}
		return nil, value.Errorf("22023", "the model has %d inputs, but received %d values", want, got)
	}
	switch accepted := e.predictor.Predict(e.row, e.out); {
	case !c.checked:
	case e.refused.set:
		return nil, e.unknownCategory(e.refused)
	case !accepted && (e.unknown.set || !slices.ContainsFunc(e.row, math.IsNaN)):
		// A Require step does not say which input it refuses. If that may be NULL, so is the result.
		return nil, e.unknownCategory(e.unknown)
	}
	return e, nil
}

func (e *evaluator) unknownCategory(c category) *value.Error {
	err := value.Errorf("22023", "an input of the model has an unknown category")
	if c.set && len(c.text) <= model.MaxNameLength { // bounds the work of quoting
		err = value.Errorf("22023", "input %q of the model has the unknown category %q",
			e.model.Spec().Inputs[c.input].Name, c.text)
	}
	return err.WithHint("Train the model again with that category, or replace it with CASE. A model " +
		"that is trained WITH (unknown_categories = 'null') takes an unknown text for NULL.")
}

// loadText appends the code of a text to the row.
func (e *evaluator) loadText(text string) {
	input := len(e.row)
	code := e.model.Code(input, text)
	if e.row = append(e.row, code); code == model.Unknown {
		e.unknown = category{true, input, text}
	}
	if e.model.Refuses(input, code) {
		e.refused = e.unknown
	}
}

// load appends up to limit values to the row, and returns how many there are.
func (e *evaluator) load(values []value.Datum, limit int) (n int) {
	for i := range values {
		switch d := &values[i]; {
		case d.Kind == value.Record:
			n += e.load(value.RecordValues(*d), limit-n)
		case d.Kind == value.Array && value.ArrayLen(*d) > limit-n:
			n += value.ArrayLen(*d)
		case d.Kind == value.Array:
			n += e.load(value.ArrayElems(*d), limit-n)
		case n >= limit:
			n++
		case d.Kind == value.Float8:
			e.row, n = append(e.row, d.F), n+1
		case d.Kind == value.Text:
			e.loadText(d.S)
			n++
		default:
			e.row, n = append(e.row, math.NaN()), n+1
		}
	}
	return n
}

func float8OrNull(f float64) value.Datum {
	if math.IsNaN(f) {
		return value.NullDatum
	}
	return value.NewFloat(value.Float8, f)
}

func (c modelCall) predict(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	e, err := c.evaluate(x, a[1:])
	if e == nil {
		return value.NullDatum, err
	}
	return float8OrNull(e.model.Scalar(e.out)), nil
}

func (c modelCall) predictAll(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	e, err := c.evaluate(x, a[1:])
	if e == nil {
		return value.NullDatum, err
	}
	elems := make([]value.Datum, len(e.out))
	for i, f := range e.out {
		elems[i] = float8OrNull(f)
	}
	return value.NewArray(value.Of(value.Float8), elems), nil
}

// predictWhy explains the output that predict selects: the likeliest class, the nearest centre, or
// else the first.
func (c modelCall) predictWhy(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	e, err := c.evaluate(x, a[2:])
	if e == nil || a[1].IsNull() || value.ArrayLen(a[1]) != len(e.row) {
		return value.NullDatum, err
	}
	output, result := 0, e.model.Scalar(e.out)
	if math.IsNaN(result) {
		return value.NullDatum, nil
	}
	if task := e.model.Spec().Task; task == model.Multiclass || task == model.Clustering {
		output = int(result)
	}
	work := e.model.ExplainWork(output) + int64(keyWork*(len(e.row)+1)+len(a[1].S)/keyBytes)
	if err := x.Prepay(work); err != nil {
		return value.NullDatum, err
	}
	parts := make([]float64, len(e.row))
	text := appendMember([]byte{'{'}, BaseKey, e.predictor.Explain(e.row, output, parts))
	for i, name := range value.ArrayElems(a[1]) {
		text = appendMember(append(text, ','), name.S, parts[i])
	}
	doc, err := value.ParseWideJSON(string(append(text, '}')))
	if err != nil {
		return value.NullDatum, err
	}
	return value.Datum{Kind: value.JSONB, S: doc}, nil
}

// appendMember appends a member of a JSON object. JSON has no number for NaN or infinity.
func appendMember(b []byte, key string, f float64) []byte {
	b = append(value.AppendQuotedJSON(b, key), ':')
	if math.IsNaN(f) || math.IsInf(f, 0) {
		return append(b, "null"...)
	}
	return strconv.AppendFloat(b, f, 'g', -1, 64)
}

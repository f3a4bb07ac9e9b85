package embedded

import (
	"math"
	"strconv"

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
)

// BaseKey is the key of the base value in the result of PredictWhy.
const BaseKey = "(base)"

var float8Array, textArray = fn.ArrayOf(value.Float8), fn.ArrayOf(value.Text)

func modelForm(name string, kinds []fn.Shape) *fn.Form {
	f := &fn.Form{Name: name, Args: kinds, Hidden: true, Nullable: true}
	f.Work = fn.Work{Steps: true, Prepaid: true}
	inputs := kinds[1:]
	switch {
	case name == Predict:
		f.Result, f.Scalar = value.Float8, predict
	case name == PredictAll:
		f.Result, f.Scalar = float8Array, predictAll
	case name == PredictWhy && len(inputs) > 0 && inputs[0] == textArray:
		f.Result, f.Scalar, inputs = value.JSONB, predictWhy, inputs[1:]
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
}

// evaluate runs the model on the given inputs. The result is nil if one of them is a NULL array.
func evaluate(x *fn.Context, inputs []value.Datum) (*evaluator, *value.Error) {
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
	e.row = e.row[:0]
	if got := e.load(inputs, want); got != want {
		if len(inputs) == 1 && inputs[0].IsNull() {
			return nil, nil
		}
		return nil, value.Errorf("22023", "the model has %d inputs, but received %d values", want, got)
	}
	e.predictor.Predict(e.row, e.out)
	return e, nil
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
			e.row, n = append(e.row, e.model.Code(len(e.row), d.S)), n+1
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

func predict(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	e, err := evaluate(x, a[1:])
	if e == nil {
		return value.NullDatum, err
	}
	return float8OrNull(e.model.Scalar(e.out)), nil
}

func predictAll(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	e, err := evaluate(x, a[1:])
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
func predictWhy(x *fn.Context, a []value.Datum) (value.Datum, *value.Error) {
	e, err := evaluate(x, a[2:])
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

package bind

import (
	"slices"
	"strconv"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/embedded"
	"weir/stream/model"
	"weir/stream/value"
)

var float8Type = value.Of(value.Float8)

// modelResults maps the functions of models to their result types.
var modelResults = map[string]value.Type{
	embedded.Predict:    float8Type,
	embedded.PredictAll: value.ArrayOf(float8Type),
	embedded.PredictWhy: value.Of(value.JSONB),
}

// namedModel is a model that a statement has named.
type namedModel struct {
	*catalog.Model
	name string
	// categorical is set if an input can have an unknown category.
	categorical bool
}

// findModel returns the function that stores the named model, or nil.
func (b *binder) findModel(schema, name string, at int) (*catalog.Function, error) {
	in := b.catalog
	if schema != "" {
		id, err := b.schema(schema, at)
		if err != nil {
			return nil, err
		}
		in = in.Within(id)
	}
	for _, f := range b.candidates(in, schema, name) {
		if f.IsModel() {
			return f, nil
		}
	}
	return nil, nil
}

// noModel returns the error for a model that does not exist.
func (b *binder) noModel(name string, at int) error {
	e := b.errorf(at, stateNoObject, "model %q does not exist", name)
	e.Hint = "SELECT * FROM weir_models lists the models."
	return e
}

// readyModel resolves the argument that names a model, and records the dependency on it.
func (b *binder) readyModel(n ast.Node) (*namedModel, error) {
	at := n.Location()
	var parts []string
	if ref, ok := n.(*ast.ColumnRef); ok {
		parts, _ = NameParts(ref.Fields)
	}
	if len(parts) == 0 || len(parts) > 2 {
		return nil, b.errorf(at, stateMismatch, "this argument must be the name of a model")
	}
	schema, name := "", parts[len(parts)-1]
	if len(parts) == 2 {
		schema = parts[0]
	}
	f, err := b.findModel(schema, name, at)
	if err != nil {
		return nil, err
	}
	if f == nil {
		return nil, b.noModel(name, at)
	}
	for _, o := range f.Options {
		b.Pay(len(o.Value) / 4)
	}
	m := f.Model()
	if m == nil {
		return nil, b.noModel(name, at)
	}
	if !m.Ready() {
		e := b.errorf(at, "55000", "model %q is still being trained", name)
		if e.Hint = "SELECT * FROM weir_models shows the progress."; !m.Training() {
			e.Message, e.Detail = txt.Sprintf("the training of model %q has failed", name), m.Failure
			e.Hint = "Train it again with CREATE OR REPLACE MODEL."
		}
		return nil, e
	}
	b.noteBinding(catalog.ClassFunction, schema, name, f.ID)
	b.callsUDF, b.runsBlobs = true, true
	return &namedModel{m, name, m.HasTexts() || f.Options.Get(catalog.OptionRequires) != ""}, nil
}

// modelCall binds predict(model, ...) and its relatives. ok is false for any other call. A user's
// function of the same name takes precedence, because it may be older.
func (b *binder) modelCall(f *ast.FuncCall, name string, c *exprContext) (
	s scalar, ok bool, err error,
) {
	list := Items(f.Args)
	if _, ok := modelResults[embedded.ModelPrefix+name]; !ok || !b.rules.Supports(feature.Models) ||
		len(list) == 0 {
		return s, false, nil
	}
	if len(f.Funcname.Items) == 1 && slices.ContainsFunc(b.candidates(b.catalog, "", name),
		func(o *catalog.Function) bool { return len(o.Args) >= len(list) }) {
		return s, false, nil
	}
	m, err := b.readyModel(list[0])
	if err != nil {
		return s, true, err
	}
	inputs, err := b.arrangeInputs(m, list[1:])
	if err != nil {
		return s, true, err
	}
	args, err := b.exprs(&ast.NodeList{Items: inputs}, c)
	if err != nil {
		return s, true, err
	}
	e, err := b.callModel(embedded.ModelPrefix+name, m, args, f.Location())
	if err == nil && embedded.ModelPrefix+name == embedded.Predict {
		e, err = b.classLabel(e, labelValues(m.Model), f.Location())
	}
	return scalar{expr: e, at: f.Location()}, true, err
}

// labelKind returns the type of the labels of a classifier, or Null if predict need not look them
// up.
func labelKind(m *catalog.Model) (kind value.Kind) {
	if m.Task != model.Multiclass && m.Task != model.Binary {
		return value.Null
	}
	for i, name := range m.Outputs {
		switch f, numeric := model.NumericLabel(name); {
		case !numeric:
			return value.Text
		case f != float64(i) && m.Task == model.Multiclass:
			kind = value.Float8
		}
	}
	return kind
}

// labelValues returns the results of predict by the number of the class, or nil if it returns what
// the model computes.
func labelValues(m *catalog.Model) (values []value.Datum) {
	if m.Labels == value.Null || m.Task != model.Multiclass {
		return nil
	}
	for _, name := range m.Outputs {
		d := value.NewText(name)
		if m.Labels == value.Float8 {
			f, _ := model.NumericLabel(name) // labelKind has accepted it
			d = value.NewFloat(value.Float8, f)
		}
		values = append(values, d)
	}
	return values
}

// classLabel returns the label of the class with the given number, or that itself if labels is nil.
func (b *binder) classLabel(number expr.Expr, labels []value.Datum, at int) (expr.Expr, error) {
	if labels == nil {
		return number, nil
	}
	position, err := b.apply(at, "+", scalar{expr: number},
		scalar{expr: expr.Const{D: value.NewFloat(value.Float8, 1), T: float8Type}})
	if err != nil {
		return nil, err
	}
	index, err := b.castTo(position, int4Type, true)
	if err != nil {
		return nil, err
	}
	t := value.Of(labels[0].Kind)
	return b.element(expr.Const{D: value.NewArray(t, labels), T: value.ArrayOf(t)}, index, at)
}

func withoutCasts(n ast.Node) ast.Node {
	n = StripParens(n)
	if cast, ok := n.(*ast.TypeCast); ok {
		return withoutCasts(cast.Arg)
	}
	return n
}

func foldASCII(name string) string {
	folded := []byte(name)
	for i, c := range folded {
		if 'A' <= c && c <= 'Z' {
			folded[i] += 'a' - 'A'
		}
	}
	return string(folded)
}

// callModel returns the call of a function of package embedded.
func (b *binder) callModel(function string, m *namedModel, args []scalar, at int) (
	expr.Expr, error,
) {
	inputs, err := b.modelInputs(m, args, at)
	if err != nil {
		return nil, err
	}
	call := &expr.Call{T: modelResults[function]}
	call.Args = []expr.Expr{&expr.Blob{Hash: m.Hash, Data: b.catalog.Blob(m.Hash)}}
	if function == embedded.PredictWhy {
		names := make([]value.Datum, len(m.Inputs))
		for i, in := range m.Inputs {
			names[i] = value.NewText(in.Name)
		}
		call.Args = append(call.Args,
			expr.Const{D: value.NewArray(textType, names), T: value.ArrayOf(textType)})
	}
	if len(call.Args)+len(inputs) > fn.MaxArgs {
		if inputs, err = packInputs(inputs); err != nil {
			return nil, b.positioned(at, err)
		}
	}
	call.Args = append(call.Args, inputs...)
	kinds := make([]fn.Shape, len(call.Args))
	for i, a := range call.Args {
		kinds[i] = fn.ShapeOf(a.Type())
	}
	if m.categorical && !b.rules.Has(legacy.UnknownCategoriesAreNull) {
		function += embedded.Checked
	}
	call.Fn = (&fn.Form{Name: function}).ID(kinds)
	b.PayExpr(call)
	return call, nil
}

// packInputs groups the inputs into records.
func packInputs(inputs []expr.Expr) (rows []expr.Expr, _ error) {
	for part := range slices.Chunk(inputs, fn.MaxArgs) {
		fields := make([]value.Field, len(part))
		for i, e := range part {
			fields[i] = value.Field{Name: "f" + strconv.Itoa(i+1), Type: e.Type()}
		}
		t, err := value.RecordOf(fields)
		if err != nil {
			return nil, err
		}
		rows = append(rows, &expr.Row{Args: part, T: t})
	}
	return rows, nil
}

// modelInputs converts the arguments to the types of a model's inputs. A single array can stand for
// the inputs if all are numbers.
func (b *binder) modelInputs(m *namedModel, args []scalar, at int) ([]expr.Expr, error) {
	if len(args) == 1 && args[0].typ().Kind == value.Array && args[0].typ().Elem.IsNumber() &&
		!slices.ContainsFunc(m.Inputs, func(in catalog.Argument) bool { return in.Type != float8Type }) {
		e, err := b.coerceImplicit(args[0], value.ArrayOf(float8Type))
		return []expr.Expr{e}, err
	}
	if len(args) != len(m.Inputs) {
		return nil, b.inputsError(at, "model %q has %d inputs, not %d", m.name, len(m.Inputs), len(args))
	}
	out := make([]expr.Expr, len(args))
	for i, a := range args {
		in, err := m.Inputs[i], error(nil)
		switch kind := a.typ().Kind; {
		case a.untyped() || in.Type.Kind == value.Text && kind == value.Text:
			out[i], err = b.coerceImplicit(a, in.Type)
		case in.Type == float8Type && isFeature(a.typ()):
			out[i], err = b.feature(a)
		default:
			err = b.errorf(a.at, stateMismatch, "input %q of model %q has type %s, not %s",
				in.Name, m.name, in.Type, a.typ())
		}
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// isFeature reports whether Feature accepts a type.
func isFeature(t value.Type) bool { return t.Kind.IsNumber() || t.Kind == value.Bool }

// feature converts a number or a boolean to float8.
func (b *binder) feature(s scalar) (e expr.Expr, err error) {
	if s.typ().Kind == value.Bool {
		if s.expr, err = b.castTo(s, int4Type, true); err != nil {
			return nil, err
		}
	}
	return b.castTo(s, float8Type, true)
}

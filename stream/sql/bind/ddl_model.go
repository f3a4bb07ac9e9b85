package bind

import (
	"bytes"
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/fn/embedded"
	"weir/stream/fn/library"
	"weir/stream/model"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

const hintImportModel = "weir model import converts the files of XGBoost, LightGBM and ONNX."

// defineModel binds CREATE MODEL. query is nil for an imported model.
func (b *binder) defineModel(s *parse.CreateModel, query *ast.SelectStmt) (
	*statement.CreateModel, error,
) {
	if !b.rules.Supports(feature.Models) {
		return nil, b.needsVersion3(b.raw.Offset, "CREATE MODEL")
	}
	schema, err := b.creationSchema(s.Name.Schema, s.Name.At)
	if err != nil {
		return nil, err
	}
	if schema == catalog.Temporary {
		return nil, b.unsupported(s.Name.At, "a temporary model is",
			"Create a permanent model, and drop it when you no longer need it.")
	}
	f := &catalog.Function{
		Schema: schema, Name: s.Name.Name, Owner: b.opts.Role, SQL: b.raw.Canonical,
		Result: value.Of(value.Bytea), Functions: library.Version,
	}
	st := &statement.CreateModel{CreateFunction: statement.CreateFunction{Function: f}}
	if err := b.catalog.CheckNewFunction(f, true); err != nil {
		return nil, b.positioned(s.Name.At, err)
	}
	old := b.catalog.SameFunction(f)
	switch {
	case old == nil:
	case !old.IsModel():
		return nil, b.errorf(s.Name.At, "42723", "function %s already exists", old.Signature())
	case s.IfNotExists:
		b.notice(stateDuplicateTable, "model \""+f.Name+"\" already exists, skipping", "")
		st.Exists = true
		return st, nil
	case !s.Replace:
		return nil, b.errorf(s.Name.At, "42710", "model %q already exists", f.Name)
	default:
		st.Replaces = old.ID
	}
	var m *catalog.Model
	if query != nil {
		m, err = b.trainedModel(s, query, st)
	} else {
		m, err = b.importedModel(s, f, old)
	}
	if err != nil {
		return nil, err
	}
	f.Options = b.withBindings(f.Options, nil)
	SetModel(f, m)
	return st, nil
}

// SetModel stores m in f, whose body becomes the reference that keeps the model's blob.
func SetModel(f *catalog.Function, m *catalog.Model) {
	f.SetModel(m)
	if f.Body = expr.AppendExpr(nil, expr.Const{T: f.Result}); m.Ready() {
		f.Body = expr.AppendExpr(nil, &expr.Blob{Hash: m.Hash})
	}
}

// importedModel binds CREATE MODEL ... FROM, which f will store. old is the model that it replaces,
// or nil.
func (b *binder) importedModel(s *parse.CreateModel, f, old *catalog.Function) (
	*catalog.Model, error,
) {
	if len(s.Options) > 0 {
		return nil, b.errorf(s.Options[0].Name.At, stateBadParameter,
			"an imported model has no option %q", s.Options[0].Name.Name)
	}
	data, err := b.blob(s.Hash.Name, s.Hash.At)
	if err != nil {
		return nil, err
	}
	b.Pay(cost.Unit * int(model.DecodeWork(len(data.Bytes()))))
	if b.rules.Has(legacy.TextLabelsBecomeNumbers) &&
		!bytes.HasPrefix(data.Bytes(), []byte(model.Magic)) {
		return nil, b.legacyNotAModel(data, s.Hash.At)
	}
	decoded, err := embedded.Model(data)
	if err != nil {
		e := b.errorf(s.Hash.At, stateBadParameter, "blob %s is not a model: %v", data.Hash(), err)
		e.Hint = hintImportModel
		return nil, e
	}
	if decoded.Requires() && !b.rules.Has(legacy.UnknownCategoriesAreNull) {
		f.Options = f.Options.With(catalog.OptionRequires, "true")
	}
	m := new(catalog.Model)
	m.Describe(decoded)
	b.chooseLabels(m, old, decoded.Spec().TextLabels)
	if err := b.nameModelInputs(m, s.Inputs); err != nil {
		return nil, err
	}
	return m, b.modelOutputs(m, s.Outputs)
}

// chooseLabels decides whether predict returns the labels of an imported model. It does not if the
// model replaces one that hid its labels, because the callers of that one expect numbers.
func (b *binder) chooseLabels(m *catalog.Model, old *catalog.Function, textLabels bool) {
	hidesLabels := func(m *catalog.Model) bool {
		return m != nil && m.Task == model.Multiclass && m.Labels == value.Null &&
			labelKind(m) != value.Null
	}
	if !b.rules.Has(legacy.PredictReturnsClassNumber) {
		if hidesLabels(m) && old != nil && hidesLabels(old.Model()) {
			b.notice("01000", "predict returns the number of a class of this model, from 0, and not "+
				"its label", "So did the model that it replaces. A new model returns labels.")
			return
		}
		if m.Labels = labelKind(m); textLabels {
			m.Labels = value.Text
		}
	}
	// A model of format 1 does not say that labels such as '1' are texts, but its predecessor does.
	if old != nil {
		if was := old.Model(); was != nil && was.Labels == value.Text && was.Task == m.Task &&
			slices.Equal(was.Outputs, m.Outputs) {
			m.Labels = value.Text
		}
	}
}

// nameModelInputs applies the names that INPUT declares, and checks that all names are distinct.
func (b *binder) nameModelInputs(m *catalog.Model, declared []parse.ModelColumn) error {
	if declared != nil && len(declared) != len(m.Inputs) {
		return b.errorf(declared[0].Name.At, "42P13", "the model has %d inputs, but INPUT declares %d",
			len(m.Inputs), len(declared))
	}
	positions := map[string]int{}
	for i, in := range m.Inputs {
		positions[in.Name] = i
	}
	for i, c := range declared {
		t, err := b.typeName(c.Type)
		if err != nil {
			return err
		}
		in := &m.Inputs[i]
		if at, named := positions[c.Name.Name]; named && c.Name.Name != in.Name {
			return b.errorf(c.Name.At, "42P13", "%q is input %d of the model, but is declared as input %d",
				c.Name.Name, at+1, i+1)
		}
		numeric := isFeature(t)
		if numeric != (in.Type.Kind == value.Float8) || !numeric && t.Kind != value.Text {
			return b.errorf(c.Name.At, stateMismatch, "input %d of the model has type %s, not %s",
				i+1, in.Type, t)
		}
		in.Name = c.Name.Name
	}
	seen := map[string]bool{embedded.BaseKey: true}
	for _, in := range m.Inputs {
		if seen[in.Name] {
			e := b.errorf(0, stateDuplicateColumn, "the input name %q is not unique", in.Name)
			e.Hint = "Name the inputs with INPUT (...)."
			return e
		}
		seen[in.Name] = true
	}
	return nil
}

// modelOutputs records the columns that OUTPUT declares: one for the result of predict, an array of
// all outputs, or one for each output.
func (b *binder) modelOutputs(m *catalog.Model, declared []parse.ModelColumn) error {
	if len(declared) > 1 && len(declared) != len(m.Outputs) {
		return b.errorf(declared[0].Name.At, "42P13", "the model has %d outputs, but OUTPUT declares %d",
			len(m.Outputs), len(declared))
	}
	for _, c := range declared {
		t, err := b.typeName(c.Type)
		if err != nil {
			return err
		}
		kind, single := t.Kind, len(declared) == 1
		if kind == value.Array && single {
			kind = t.Elem
		}
		index := single && (m.Task == model.Multiclass || m.Task == model.Clustering)
		integer := index && t.Kind.IsInteger() && (m.Labels != value.Float8 || classValues(m) != nil)
		text := index && t.Kind == value.Text && m.Labels == value.Text
		if kind != value.Float8 && kind != value.Float4 && !integer && !text {
			return b.errorf(c.Name.At, stateMismatch,
				"output %q must be a float8 or float4, not %s", c.Name.Name, t)
		}
		if b.PaySearch(len(m.Columns)); slices.ContainsFunc(m.Columns,
			func(o catalog.Argument) bool { return o.Name == c.Name.Name }) {
			return b.errorf(c.Name.At, stateDuplicateColumn, "output %q is declared twice",
				c.Name.Name)
		}
		m.Columns = append(m.Columns, catalog.Argument{Name: c.Name.Name, Type: b.plainType(t)})
	}
	return nil
}

// dropModel binds DROP MODEL.
func (b *binder) dropModel(s *parse.DropModel) (statement.Statement, error) {
	if !b.rules.Supports(feature.Models) {
		return nil, b.needsVersion3(b.raw.Offset, "DROP MODEL")
	}
	st := new(statement.DropModel)
	for _, n := range s.Names {
		switch f, err := b.findModel(n.Schema, n.Name, n.At); {
		case err != nil:
			return nil, err
		case f != nil:
			st.Functions = append(st.Functions, f.ID)
		case !s.IfExists:
			return nil, b.noModel(n.Name, n.At)
		default:
			b.notice("00000", "model \""+n.Name+"\" does not exist, skipping", "")
		}
	}
	if len(st.Functions) == 0 {
		return st, nil
	}
	err := b.dropFunctionUsers(&st.DropFunction, s.Cascade)
	if err != nil && len(st.Functions) == 1 {
		b.asError(err).Message = "cannot drop model \"" + b.catalog.FunctionByID(st.Functions[0]).Name +
			"\" because other objects depend on it"
	}
	return st, err
}

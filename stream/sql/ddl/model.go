package ddl

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/fn/embedded"
	"weir/stream/fn/library"
	"weir/stream/model"
	"weir/stream/sql/call"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// CreateModel binds CREATE MODEL. query is nil for an imported model.
func (b *Binder) CreateModel(s *parse.CreateModel, query *ast.SelectStmt) (
	*statement.CreateModel, error,
) {
	if !b.Options.Models {
		return nil, b.NeedsVersion3(b.Raw.Offset, "CREATE MODEL")
	}
	schema, err := b.CreationSchema(s.Name.Schema, s.Name.At)
	if err != nil {
		return nil, err
	}
	if schema == catalog.Temporary {
		return nil, b.Unsupported(s.Name.At, "a temporary model is", "")
	}
	f := &catalog.Function{
		Schema: schema, Name: s.Name.Name, Owner: b.Options.Role, SQL: b.Raw.Canonical,
		Result: value.Of(value.Bytea), Functions: library.Version,
	}
	st := &statement.CreateModel{CreateFunction: statement.CreateFunction{Function: f}}
	if err := b.Catalog.CheckNewFunction(f, true); err != nil {
		return nil, b.At(s.Name.At, err)
	}
	switch old := b.Catalog.SameFunction(f); {
	case old == nil:
	case !old.IsModel():
		return nil, b.Errorf(s.Name.At, "42723", "function %s already exists", old.Signature())
	case s.IfNotExists:
		b.Notice(scope.StateDuplicateTable, "model \""+f.Name+"\" already exists, skipping", "")
		st.Exists = true
		return st, nil
	case !s.Replace:
		return nil, b.Errorf(s.Name.At, "42710", "model %q already exists", f.Name)
	default:
		st.Replaces = old.ID
	}
	var m *catalog.Model
	if query != nil {
		m, err = b.trainedModel(s, query, st)
	} else {
		m, err = b.importedModel(s)
	}
	if err != nil {
		return nil, err
	}
	f.Options = b.WithBindings(f.Options, nil)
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

func (b *Binder) importedModel(s *parse.CreateModel) (*catalog.Model, error) {
	if len(s.Options) > 0 {
		return nil, b.Errorf(s.Options[0].Name.At, scope.StateBadParameter,
			"an imported model has no option %q", s.Options[0].Name.Name)
	}
	data, err := b.Blob(s.Hash.Name, s.Hash.At)
	if err != nil {
		return nil, err
	}
	b.Pay(cost.Unit * int(model.DecodeWork(len(data.Bytes()))))
	decoded, err := embedded.Model(data)
	if err != nil {
		e := b.Errorf(s.Hash.At, scope.StateBadParameter, "blob %s is not a model: %v", data.Hash(), err)
		e.Hint = "weir model import converts the files of XGBoost, LightGBM and ONNX."
		return nil, e
	}
	m := new(catalog.Model)
	m.Describe(decoded)
	if err := b.modelInputs(m, s.Inputs); err != nil {
		return nil, err
	}
	return m, b.modelOutputs(m, s.Outputs)
}

// modelInputs applies the names that INPUT declares, and checks that all names are distinct.
func (b *Binder) modelInputs(m *catalog.Model, declared []parse.ModelColumn) error {
	if declared != nil && len(declared) != len(m.Inputs) {
		return b.Errorf(declared[0].Name.At, "42P13", "the model has %d inputs, but INPUT declares %d",
			len(m.Inputs), len(declared))
	}
	positions := map[string]int{}
	for i, in := range m.Inputs {
		positions[in.Name] = i
	}
	for i, c := range declared {
		t, err := b.TypeName(c.Type)
		if err != nil {
			return err
		}
		in := &m.Inputs[i]
		if at, named := positions[c.Name.Name]; named && c.Name.Name != in.Name {
			return b.Errorf(c.Name.At, "42P13", "%q is input %d of the model, but is declared as input %d",
				c.Name.Name, at+1, i+1)
		}
		numeric := call.IsFeature(t)
		if numeric != (in.Type.Kind == value.Float8) || !numeric && t.Kind != value.Text {
			return b.Errorf(c.Name.At, scope.StateMismatch, "input %d of the model has type %s, not %s",
				i+1, in.Type, t)
		}
		in.Name = c.Name.Name
	}
	seen := map[string]bool{embedded.BaseKey: true}
	for _, in := range m.Inputs {
		if seen[in.Name] {
			e := b.Errorf(0, scope.StateDuplicateColumn, "the input name %q is not unique", in.Name)
			e.Hint = "Name the inputs with INPUT (...)."
			return e
		}
		seen[in.Name] = true
	}
	return nil
}

// modelOutputs records the columns that OUTPUT declares: one for the result of predict, an array of
// all outputs, or one for each output.
func (b *Binder) modelOutputs(m *catalog.Model, declared []parse.ModelColumn) error {
	if len(declared) > 1 && len(declared) != len(m.Outputs) {
		return b.Errorf(declared[0].Name.At, "42P13", "the model has %d outputs, but OUTPUT declares %d",
			len(m.Outputs), len(declared))
	}
	for _, c := range declared {
		t, err := b.TypeName(c.Type)
		if err != nil {
			return err
		}
		kind, single := t.Kind, len(declared) == 1
		if kind == value.Array && single {
			kind = t.Elem
		}
		index := single && (m.Task == model.Multiclass || m.Task == model.Clustering)
		if kind != value.Float8 && kind != value.Float4 && !(index && t.Kind.IsInteger()) {
			return b.Errorf(c.Name.At, scope.StateMismatch,
				"output %q must be a float8 or float4, not %s", c.Name.Name, t)
		}
		if b.PaySearch(len(m.Columns)); slices.ContainsFunc(m.Columns,
			func(o catalog.Argument) bool { return o.Name == c.Name.Name }) {
			return b.Errorf(c.Name.At, scope.StateDuplicateColumn, "output %q is declared twice",
				c.Name.Name)
		}
		m.Columns = append(m.Columns, catalog.Argument{Name: c.Name.Name, Type: b.plainType(t)})
	}
	return nil
}

// DropModel binds DROP MODEL.
func (b *Binder) DropModel(s *parse.DropModel) (statement.Statement, error) {
	if !b.Options.Models {
		return nil, b.NeedsVersion3(b.Raw.Offset, "DROP MODEL")
	}
	st := new(statement.DropModel)
	for _, n := range s.Names {
		switch f, err := b.FindModel(n.Schema, n.Name, n.At); {
		case err != nil:
			return nil, err
		case f != nil:
			st.Functions = append(st.Functions, f.ID)
		case !s.IfExists:
			return nil, b.NoModel(n.Name, n.At)
		default:
			b.Notice("00000", "model \""+n.Name+"\" does not exist, skipping", "")
		}
	}
	if len(st.Functions) == 0 {
		return st, nil
	}
	err := b.dropFunctionUsers(&st.DropFunction, s.Cascade)
	if err != nil && len(st.Functions) == 1 {
		b.AsError(err).Message = "cannot drop model \"" + b.Catalog.FunctionByID(st.Functions[0]).Name +
			"\" because other objects depend on it"
	}
	return st, err
}

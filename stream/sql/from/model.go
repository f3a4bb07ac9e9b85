package from

import (
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/embedded"
	"weir/stream/model"
	"weir/stream/plan"
	"weir/stream/sql/call"
	"weir/stream/sql/parse"
	"weir/stream/sql/scope"
	"weir/stream/sql/unnest"
	"weir/stream/value"
)

// modelParameters lists the parameters of Flink's table functions for models. Only task is
// optional.
var modelParameters = map[string][]string{
	"ml_predict":  {"input", "model", "args"},
	"ml_evaluate": {"input", "model", "label", "args", "task"},
}

// modelQuery holds the bound arguments of ML_PREDICT or ML_EVALUATE.
type modelQuery struct {
	windowInput
	at       int
	model    *call.Model
	scope    *scope.Scope // of the input
	features []scope.Scalar
}

// callsModel reports whether f is ML_PREDICT or ML_EVALUATE, rather than a user's function.
func (b *Binder) callsModel(f *ast.FuncCall) bool {
	return f != nil && b.Options.Models && len(f.Funcname.Items) == 1 &&
		modelParameters[scope.LastPart(f.Funcname)] != nil &&
		len(b.Candidates(b.Catalog, "", scope.LastPart(f.Funcname))) == 0
}

// fromModel binds ML_PREDICT(t, m, DESCRIPTOR(features)) and
// ML_EVALUATE(t, m, DESCRIPTOR(label), DESCRIPTOR(features) [, task]).
func (b *Binder) fromModel(f *unnest.FromList, n *ast.RangeFunction) (*scope.Scope, error) {
	q, name := modelQuery{at: n.Location()}, scope.LastPart(functionOf(n).Funcname)
	if n.Lateral || n.Ordinality || scope.HasItems(n.ColDefList) {
		return nil, b.Unsupported(q.at, "this use of "+strings.ToUpper(name)+" is", "")
	}
	if err := b.CheckPlainCall(functionOf(n)); err != nil {
		return nil, err
	}
	args, err := b.modelArguments(functionOf(n), name)
	if err != nil {
		return nil, err
	}
	if q.windowInput, err = b.windowInput(args["input"], name); err != nil {
		return nil, err
	}
	if q.model, err = b.ReadyModel(args["model"]); err != nil {
		return nil, err
	}
	q.scope = new(unnest.FromList).AddItem(q.node, q.table, q.names, q.at)
	if q.features, err = b.descriptor(q.scope, args["args"]); err != nil {
		return nil, err
	}
	if err := b.CheckInputOrder(q.model, scope.Items(args["args"].(*ast.FuncCall).Args)); err != nil {
		return nil, err
	}
	var out plan.Node
	var names []string
	if name == "ml_predict" {
		out, names, err = b.predictions(&q)
	} else {
		out, names, err = b.metrics(&q, args["label"], args["task"])
	}
	if err != nil {
		return nil, err
	}
	return b.addAliased(f, out, q.table, names, n.Alias, q.at)
}

// modelArguments returns the arguments of a call by parameter name.
func (b *Binder) modelArguments(f *ast.FuncCall, name string) (map[string]ast.Node, error) {
	params, args := modelParameters[name], map[string]ast.Node{}
	wrong := func() error {
		e := b.Errorf(f.Location(), "42883", "%s takes the arguments %s", strings.ToUpper(name),
			strings.ToUpper(strings.Join(params, ", ")))
		e.Hint = "For example: ML_PREDICT(TABLE t, MODEL m, DESCRIPTOR(a, b)). CONFIG is not supported."
		return e
	}
	for i, n := range scope.Items(f.Args) {
		if named, ok := n.(*ast.NamedArgExpr); ok {
			i, n = slices.Index(params, named.Name), named.Arg
		}
		if i < 0 || i >= len(params) || args[params[i]] != nil {
			return nil, wrong()
		}
		args[params[i]] = n
	}
	if slices.ContainsFunc(params, func(p string) bool { return args[p] == nil && p != "task" }) {
		return nil, wrong()
	}
	return args, nil
}

// descriptor resolves the columns in DESCRIPTOR(a, b).
func (b *Binder) descriptor(sc *scope.Scope, n ast.Node) (out []scope.Scalar, _ error) {
	f, ok := n.(*ast.FuncCall)
	if !ok || scope.LastPart(f.Funcname) != "descriptor" {
		return nil, b.Errorf(n.Location(), scope.StateMismatch, "expected DESCRIPTOR(column, ...)")
	}
	for _, item := range scope.Items(f.Args) {
		ref, ok := item.(*ast.ColumnRef)
		if !ok {
			return nil, b.Errorf(item.Location(), scope.StateMismatch, "DESCRIPTOR lists only columns")
		}
		s, err := b.Find(sc, ref)
		if err != nil {
			return nil, err
		}
		out = append(out, s)
	}
	return out, nil
}

// predictions returns the input followed by the model's output columns. As in Flink, an output
// whose name the input has gets a number appended.
func (b *Binder) predictions(q *modelQuery) (plan.Node, []string, error) {
	columns := q.model.Columns
	if columns == nil {
		columns = []catalog.Argument{{Name: "prediction", Type: value.Of(value.Float8)}}
		if q.model.Task == model.Regression && len(q.model.Outputs) > 1 {
			columns[0].Type = value.ArrayOf(columns[0].Type)
		}
	}
	p, names := scope.ProjectFirst(q.node, len(q.names)), slices.Clone(q.names)
	for i, c := range columns {
		function := embedded.Predict
		if len(columns) > 1 || c.Type.Kind == value.Array {
			function = embedded.PredictAll
		}
		e, err := b.CallModel(function, q.model, q.features, q.at)
		if err == nil && len(columns) > 1 {
			e, err = b.element(e, expr.Const{D: value.NewInt4(int32(i + 1)), T: scope.Int4Type}, q.at)
		}
		if err == nil {
			e, err = b.CastTo(scope.Scalar{Expr: e, At: q.at}, c.Type, true)
		}
		if err != nil {
			return nil, nil, err
		}
		name := c.Name
		for k := 0; slices.Contains(names, name); k++ {
			b.PaySearch(len(names))
			name = c.Name + strconv.Itoa(k)
		}
		names = append(names, name)
		p.Exprs, p.Names, p.Hide = append(p.Exprs, e), append(p.Names, name), append(p.Hide, false)
	}
	return p, names, nil
}

func (b *Binder) element(array, index expr.Expr, at int) (expr.Expr, error) {
	s, err := b.Apply(at, "[]", scope.Scalar{Expr: array, At: at},
		scope.Scalar{Expr: index, At: at})
	return s.Expr, err
}

// The metrics of ML_EVALUATE over the relation scored, with the label y and the prediction p. Rows
// in which either is NULL are not counted. Each query ends with the map that Flink returns.
const (
	regressionMetrics = `SELECT *, jsonb_build_object('MAE', mae, 'MSE', mse, 'RMSE', rmse,
			'MAPE', mape, 'R2', r2) AS result
		FROM (SELECT count(*) AS rows, avg(abs(y - p)) AS mae, avg((y - p) * (y - p)) AS mse,
			sqrt(avg((y - p) * (y - p))) AS rmse, avg(abs((y - p) / nullif(y, 0))) AS mape,
			1 - avg((y - p) * (y - p)) / nullif(var_pop(y), 0) AS r2
			FROM scored WHERE y IS NOT NULL AND p IS NOT NULL) m`
	binaryMetrics = `SELECT *, jsonb_build_object('Accuracy', accuracy, 'Precision', "precision",
			'Recall', recall, 'F1', f1) AS result
		FROM (SELECT count(*) AS rows, avg((y = p)::int::float8) AS accuracy,
			avg((y = 1)::int::float8) FILTER (WHERE p = 1) AS "precision",
			avg(p) FILTER (WHERE y = 1) AS recall,
			2 * count(*) FILTER (WHERE y = 1 AND p = 1)::float8 /
				nullif(count(*) FILTER (WHERE y = 1) + count(*) FILTER (WHERE p = 1), 0) AS f1
			FROM (SELECT y, (p > THRESHOLD)::int::float8 AS p FROM scored) c
			WHERE y IS NOT NULL AND p IS NOT NULL) m`
	multiclassMetrics = `SELECT *, jsonb_build_object('Accuracy', accuracy) AS result
		FROM (SELECT count(*) AS rows, avg((y = p)::int::float8) AS accuracy
			FROM scored WHERE y IS NOT NULL AND p IS NOT NULL) m`
	clusteringMetrics = `SELECT *, jsonb_build_object('Inertia', inertia) AS result
		FROM (SELECT count(p) AS rows, sum(y[p::int + 1] * y[p::int + 1]) AS inertia FROM scored) m`
)

// metricsQuery returns the query that evaluates a model, and the name of its task in Flink. A
// network that ends in a sigmoid is imported as a regression, so the task can ask to treat it as a
// classifier.
func metricsQuery(m *catalog.Model, asked string) (query, task string) {
	switch {
	case m.Task == model.Regression && asked != "classification":
		return regressionMetrics, "regression"
	case m.Task == model.Clustering:
		return clusteringMetrics, "clustering"
	case m.Task == model.Multiclass:
		return multiclassMetrics, "classification"
	case m.Margin:
		return strings.Replace(binaryMetrics, "THRESHOLD", "0", 1), "classification"
	}
	return strings.Replace(binaryMetrics, "THRESHOLD", "0.5", 1), "classification"
}

// metrics returns the single row of ML_EVALUATE.
func (b *Binder) metrics(q *modelQuery, label, task ast.Node) (plan.Node, []string, error) {
	asked, _ := scope.SettingText(task)
	text, own := metricsQuery(q.model.Model, strings.ToLower(asked))
	if task != nil && !strings.EqualFold(asked, own) {
		return nil, nil, b.Errorf(task.Location(), scope.StateBadParameter,
			"the task of model %q is '%s'", q.model.Name, own)
	}
	y, err := b.label(q, label)
	if err != nil {
		return nil, nil, err
	}
	p, err := b.predictedLabel(q)
	if err != nil {
		return nil, nil, err
	}
	raw, err := parse.PlainQuery(text, b.Meter)
	if err != nil {
		return nil, nil, err
	}
	parse.Visit(raw.Tree, func(n ast.Node) bool {
		n.SetLocation(0) // offsets would refer to the statement's text
		return true
	})
	names := []string{"y", "p"}
	defer func(outer *scope.WithQuery) { b.With = outer }(b.With)
	b.With = &scope.WithQuery{
		Name: "scored", Cols: names,
		Node: &plan.Project{Input: q.node, Exprs: []expr.Expr{y, p}, Names: names},
	}
	return b.Sources.Rows(raw.Tree.(*ast.SelectStmt))
}

// label returns the label of a row. Clustering has none, and needs the distances instead.
func (b *Binder) label(q *modelQuery, descriptor ast.Node) (expr.Expr, error) {
	columns, err := b.descriptor(q.scope, descriptor)
	switch at := descriptor.Location(); {
	case err != nil:
		return nil, err
	case q.model.Task == model.Clustering && len(columns) == 0:
		return b.CallModel(embedded.PredictAll, q.model, q.features, q.at)
	case q.model.Task == model.Clustering:
		return nil, b.Errorf(at, scope.StateBadParameter, "clustering has no label: write DESCRIPTOR()")
	case q.model.Task == model.Regression && len(q.model.Outputs) > 1:
		return nil, b.Unsupported(at, "ML_EVALUATE of a model with several targets is", "")
	case len(columns) != 1 || !call.IsFeature(columns[0].Type()):
		return nil, b.Errorf(at, scope.StateMismatch,
			"the label must be one column with a number or a boolean")
	}
	y, err := b.Feature(columns[0])
	classes := classValues(q.model.Model)
	if err != nil || q.model.Task != model.Binary || classes == nil ||
		columns[0].Type().Kind == value.Bool {
		return y, err
	}
	second, err := b.Apply(q.at, "=", scope.Scalar{Expr: y},
		scope.Scalar{Expr: expr.Const{D: classes[0], T: y.Type()}})
	if err != nil {
		return nil, err
	}
	return b.Feature(second)
}

// classValues returns the labels that the outputs of a classifier stand for, such as -1 and 1 in an
// ONNX file. It returns nil unless all of them are integers.
func classValues(m *catalog.Model) (values []value.Datum) {
	for _, name := range m.Outputs {
		n, err := strconv.ParseInt(name, 10, 53)
		if err != nil {
			return nil
		}
		values = append(values, value.NewFloat(value.Float8, float64(n)))
	}
	return values
}

// predictedLabel returns the result of predict, but the label of a class instead of its position.
func (b *Binder) predictedLabel(q *modelQuery) (expr.Expr, error) {
	p, err := b.CallModel(embedded.Predict, q.model, q.features, q.at)
	classes := classValues(q.model.Model)
	if err != nil || q.model.Task != model.Multiclass || classes == nil {
		return p, err
	}
	t := p.Type()
	position, err := b.Apply(q.at, "+", scope.Scalar{Expr: p},
		scope.Scalar{Expr: expr.Const{D: value.NewFloat(value.Float8, 1), T: t}})
	if err == nil {
		p, err = b.CastTo(position, scope.Int4Type, true)
	}
	if err != nil {
		return nil, err
	}
	return b.element(expr.Const{D: value.NewArray(t, classes), T: value.ArrayOf(t)}, p, q.at)
}

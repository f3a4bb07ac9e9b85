package bind

import (
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/txt"
	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/embedded"
	"weir/stream/model"
	"weir/stream/plan"
	"weir/stream/sql/parse"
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
	model    *namedModel
	scope    *scope // of the input
	features []scalar
}

// callsModel reports whether f is ML_PREDICT or ML_EVALUATE, rather than a user's function.
func (b *binder) callsModel(f *ast.FuncCall) bool {
	return f != nil && b.rules.Supports(feature.Models) && len(f.Funcname.Items) == 1 &&
		modelParameters[LastPart(f.Funcname)] != nil &&
		len(b.candidates(b.catalog, "", LastPart(f.Funcname))) == 0
}

// fromModel binds ML_PREDICT(t, m, DESCRIPTOR(features)) and
// ML_EVALUATE(t, m, DESCRIPTOR(label), DESCRIPTOR(features) [, task]).
func (b *binder) fromModel(f *fromList, n *ast.RangeFunction) (*scope, error) {
	q, name := modelQuery{at: n.Location()}, LastPart(functionOf(n).Funcname)
	if n.Lateral || n.Ordinality || HasItems(n.ColDefList) {
		return nil, b.unsupported(q.at, "this use of "+txt.ToUpper(name)+" is",
			"Leave out LATERAL, WITH ORDINALITY and the column definition list.")
	}
	if err := b.checkPlainCall(functionOf(n)); err != nil {
		return nil, err
	}
	args, err := b.modelArguments(functionOf(n), name)
	if err != nil {
		return nil, err
	}
	if q.windowInput, err = b.windowInput(args["input"], name); err != nil {
		return nil, err
	}
	if q.model, err = b.readyModel(args["model"]); err != nil {
		return nil, err
	}
	q.scope = new(fromList).addItem(q.node, q.table, q.names, q.at)
	if q.features, err = b.descriptor(q.scope, args["args"]); err != nil {
		return nil, err
	}
	if err := b.checkInputOrder(q.model, Items(args["args"].(*ast.FuncCall).Args)); err != nil {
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
func (b *binder) modelArguments(f *ast.FuncCall, name string) (map[string]ast.Node, error) {
	params, args := modelParameters[name], map[string]ast.Node{}
	wrong := func() error {
		e := b.errorf(f.Location(), "42883", "%s takes the arguments %s", txt.ToUpper(name),
			txt.ToUpper(strings.Join(params, ", ")))
		e.Hint = "For example: ML_PREDICT(TABLE t, MODEL m, DESCRIPTOR(a, b)). CONFIG is not supported."
		return e
	}
	for i, n := range Items(f.Args) {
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
func (b *binder) descriptor(sc *scope, n ast.Node) (out []scalar, _ error) {
	f, ok := n.(*ast.FuncCall)
	if !ok || LastPart(f.Funcname) != "descriptor" {
		return nil, b.errorf(n.Location(), stateMismatch, "expected DESCRIPTOR(column, ...)")
	}
	for _, item := range Items(f.Args) {
		ref, ok := item.(*ast.ColumnRef)
		if !ok {
			return nil, b.errorf(item.Location(), stateMismatch, "DESCRIPTOR lists only columns")
		}
		s, err := b.findColumn(sc, ref)
		if err != nil {
			return nil, err
		}
		out = append(out, s)
	}
	return out, nil
}

// predictions returns the input followed by the model's output columns. As in Flink, an output
// whose name the input has gets a number appended.
func (b *binder) predictions(q *modelQuery) (plan.Node, []string, error) {
	columns := q.model.Columns
	if columns == nil {
		columns = []catalog.Argument{{Name: "prediction", Type: value.Of(value.Float8)}}
		if q.model.Task == model.Regression && len(q.model.Outputs) > 1 {
			columns[0].Type = value.ArrayOf(columns[0].Type)
		} else if q.model.Task == model.Multiclass && q.model.Labels == value.Text {
			columns[0].Type = textType
		}
	}
	p, names := projectFirst(q.node, len(q.names)), slices.Clone(q.names)
	for i, c := range columns {
		function := embedded.Predict
		if len(columns) > 1 || c.Type.Kind == value.Array {
			function = embedded.PredictAll
		}
		e, err := b.callModel(function, q.model, q.features, q.at)
		// A numeric column cannot hold a text label, and gets the number of its class.
		if err == nil && function == embedded.Predict &&
			(q.model.Labels != value.Text || c.Type.Kind == value.Text) {
			e, err = b.classLabel(e, labelValues(q.model.Model), q.at)
		}
		if err == nil && len(columns) > 1 {
			e, err = b.element(e, expr.Const{D: value.NewInt4(int32(i + 1)), T: int4Type}, q.at)
		}
		if err == nil {
			e, err = b.castTo(scalar{expr: e, at: q.at}, c.Type, true)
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

func (b *binder) element(array, index expr.Expr, at int) (expr.Expr, error) {
	s, err := b.apply(at, "[]", scalar{expr: array, at: at},
		scalar{expr: index, at: at})
	return s.expr, err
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
func (b *binder) metrics(q *modelQuery, label, task ast.Node) (plan.Node, []string, error) {
	asked, _ := settingText(task)
	text, own := metricsQuery(q.model.Model, txt.ToLower(asked))
	if task != nil && !strings.EqualFold(asked, own) {
		return nil, nil, b.errorf(task.Location(), stateBadParameter,
			"the task of model %q is '%s'", q.model.name, own)
	}
	y, err := b.label(q, label)
	if err != nil {
		return nil, nil, err
	}
	p, err := b.predictedLabel(q, y.Type())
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
	defer func(outer *withQuery) { b.with = outer }(b.with)
	b.with = &withQuery{
		name: "scored", cols: names,
		node: &plan.Project{Input: q.node, Exprs: []expr.Expr{y, p}, Names: names},
	}
	return b.rows(raw.Tree.(*ast.SelectStmt))
}

// label returns the label of a row. Clustering has none, and needs the distances instead.
func (b *binder) label(q *modelQuery, descriptor ast.Node) (expr.Expr, error) {
	columns, err := b.descriptor(q.scope, descriptor)
	switch at := descriptor.Location(); {
	case err != nil:
		return nil, err
	case q.model.Task == model.Clustering && len(columns) == 0:
		return b.callModel(embedded.PredictAll, q.model, q.features, q.at)
	case q.model.Task == model.Clustering:
		return nil, b.errorf(at, stateBadParameter, "clustering has no label: write DESCRIPTOR()")
	case q.model.Task == model.Regression && len(q.model.Outputs) > 1:
		return nil, b.unsupported(at, "ML_EVALUATE of a model with several targets is",
			"Compute the error of each target from ML_PREDICT.")
	case len(columns) == 1 && columns[0].typ().Kind == value.Text && q.model.Labels == value.Text:
		return b.textLabel(q, columns[0])
	case len(columns) != 1 || !isFeature(columns[0].typ()):
		return nil, b.errorf(at, stateMismatch,
			"the label must be one column with a number or a boolean")
	}
	y, err := b.feature(columns[0])
	classes := classValues(q.model.Model)
	if err != nil || q.model.Task != model.Binary || classes == nil ||
		columns[0].typ().Kind == value.Bool {
		return y, err
	}
	second, err := b.apply(q.at, "=", scalar{expr: y},
		scalar{expr: expr.Const{D: classes[0], T: y.Type()}})
	if err != nil {
		return nil, err
	}
	return b.feature(second)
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

// predictedLabel returns the prediction that a label of the given type is compared with. A number
// is the position of the class only if the classes are not numbers themselves.
func (b *binder) predictedLabel(q *modelQuery, label value.Type) (expr.Expr, error) {
	p, err := b.callModel(embedded.Predict, q.model, q.features, q.at)
	if err != nil || q.model.Task != model.Multiclass {
		return p, err
	}
	classes := classValues(q.model.Model)
	if label.Kind == q.model.Labels {
		classes = labelValues(q.model.Model)
	}
	return b.classLabel(p, classes, q.at)
}

// textLabel is like label for a column of texts. Only a classifier's outputs can be named by those.
func (b *binder) textLabel(q *modelQuery, column scalar) (expr.Expr, error) {
	y, err := b.castTo(column, textType, true)
	if err != nil || q.model.Task == model.Multiclass {
		return y, err
	}
	second, err := b.apply(q.at, "=", scalar{expr: y},
		scalar{expr: expr.Const{D: value.NewText(q.model.Outputs[0]), T: textType}})
	if err != nil {
		return nil, err
	}
	return b.feature(second)
}

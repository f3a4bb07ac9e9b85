package bind

import (
	"slices"
	"strconv"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol/feature"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn/embedded"
	"weir/stream/model/train"
	"weir/stream/plan"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// trainingOptions lists the options of each learning algorithm, besides those that all have.
var trainingOptions = map[train.Kind][]string{
	train.Linear:   {"label", "l2"},
	train.Logistic: {"label", "l2", "iterations"},
	train.KMeans:   {"clusters", "restarts", "iterations", "seed"},
	train.BoostedTrees: {
		"label", "task", "iterations", "learning_rate", "depth", "min_leaf_rows", "bins", "l2", "seed",
	},
}

// trainedModel binds the query and the options of CREATE MODEL ... AS into st, and returns the
// description of the untrained model.
func (b *binder) trainedModel(s *parse.CreateModel, q *ast.SelectStmt, st *statement.CreateModel) (
	*catalog.Model, error,
) {
	if declared := slices.Concat(s.Inputs, s.Outputs); len(declared) > 0 {
		return nil, b.unsupported(declared[0].Name.At, "INPUT or OUTPUT of a trained model is",
			"The columns of the query are its inputs.")
	}
	given, err := b.trainingOptions(s)
	if err != nil {
		return nil, err
	}
	rows, err := b.rootQuery(q)
	if err != nil {
		return nil, err
	}
	source, labelType, err := b.trainingRows(rows, given["label"])
	if err != nil {
		return nil, err
	}
	b.noteEnums(st.Function, rows.Schema())
	features := source.Names
	if _, supervised := given["label"]; supervised {
		features = features[:len(features)-1]
	}
	st.Training = train.Defaults(train.Kind(given["kind"].Value), features)
	st.Training.Classify = st.Training.Kind == train.BoostedTrees &&
		(labelType.Kind == value.Bool || labelType.Kind == value.Text)
	st.Training.TextLabels = labelType.Kind == value.Text &&
		!b.rules.Has(legacy.TextLabelsBecomeNumbers)
	for _, o := range s.Options {
		if !setTrainingOption(&st.Training, o) {
			return nil, b.errorf(o.Name.At, stateBadParameter, "invalid value for option %q: %q",
				o.Name.Name, o.Value)
		}
	}
	trainer, err := train.Start(st.Training)
	if err != nil {
		return nil, b.errorf(0, stateBadParameter, "%v", err)
	}
	_, most := trainer.Progress()
	m := &catalog.Model{Kind: string(st.Training.Kind), MaxPasses: int64(most)}
	if labelType.Kind == value.Text {
		m.Labels = value.Text
	}
	for i, name := range features {
		m.Inputs = append(m.Inputs,
			catalog.Argument{Name: name, Type: value.Of(source.Exprs[i].Type().Kind)})
	}
	st.Source, err = b.finishPlan(source)
	return m, err
}

// noteEnums records in a model the enums among the columns that it is trained on. It keeps their
// labels as texts, which cannot follow RENAME VALUE.
func (b *binder) noteEnums(f *catalog.Function, fields []plan.Field) {
	for _, c := range plan.Visible(fields) {
		if enum := b.enumOf(fields[c].Type); enum != nil {
			b.PaySearch(len(f.Options))
			f.Options = f.Options.With(catalog.OptionTrainedOn(enum.ID), "true")
		}
	}
}

// trainingOptions returns the options by name. It rejects those that the algorithm would ignore.
func (b *binder) trainingOptions(s *parse.CreateModel) (map[string]parse.ModelOption, error) {
	given := map[string]parse.ModelOption{}
	for _, o := range s.Options {
		if _, twice := given[o.Name.Name]; twice {
			return nil, b.errorf(o.Name.At, stateSyntax, "option %q is given twice", o.Name.Name)
		}
		given[o.Name.Name] = o
	}
	kind := given["kind"]
	known := trainingOptions[train.Kind(kind.Value)]
	if known == nil {
		return nil, b.errorf(kind.Name.At, stateBadParameter,
			"the option kind must be 'linear', 'logistic', 'kmeans' or 'boosted_trees'")
	}
	if !b.rules.Has(legacy.UnknownCategoriesAreNull) {
		known = append(slices.Clip(known), "unknown_categories")
	}
	for _, o := range s.Options {
		if o.Name.Name != "kind" && !slices.Contains(known, o.Name.Name) {
			e := b.errorf(o.Name.At, stateBadParameter, "kind '%s' has no option %q", kind.Value,
				o.Name.Name)
			e.Hint = "Its options are " + strings.Join(known, ", ") + "."
			return nil, e
		}
	}
	if slices.Contains(known, "label") && given["label"].Value == "" {
		return nil, b.errorf(kind.Name.At, stateBadParameter,
			"kind '%s' needs the option label, which names the column to predict", kind.Value)
	}
	return given, nil
}

// trainingRows converts the columns of a query to float8 or text, and moves the label, if any, to
// the end.
func (b *binder) trainingRows(rows plan.Node, label parse.ModelOption) (
	_ *plan.Project, labelType value.Type, _ error,
) {
	fields := rows.Schema()
	columns := plan.Visible(fields)
	if label.Value != "" {
		i := slices.IndexFunc(columns, func(c int) bool { return fields[c].Name == label.Value })
		if i < 0 {
			return nil, labelType, b.errorf(label.Name.At, stateNoColumn,
				"the query has no column %q", label.Value)
		}
		c := columns[i]
		columns, labelType = append(slices.Delete(columns, i, i+1), c), fields[c].Type
	}
	out := &plan.Project{Input: rows}
	for _, c := range columns {
		f := fields[c]
		if b.PaySearch(len(out.Names)); f.Name == embedded.BaseKey || slices.Contains(out.Names, f.Name) {
			return nil, labelType, b.errorf(0, stateDuplicateColumn,
				"column %q specified more than once", f.Name)
		}
		e, err := b.trainingColumn(f.Name, scalar{expr: ColumnAt(c, f.Type)})
		if err != nil {
			return nil, labelType, err
		}
		out.Exprs, out.Names = append(out.Exprs, e), append(out.Names, f.Name)
	}
	return out, labelType, nil
}

func (b *binder) trainingColumn(name string, column scalar) (expr.Expr, error) {
	t, accepted := column.typ(), "numbers or booleans"
	if isFeature(t) {
		return b.feature(column)
	}
	if b.rules.Supports(feature.TextTraining) {
		if accepted = "numbers, booleans or texts"; t.Kind == value.Text {
			return b.castTo(column, textType, true)
		}
	}
	e := b.errorf(0, stateMismatch, "column %q has type %s, but training needs %s", name, t, accepted)
	e.Hint = "Encode it in the query, for example as colour = 'red' AS is_red."
	return nil, e
}

// setTrainingOption reports whether the value has the right form. train.Start checks its range.
func setTrainingOption(to *train.Options, o parse.ModelOption) bool {
	var err error
	switch name := o.Name.Name; name {
	case "kind", "label":
	case "task":
		to.Classify = o.Value == "classification"
		return to.Classify || o.Value == "regression"
	case "unknown_categories":
		to.UnknownIsNull = o.Value == "null"
		return to.UnknownIsNull || o.Value == "error"
	case "seed":
		to.Seed, err = strconv.ParseUint(o.Value, 10, 64)
	case "l2":
		to.L2, err = strconv.ParseFloat(o.Value, 64)
	case "learning_rate":
		to.LearningRate, err = strconv.ParseFloat(o.Value, 64)
	default:
		var n int64
		n, err = strconv.ParseInt(o.Value, 10, 32)
		*map[string]*int{
			"iterations": &to.Iterations, "clusters": &to.Clusters, "restarts": &to.Restarts,
			"depth": &to.Depth, "min_leaf_rows": &to.MinLeafRows, "bins": &to.Bins,
		}[name] = int(n)
	}
	return err == nil
}

package bind

import (
	"slices"
	"strconv"
	"strings"

	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/value"
)

// visibleOnly projects away the hidden columns of n.
func visibleOnly(n plan.Node) plan.Node {
	p := &plan.Project{Input: n}
	for i, f := range n.Schema() {
		if !f.Hidden {
			p.Exprs = append(p.Exprs, ColumnAt(i, f.Type))
			p.Names = append(p.Names, f.Name)
		}
	}
	if len(p.Exprs) == len(n.Schema()) {
		return n
	}
	return p
}

// Filtered returns n filtered by the conjunction of conds, or n itself if there are none.
func Filtered(n plan.Node, conds []expr.Expr) plan.Node {
	if len(conds) == 0 {
		return n
	}
	return &plan.Filter{Input: n, Pred: allOf(conds)}
}

// Conjuncts splits a condition into the operands of its top-level ANDs.
func Conjuncts(e expr.Expr) []expr.Expr {
	a, ok := e.(*expr.And)
	if !ok {
		return []expr.Expr{e}
	}
	var out []expr.Expr
	for _, c := range a.Args {
		out = append(out, Conjuncts(c)...)
	}
	return out
}

// ScanOf returns a scan of all columns of a relation, including its hidden system columns.
func ScanOf(r *catalog.Relation) *plan.Scan {
	s := &plan.Scan{
		Relation: r.ID, Name: r.Name, Version: r.Version, AppendOnly: r.AppendOnly && !r.Corrected(),
		Stored: r.Stored(), Frozen: slices.Clone(r.Frozen),
	}
	for i, c := range r.RowSpace() {
		s.Columns = append(s.Columns, i)
		s.Fields = append(s.Fields, plan.Field{
			Name: c.Name, Type: c.Type, Hidden: c.Hidden || i >= len(r.Columns),
		})
	}
	s.Key = append(s.Key, r.Key...)
	if r.Events() {
		s.Key = []int{len(r.Columns) + catalog.HiddenOffset}
		s.Frozen = nil
		for _, w := range r.Marks() {
			s.Frozen = append(s.Frozen, w.Column)
		}
		slices.Sort(s.Frozen)
	}
	return s
}

// preProject builds the projection that computes the inputs of another node. Each distinct
// expression becomes one column.
type preProject struct {
	node   *plan.Project
	have   exprSet
	below  *plan.Project // see Shared; nil if it is not needed
	terms  exprSet       // the columns that below adds
	fields []plan.Field
}

func newPreProject(in plan.Node) *preProject {
	return &preProject{node: &plan.Project{Input: in}, fields: in.Schema()}
}

// column adds e to the projection if necessary and returns its index. A column reference keeps its
// own name.
func (p *preProject) column(e expr.Expr, name string) int {
	e = p.shareTerms(e)
	i, isNew := p.have.add(e)
	if !isNew {
		return i
	}
	if c, ok := e.(expr.Column); ok && c.Index < len(p.fields) {
		name = p.fields[c.Index].Name
	}
	p.node.Exprs, p.node.Names = append(p.node.Exprs, e), append(p.node.Names, name)
	return i
}

// unusedName returns name, with a numeric suffix if it is already taken.
func unusedName(name string, taken []string) string {
	if !slices.Contains(taken, name) {
		return name
	}
	numbered := map[string]bool{}
	for _, t := range taken {
		if strings.HasPrefix(t, name) {
			numbered[t] = true
		}
	}
	for i := 2; ; i++ {
		if out := name + "_" + strconv.Itoa(i); !numbered[out] {
			return out
		}
	}
}

func ColumnAt(i int, t value.Type) expr.Expr { return expr.Column{Index: i, T: t} }

// projectFirst returns a projection of the first width columns of n.
func projectFirst(n plan.Node, width int) *plan.Project {
	p := &plan.Project{Input: n}
	for i, f := range n.Schema()[:width] {
		p.Exprs = append(p.Exprs, ColumnAt(i, f.Type))
		p.Names = append(p.Names, f.Name)
		p.Hide = append(p.Hide, f.Hidden)
	}
	return p
}

// editableProjection returns a new projection with the columns of n. It copies a projection instead
// of covering it, so that volatile functions stay directly below the root's Sort.
func editableProjection(n plan.Node) *plan.Project {
	if p, ok := n.(*plan.Project); ok {
		return p.WithScalars(slices.Clone(p.Exprs)).(*plan.Project)
	}
	return projectFirst(n, plan.Width(n))
}

// distinct removes duplicate rows from n by grouping on all columns.
func distinct(n plan.Node) plan.Node {
	fields := n.Schema()
	out := &plan.Aggregate{Input: n, GroupBy: make([]int, len(fields))}
	for i, f := range fields {
		out.GroupBy[i] = i
		out.Names = append(out.Names, f.Name)
	}
	return out
}

// oneRow returns a single row without columns, which is the input of a query without FROM.
func oneRow() plan.Node { return &plan.Values{Rows: [][]value.Datum{{}}} }

// env returns the environment for evaluating expressions at bind time.
func (b *binder) env() fn.Env { return fn.Env{Meter: b.opts.Calls} }

// constantOf evaluates e. It reports false if e is not constant or its evaluation fails.
func (b *binder) constantOf(e expr.Expr) (value.Datum, bool) {
	d, constant, err := b.evalConstant(e)
	return d, constant && err == nil
}

func (b *binder) evalConstant(e expr.Expr) (d value.Datum, constant bool, err *value.Error) {
	if c, ok := e.(expr.Const); ok {
		return c.D, true, nil
	}
	b.PayExpr(e)
	if !expr.IsConst(e) || expr.Check(e, []value.Type{}) != nil {
		return value.Datum{}, false, nil
	}
	b.Times(decodePasses, func() { b.PayExpr(e) })
	b.PayPatterns(e)
	d, err = expr.EvalRow(e, nil, b.env())
	b.Pay(d.VarBytes() / 2)
	return d, true, err
}

// checkAssignedConstants returns the first data exception among the constant values of a new row.
// PostgreSQL raises it while planning, so the statement fails even if it changes no row.
func (b *binder) checkAssignedConstants(row ...expr.Expr) error {
	describing := b.opts.Args == nil && len(b.params) > 0 // all parameters are NULL
	if b.rules.Has(legacy.AssignedConstantsUnchecked) || describing {
		return nil
	}
	for _, e := range row {
		if _, _, err := b.evalConstant(e); err != nil && strings.HasPrefix(err.SQLState, "22") {
			return b.asError(err)
		}
	}
	return nil
}

// frozenTime returns the index of the first time column of a scan that has a watermark, or -1.
func frozenTime(s *plan.Scan) int {
	for i, frozen := range plan.Derive(s).Frozen {
		if frozen && isTime(s.Fields[i].Type) {
			return i
		}
	}
	return -1
}

func isTime(t value.Type) bool {
	return t.Kind == value.Timestamp || t.Kind == value.TimestampTZ
}

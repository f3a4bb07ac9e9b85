package template

import (
	"slices"

	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/volatile"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// Program is a row program: a statement that is evaluated a row at a time, and so can read its
// values from registers instead of having them in a copy of itself. It is immutable.
//
// It has a register for each constant that Fill would make. An execution loads those, and then runs
// Statement with them in fn.Env.Registers. If a row is not found by a key after all, and a circuit
// is needed, Fill accepts Statement and the registers.
type Program struct {
	// Statement has a variable for each register.
	Statement sql.Statement
	// Readings are those of its plan, if it is a query.
	Readings []plan.Reading

	// registers has the value of each: a variable as a column, or an operation over earlier registers.
	registers []expr.Expr
	ticks     int
}

// compileTicks is the price of compiling one node of an expression.
const compileTicks = 12

// Compile returns the program of a statement with variables, or nil if it needs a circuit. The
// caller must be inside m.Run.
func Compile(stmt sql.Statement, cat *catalog.Catalog, m *cost.Meter) *Program {
	if stmt = rowStatement(stmt, cat); stmt == nil {
		return nil
	}
	p := &Program{}
	compile := func(e expr.Expr) expr.Expr {
		m.Pay(compileTicks)
		p.ticks += nodeTicks
		if v := expr.VariableOf(e); v >= 0 {
			return p.addRegister(expr.Column{Index: v, T: e.Type()})
		}
		if foldsOverRegisters(e) {
			return p.addRegister(e)
		}
		return e
	}
	p.Statement = sql.MapExprs(stmt, func(e expr.Expr) expr.Expr { return expr.Rewrite(e, compile) },
		func(n plan.Node) plan.Node { return n })
	if q, ok := p.Statement.(*sql.Select); ok {
		p.Readings = plan.Readings(q.Plan)
	}
	return p
}

func (p *Program) addRegister(e expr.Expr) expr.Expr {
	p.registers = append(p.registers, e)
	return expr.NewVariable(volatile.Variable, len(p.registers)-1, e.Type())
}

// foldsOverRegisters is expr.IsFoldable for an expression in which registers stand for constants.
func foldsOverRegisters(e expr.Expr) bool {
	if _, constant := e.(expr.Const); constant || slices.ContainsFunc(expr.Children(e), varies) {
		return false
	}
	return expr.IsConst(expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		if expr.VariableOf(e) >= 0 {
			return expr.Const{T: e.Type()}
		}
		return e
	}))
}

func varies(e expr.Expr) bool {
	_, constant := e.(expr.Const)
	return !constant && expr.VariableOf(e) < 0
}

// rowStatement returns a statement without the plans that it does not run, or nil if it may run one
// other than a lookup in a table.
func rowStatement(stmt sql.Statement, cat *catalog.Catalog) sql.Statement {
	if stmt == nil || len(stmt.Common().Parts) > 0 || sql.ThroughOf(stmt) != nil {
		return nil
	}
	if q, ok := stmt.(*sql.Select); ok {
		_, _, scan := PointQuery(q.Plan)
		if _, inner := OnlySubquery(q.Plan); inner != nil {
			_, _, scan = PointQuery(inner)
		}
		if q.Command == "" && (scan == nil || q.Draws || q.CallsRoutines) {
			return nil
		}
		return q
	}
	target, returning := cat.ByID(sql.Target(stmt)), sql.Returns(stmt)
	if target == nil || target.Kind != catalog.Table || returning != nil && returning.Asked != nil {
		return nil
	}
	switch st := stmt.(type) {
	case *sql.Insert:
		if st.Rows != nil && st.Checks == nil && (st.Conflict == nil || st.Conflict.Asked == nil) {
			rows := *st
			rows.Source = nil
			return &rows
		}
	case *sql.Update:
		if st.Source == nil && st.Checks == nil {
			return st
		}
	case *sql.Delete:
		if st.Source == nil {
			return st
		}
	}
	return nil
}

// PointQuery returns the nodes of a plan that only filters a relation and computes columns, and so
// needs no circuit if the filter selects one row. scan is nil for any other plan.
func PointQuery(p plan.Node) (project *plan.Project, filter *plan.Filter, scan *plan.Scan) {
	if sort, ok := p.(*plan.Sort); ok && sort.Limit != 0 && sort.Offset == 0 {
		p = sort.Input // a single row needs no sorting
	}
	if project, _ = p.(*plan.Project); project != nil {
		if filter, _ = project.Input.(*plan.Filter); filter != nil {
			scan, _ = filter.Input.(*plan.Scan)
		}
	}
	return project, filter, scan
}

// OnlySubquery recognises a query without FROM whose only input is a scalar subquery or EXISTS. The
// one column of inner is that input if inner has one row, and the input is NULL if it has none.
// project is nil if the query returns it as it is.
func OnlySubquery(p plan.Node) (project *plan.Project, inner plan.Node) {
	if project, _ = p.(*plan.Project); project != nil {
		p = project.Input
	}
	j, _ := p.(*plan.Join)
	if j == nil || j.Kind != plan.LeftJoin || j.Residual != nil {
		return nil, nil
	}
	one, _ := j.Left.(*plan.Values)
	a, _ := j.Right.(*plan.Aggregate)
	if one == nil || len(one.Rows) != 1 || len(one.Fields) > 0 || a == nil || plan.Width(a) != 1 {
		return nil, nil
	}
	var column int
	switch {
	case len(a.Calls) == 0:
		column = a.GroupBy[0]
	case a.Calls[0].Func == plan.SingleValue && a.Calls[0].Filter < 0:
		column = a.Calls[0].Arg
	default:
		return nil, nil
	}
	if below, ok := a.Input.(*plan.Project); ok && len(below.Exprs) == 1 {
		return project, &plan.Project{Input: below.Input, Exprs: below.Exprs, Names: below.Names}
	}
	f := a.Input.Schema()[column]
	return project, &plan.Project{
		Input: a.Input, Exprs: []expr.Expr{expr.Column{Index: column, T: f.Type}},
		Names: []string{f.Name},
	}
}

// Load computes the registers for the values of the variables, and returns the units of work that
// this has taken besides calls. ok is false if an expression fails. The statement must then be
// executed in the general way, which reports the error if and when PostgreSQL would.
func (p *Program) Load(values []value.Datum, env fn.Env) (
	registers []value.Datum, work int64, ok bool,
) {
	env.Registers = make([]value.Datum, len(p.registers))
	ticks := p.ticks
	for i, e := range p.registers {
		var row []value.Datum
		if _, isVariable := e.(expr.Column); isVariable {
			row = values
		}
		d, err := expr.EvalRow(e, row, env)
		if err != nil {
			return nil, cost.UnitsOf(ticks), false
		}
		env.Registers[i], ticks = d, ticks+d.VarBytes()/cost.TickBytes
	}
	return env.Registers, cost.UnitsOf(ticks), true
}

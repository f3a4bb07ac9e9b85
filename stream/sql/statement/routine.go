package statement

import (
	"slices"

	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/routine"
	"weir/stream/value"
)

// Frame describes the variables of a routine to the binder.
type Frame struct {
	Types []routine.Type
	// Values, if set, are bound as constants. Otherwise the variables become volatile.Variable.
	Values []value.Datum
	// Tables are the transition tables of a trigger.
	Tables []Transition
	// Text is the statement, if the fragment is that of EXECUTE.
	Text string
	// ListsLiterals asks for a SettingUse of each literal that other settings may read differently.
	ListsLiterals bool
}

// Variables are those that one fragment of a routine can see. Frame must have their values.
type Variables struct {
	Unit     any // a *plpgsql.Unit, whose package needs the parser
	Fragment int
	Frame    Frame
	// References is set by the binder.
	References []Reference
}

// Reference is a name in a statement that stands for a variable or one of its fields.
type Reference struct {
	At      int    // its offset, which can be off by a token
	Last    string // the last part of the name, or *
	Expands bool   // it stands for the list of the fields
	Value   value.Datum
	Type    value.Type
}

// Transition is a transition table. Plans read table i as the plan.Given FirstTransition+i.
type Transition struct {
	Name string
	Type value.Type // of its rows
}

// FirstTransition is above the numbers of a statement's own plan.Given nodes.
const FirstTransition = 1 << 20

// Fragment is a bound plpgsql.Fragment.
type Fragment struct {
	Info
	// Statement is nil if no plan is needed. For a fragment that is an expression, it is a query
	// whose only value Expr reads as the variable after the last.
	Statement Statement
	// Expr is the value, or the only row of a statement that needs no plan.
	Expr expr.Expr
	Type routine.Type // of Expr
	// Uses lists the variables on whose types the result depends.
	Uses []int
	// Domains has the domain, or 0, of each column that Statement returns. It is nil if unknown.
	Domains []uint32
}

// MapExprs returns a copy of a query, an INSERT, UPDATE, DELETE or MERGE, or a CREATE TABLE AS,
// with f applied to each expression and g to each leaf of a plan. It returns other statements
// unchanged.
func MapExprs(stmt Statement, f func(expr.Expr) expr.Expr, g func(plan.Node) plan.Node) Statement {
	m := mapper{f, g}
	switch st := stmt.(type) {
	case *Select:
		out := *st
		out.Plan, stmt = m.plan(st.Plan), &out
	case *Insert:
		out := *st
		out.Source, out.Returning, out.Checks = m.plan(st.Source), m.returning(st.Returning),
			m.checks(st.Checks)
		out.Rows, out.Through, stmt = mapList(st.Rows, m.list), m.through(st.Through), &out
		if st.Conflict != nil {
			on := *st.Conflict
			on.Set, on.Where, on.Asked, out.Conflict = m.list(on.Set), m.expr(on.Where), m.asked(on.Asked),
				&on
		}
	case *Update:
		out := *st
		out.Source, out.Returning, out.Checks = m.plan(st.Source), m.returning(st.Returning),
			m.checks(st.Checks)
		out.Through = m.through(st.Through)
		out.Key, out.Where, out.Set, stmt = m.list(st.Key), m.expr(st.Where), m.list(st.Set), &out
	case *Delete:
		out := *st
		out.Source, out.Returning = m.plan(st.Source), m.returning(st.Returning)
		out.Key, out.Where, stmt = m.list(st.Key), m.expr(st.Where), &out
	case *Merge:
		out := *st
		out.Source, stmt = m.plan(st.Source), &out
		out.Actions = mapList(st.Actions, func(a MergeAction) MergeAction {
			a.When, a.Row = m.expr(a.When), m.list(a.Row)
			return a
		})
	case *CreateTableAs:
		out := *st
		out.Source, stmt = m.plan(st.Source), &out
	default:
		return stmt
	}
	info := stmt.Common()
	info.Parts = mapList(info.Parts, func(p *Part) *Part {
		return &Part{Statement: MapExprs(p.Statement, f, g), Number: p.Number}
	})
	return stmt
}

type mapper struct {
	f func(expr.Expr) expr.Expr
	g func(plan.Node) plan.Node
}

// mapList keeps a nil list nil, which has a meaning in many statements.
func mapList[T any](list []T, f func(T) T) []T {
	out := slices.Clone(list)
	for i := range out {
		out[i] = f(out[i])
	}
	return out
}

func (m mapper) expr(e expr.Expr) expr.Expr {
	if e == nil {
		return nil
	}
	return m.f(e)
}

func (m mapper) list(list []expr.Expr) []expr.Expr { return mapList(list, m.expr) }

func (m mapper) plan(n plan.Node) plan.Node {
	if n == nil {
		return nil
	}
	if kids := n.Children(); len(kids) > 0 {
		n = n.With(mapList(kids, m.plan))
	} else {
		n = m.g(n)
	}
	if es := n.Scalars(); len(es) > 0 {
		n = n.WithScalars(m.list(es))
	}
	return n
}

func (m mapper) asked(a *Asked) *Asked {
	if a == nil {
		return nil
	}
	return &Asked{Number: a.Number, Plan: m.plan(a.Plan)}
}

func (m mapper) returning(r *Returning) *Returning {
	if r == nil {
		return nil
	}
	return &Returning{Exprs: m.list(r.Exprs), Columns: r.Columns, Asked: m.asked(r.Asked)}
}

func (m mapper) checks(checks RowChecks) RowChecks {
	if checks == nil {
		return nil
	}
	out := RowChecks{}
	//weir:unordered each check goes to its own key, and f and g only accumulate
	for key, a := range checks {
		out[key] = m.asked(a)
	}
	return out
}

// RowType returns the type of the rows of a fragment that is a statement.
func (f *Fragment) RowType() value.Type {
	if f.Statement == nil {
		return f.Type.Type
	}
	t, _ := rowType(f.Statement, f.Domains) // the binder has checked it
	return t
}

// RowType returns the record type of the rows that a statement returns. Its Kind is Null if there
// are none.
func RowType(stmt Statement) (value.Type, error) { return rowType(stmt, nil) }

func rowType(stmt Statement, domains []uint32) (value.Type, error) {
	var columns []plan.Field
	if q, ok := stmt.(*Select); ok && (q.Command == "" || q.Columns != nil) {
		columns = q.Columns
	} else if r := Returns(stmt); r != nil {
		columns = r.Columns
	} else {
		return value.Type{}, nil
	}
	fields := make([]value.Field, len(columns))
	for i, c := range columns {
		if fields[i] = (value.Field{Name: c.Name, Type: c.Type}); i < len(domains) {
			fields[i].Domain = domains[i]
		}
	}
	t, err := value.RecordOf(fields)
	if err != nil {
		return t, err
	}
	return t, nil
}

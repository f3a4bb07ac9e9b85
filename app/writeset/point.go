package writeset

import (
	"slices"
	"strings"

	"weir/protocol/feature"
	"weir/stream/access"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/engine"
	"weir/stream/expr"
	"weir/stream/fn/library"
	"weir/stream/fn/volatile"
	"weir/stream/index"
	"weir/stream/plan"
	"weir/stream/row"
	"weir/stream/sql/template"
	"weir/stream/state"
	"weir/stream/value"
)

// Most statements of a transaction use one row, and building a circuit for it takes several times
// as long as the rest. A point lookup reads the row directly. It declines whenever it cannot be
// sure of the result, including after any error, and the circuit then runs as usual.

// pointWork is the work of a point lookup, in addition to its reads and calls.
const pointWork = 4

// LookUp returns the rows of a table that satisfy a condition over all its columns, which are at
// most one. It checks no privileges. ok is false unless equalities in the condition fix the key or
// the columns of a unique index.
func (s *State) LookUp(def *catalog.Relation, where expr.Expr) (rows [][]value.Datum, ok bool) {
	return s.lookUp(def, nil, where)
}

// lookUp is LookUp for the given columns of the table, or for all if columns is nil.
func (s *State) lookUp(def *catalog.Relation, columns []int, where expr.Expr) (
	rows [][]value.Datum, ok bool,
) {
	if !s.X.Rules.Supports(feature.PointLookups) || def.Kind != catalog.Table ||
		s.Substitutes[def.ID] != nil || s.relations[def.ID] != nil || drawsBeyondRegisters(where) {
		return nil, false
	}
	equal := s.equalities(make([]equality, 0, 4), where)
	for i := 0; columns != nil && i < len(equal); i++ {
		equal[i].column = columns[equal[i].column]
	}
	from, lo, hi := s.pointRange(def, equal)
	if from == nil {
		return nil, false
	}
	rel, ok := s.Relation(def.ID), true
	s.Budget.Charge(pointWork, 0)
	visit := func(_, entry []byte) bool {
		if entry == nil {
			return true
		}
		s.Budget.Charge(int64(len(rel.Types)/16),
			engine.DatumBytes*int64(len(rel.Types))+engine.FillBytes(def, 0)+int64(len(entry)))
		_, vals, err := rel.Shape.DecodeEntry(entry)
		if ok = err == nil && rows == nil; ok { // a deferred constraint allows duplicates
			s.Budget.ChargeElements(1, batch.ReadElements, vals...)
			rows = append(rows, vals)
		}
		return ok
	}
	if hi == nil {
		from.ProbeSorted([][]byte{lo}, func(_ int, entry []byte) { visit(nil, entry) })
	} else {
		from.Scan(lo, hi, visit)
	}
	if !ok || rows == nil {
		return nil, ok
	}
	if all := rows[0]; columns != nil {
		rows[0] = make([]value.Datum, len(columns))
		for i, c := range columns {
			rows[0][i] = all[c]
		}
	}
	d, fault := expr.EvalRow(where, rows[0], s.Env())
	if fault != nil || d.IsNull() || !d.Bool() {
		return nil, fault == nil
	}
	return rows, true
}

// drawsBeyondRegisters reports whether e calls a volatile function. Unlike expr.Draws, it ignores
// variables, since a register keeps its value during a statement.
func drawsBeyondRegisters(e expr.Expr) (found bool) {
	expr.Walk(e, func(e expr.Expr) bool {
		if c, ok := e.(*expr.Call); ok && !found && c.Fn != volatile.Variable {
			f, _ := library.Find(c.Fn)
			found = f != nil && f.Volatile
		}
		return !found
	})
	return found
}

// equality requires a column to have a value.
type equality struct {
	column int
	value  value.Datum
}

// equalities appends those conjuncts of e that compare a column with a scalar of its own kind.
func (s *State) equalities(list []equality, e expr.Expr) []equality {
	switch e := e.(type) {
	case *expr.And:
		for _, arg := range e.Args {
			list = s.equalities(list, arg)
		}
	case *expr.Call:
		if !strings.HasPrefix(string(e.Fn), "eq(") {
			break
		}
		left, right := e.Args[0], e.Args[1]
		if s.HasPrograms() {
			if _, ok := access.Unwidened(right).(expr.Column); ok {
				left, right = right, left
			}
			left = access.Unwidened(left)
		}
		column, isColumn := left.(expr.Column)
		c, isConst := right.(expr.Const)
		if r := expr.VariableOf(right); r >= 0 {
			c.D, isConst = s.Loaded.registers[r], true
		}
		if isColumn && s.HasPrograms() {
			c.D, _ = access.AsKind(c.D, column.T.Kind)
		}
		if isColumn && isConst && c.D.Kind == column.T.Kind && c.D.Kind < value.JSONB {
			list = append(list, equality{column.Index, c.D})
		}
	}
	return list
}

// pointRange returns where the row with some values is stored: at the key lo if hi is nil, and else
// between them. from is nil if no key or index serves.
func (s *State) pointRange(def *catalog.Relation, equal []equality) (
	from state.Reader, lo, hi []byte,
) {
	parts := func(columns []int) (out [][]byte) {
		for _, c := range columns {
			i := slices.IndexFunc(equal, func(e equality) bool { return e.column == c })
			if i < 0 {
				return nil
			}
			out = append(out, row.AppendKeyDatum(nil, equal[i].value))
		}
		return out
	}
	if key := parts(def.Key); key != nil {
		return rows{s, true}.Relation(def.ID),
			slices.Concat([]byte{row.KeyTag}, slices.Concat(key...)), nil
	}
	for i := range def.Uniques {
		u := &def.Uniques[i]
		if u.Where != nil || !u.OnColumns() || u.AllowsDuplicates {
			continue
		}
		for _, x := range s.X.Indexes[def.ID] {
			if x.Def.ID != u.ID || x.Filling {
				continue
			}
			if key := parts(u.Columns); key != nil {
				lo, hi = index.Bounds(x.Def, key, nil, nil)
				return indexes{s}.Index(u.ID), lo, hi
			}
		}
	}
	return nil, nil, nil
}

// answerPoint is Answer for a plan that only filters a table and computes columns from its row.
// The caller must have checked the privileges.
func (s *State) answerPoint(p plan.Node) (rows [][]value.Datum, ok bool) {
	if project, inner := template.OnlySubquery(p); inner != nil && s.HasPrograms() {
		return s.answerSubquery(p, project, inner)
	}
	project, filter, scan := template.PointQuery(p)
	if scan == nil || slices.ContainsFunc(project.Exprs, drawsBeyondRegisters) {
		return nil, false
	}
	def := s.Catalog().ByID(scan.Relation)
	if def == nil || def.Version != scan.Version || s.refuseStaleLink(def.ID) != nil {
		return nil, false
	}
	if rows, ok = s.lookUp(def, scan.Columns, filter.Pred); rows == nil {
		return nil, ok
	}
	return s.projectPoint(p, project, rows[0])
}

// answerSubquery is answerPoint for the results of template.OnlySubquery.
func (s *State) answerSubquery(p plan.Node, project *plan.Project, inner plan.Node) (
	rows [][]value.Datum, ok bool,
) {
	if project != nil && slices.ContainsFunc(project.Exprs, drawsBeyondRegisters) {
		return nil, false
	}
	if rows, ok = s.answerPoint(inner); !ok {
		return nil, false
	} else if rows == nil {
		rows = [][]value.Datum{{value.NullDatum}}
	}
	if project == nil {
		return rows, !p.Schema()[0].Hidden
	}
	return s.projectPoint(p, project, rows[0])
}

// projectPoint computes the only row of a plan from the input of its projection.
func (s *State) projectPoint(p plan.Node, project *plan.Project, in []value.Datum) (
	rows [][]value.Datum, ok bool,
) {
	out := make([]value.Datum, 0, len(project.Exprs))
	for i, f := range p.Schema() {
		d, fault := expr.EvalRow(project.Exprs[i], in, s.Env())
		if fault != nil {
			return nil, false
		}
		if s.Budget.Charge(0, engine.DatumBytes+int64(d.VarBytes())); !f.Hidden {
			out = append(out, d)
		}
	}
	return [][]value.Datum{out}, true
}

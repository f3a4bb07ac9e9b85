package template

import (
	"slices"
	"strconv"
	"strings"

	"weir/protocol/feature"
	"weir/stream/catalog"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// Plan is a statement that is bound with variables for its literals. It is immutable.
type Plan struct {
	stmt  sql.Statement
	types []value.Type
	// Program is nil if the statement has none, or the protocol version.
	Program *Program
}

// literalKinds are the types whose literals are read in the same way as parameters.
var literalKinds = []value.Kind{
	value.Bool, value.Int2, value.Int4, value.Int8, value.Float4, value.Float8, value.Numeric,
	value.Text, value.Bytea, value.UUID, value.JSONB, value.Date, value.Timestamp, value.TimestampTZ,
}

// Bind binds the statements with the key of a shape. It returns nil if that fails, or if the result
// would depend on privileges. It depends on nothing but the key, the catalog and the options, of
// which it never calls RowSecurity and Barrier.
func Bind(shape Shape, cat *catalog.Catalog, o sql.Options) *Plan {
	text, types := withParameters(shape.Key)
	raws, err := sql.ParseAs(text, o)
	if err != nil || len(raws) != 1 {
		return nil
	}
	rights := &rightsProbe{catalog: cat}
	if o.RowSecurity != nil {
		o.RowSecurity = rights
	}
	if o.Barrier != nil {
		o.Barrier = &sql.Barrier{Frozen: o.Barrier.Frozen, Hides: rights.hides}
	}
	temporary := false
	cat = cat.Telling(func(r *catalog.Relation) { temporary = temporary || catalog.IsTemporary(r.ID) })
	o.ParamTypes, o.Args, o.Placeholders = types, nil, true
	if slices.Contains(types, value.Type{}) {
		described, err := sql.Bind(raws[0], cat, o)
		if err != nil {
			return nil
		}
		o.ParamTypes = described.Common().Params
	}
	if len(o.ParamTypes) != len(types) || slices.ContainsFunc(o.ParamTypes, func(t value.Type) bool {
		return t != value.Of(t.Kind) || !slices.Contains(literalKinds, t.Kind)
	}) {
		return nil
	}
	stmt, err := sql.Bind(raws[0], cat, o)
	if err != nil || rights.asked || temporary || len(stmt.Common().Notices) > 0 {
		return nil
	}
	q, query := stmt.(*sql.Select)
	if query && !q.CallsRoutines && !shape.query || !query && sql.Target(stmt) == 0 {
		return nil // a built-in function, or a procedure of the network, may need constants
	}
	stmt.Common().Params, stmt.Common().Unbound = nil, false
	p := &Plan{stmt: stmt, types: o.ParamTypes}
	if o.Rules.Supports(feature.RowPrograms) &&
		o.Meter.Run(func() { p.Program = Compile(stmt, cat, o.Meter) }) != nil {
		return nil
	}
	if query && shape.query && (p.Program == nil || q.Lock != nil || q.AsOf != nil) {
		return nil // the plan of any other query may depend on its values
	}
	return p
}

// withParameters returns the text of a key with $1, $2, ... for its literals, and their types.
func withParameters(key string) (string, []value.Type) {
	var text strings.Builder
	var types []value.Type
	for {
		before, rest, found := strings.Cut(key, "\x00")
		if text.WriteString(before); !found {
			return text.String(), types
		}
		types, key = append(types, value.Of(value.Kind(rest[0]))), rest[1:]
		text.WriteString(" $" + strconv.Itoa(len(types)) + " ")
	}
}

// rightsProbe notes whether the binder asks something that the catalog alone does not answer.
type rightsProbe struct {
	catalog *catalog.Catalog
	asked   bool
}

// Restricting implements sql.RowSecurity.
func (p *rightsProbe) Restricting(relation uint32, _ string) *catalog.Relation {
	if def := p.catalog.ByID(relation); def != nil && def.ActivePolicies() != "" {
		p.asked = true
	}
	return nil
}

func (p *rightsProbe) hides(uint32) bool {
	p.asked = true
	return false
}

// Instantiate returns the statement of a shape, or nil if a literal is invalid or a constant
// expression fails. p may be nil. The caller must be inside m.Run.
func (p *Plan) Instantiate(shape Shape, env fn.Env, m *cost.Meter) sql.Statement {
	if p == nil {
		return nil
	}
	return p.With(p.Values(shape, m), env, m)
}

// With is Instantiate for the result of Values.
func (p *Plan) With(values []value.Datum, env fn.Env, m *cost.Meter) sql.Statement {
	if values == nil {
		return nil
	}
	stmt, failed := Fill(p.stmt, values, env, m, func(n plan.Node) plan.Node { return n })
	if failed {
		return nil
	}
	return stmt
}

// Values returns the values of the variables, or nil if a literal of the shape is invalid. The
// caller must be inside m.Run.
func (p *Plan) Values(shape Shape, m *cost.Meter) []value.Datum {
	values := make([]value.Datum, len(p.types))
	for i, text := range shape.literals {
		var err *value.Error
		switch t := p.types[i]; t.Kind {
		case value.Date, value.Timestamp, value.TimestampTZ:
			if len(text) < 5 || text[4] != '-' { // not ISO 8601, so perhaps a word such as 'now'
				return nil
			}
			values[i], err = p.stmt.Common().Settings.Parse(text, t)
		default: // every version with templates has wide numerics
			if t.HoldsNumbers() || t.HoldsRanges() {
				m.Pay(value.Expansion(text, t))
			}
			values[i], err = value.ParseLossless(text, t)
		}
		if m.Pay(len(text) + values[i].VarBytes()); err != nil {
			return nil
		}
	}
	return values
}

// The prices of copying a statement: for each node of an expression, and each leaf of a plan.
const nodeTicks, leafTicks = 2, 32

// Fill returns a copy of a statement with values for its variables, and with the leaves of its
// plans passed through leaf. It folds the operations that then are constant, since only constants
// select a range of keys. failed is set if one of them remains because it raises an error.
func Fill(
	stmt sql.Statement, values []value.Datum, env fn.Env, m *cost.Meter,
	leaf func(plan.Node) plan.Node,
) (_ sql.Statement, failed bool) {
	fill := func(e expr.Expr) expr.Expr {
		m.Pay(nodeTicks)
		if v := expr.VariableOf(e); v >= 0 {
			m.Pay(values[v].VarBytes() / cost.TickBytes)
			return expr.Const{D: values[v], T: e.Type()}
		}
		if expr.IsFoldable(e) {
			d, err := expr.EvalRow(e, nil, env)
			if err == nil {
				return expr.Const{D: d, T: e.Type()}
			}
			failed = true
		}
		return e
	}
	stmt = sql.MapExprs(stmt, func(e expr.Expr) expr.Expr { return expr.Rewrite(e, fill) },
		func(n plan.Node) plan.Node {
			m.Pay(leafTicks)
			return leaf(n)
		})
	return stmt, failed
}

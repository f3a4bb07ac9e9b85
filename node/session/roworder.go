package session

import (
	"context"
	"regexp"
	"slices"

	"weir/node/pgwire"
	"weir/node/session/shape"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// Validators of protocol versions 1 and 2 lose the order of rows, sort some enums as text, and
// evaluate a WITH query once for each use. Sessions refuse the statements of which they can tell
// that this would give a wrong result.

// mayOrder matches the words without which an UPDATE or DELETE orders nothing but by comparisons.
var mayOrder = regexp.MustCompile(`(?i)select|greatest|least`)

func needsVersion3(what, hint string) error {
	return &pgwire.Error{SQLState: "0A000", Message: what + " requires protocol version 3", Hint: hint}
}

// withoutRowOrder checks a statement that was bound with options o for such a network.
func (b *bound) withoutRowOrder(raw *shape.Raw, o sql.Options) error {
	if b.stmt.Common().Rereads {
		return needsVersion3("reading a WITH query with volatile functions more than once",
			"Store its rows in a temporary table first, or return them from an INSERT in WITH.")
	}
	if raw.LosesClauses() && (!o.RowOrder || b.stmt.Common().Draws) {
		return needsVersion3("a clause after a query in parentheses that has ORDER BY or LIMIT",
			"Remove the parentheses.")
	}
	cat := b.state.Catalog()
	switch st := b.stmt.(type) {
	case *sql.Insert:
		if st.Rows != nil {
			return nil
		}
		if st.Kind == catalog.Stream { // this node computes the rows
			o.RowOrder, o.EnumOrder = true, true
			var err error
			b.stmt, err = raw.Bind(cat, o)
			return err
		}
		if st.Draws && st.Returning != nil && len(st.Parts)+len(plan.Inputs(st.Source)) == 0 {
			ordered := o
			ordered.RowOrder = true
			if again, err := raw.Bind(cat, ordered); err == nil {
				b.ordered = again.(*sql.Insert).Source
			}
		}
	case *sql.Update, *sql.Delete:
		if !mayOrder.MatchString(raw.Text) { // most of them are short and frequent
			return nil
		}
	case *sql.CreateTableAs, *sql.CreateView:
	default:
		return nil
	}
	if len(cat.Types()) == 0 {
		return nil
	}
	o.EnumOrder = true
	if again, err := raw.Bind(cat, o); err == nil && again.Common().RanksEnums {
		return needsVersion3("ordering an enum by an aggregate, a window, DISTINCT, a set operation, "+
			"greatest or least in a write or a materialized view",
			"Use ORDER BY ... LIMIT or a comparison, or a CASE that numbers the labels.")
	}
	return nil
}

// checkInsertOrder refuses an INSERT ... RETURNING of constant rows that validators would number in
// another order than the written one: the client would match the keys with the wrong rows.
func (s *session) checkInsertOrder(ctx context.Context, b *bound) error {
	st, ok := b.stmt.(*sql.Insert)
	if !ok || b.ordered == nil {
		return nil
	}
	var rows [2][][]value.Datum
	for i, p := range []plan.Node{st.Source, b.ordered} {
		a, err := s.Queries.Answer(ctx, b.state, withoutDraws(p))
		if err != nil {
			return nil //nolint:nilerr // the statement itself reports what fails
		}
		for _, r := range a.Rows().Rows {
			rows[i] = append(rows[i], r[:len(a.Visible)])
		}
		a.Free()
	}
	if slices.EqualFunc(rows[0], rows[1], sameRow) {
		return nil
	}
	return needsVersion3("numbering the rows of this INSERT in their written order",
		"Use INSERT ... VALUES, or add WITH ORDINALITY and ORDER BY its number.")
}

func sameRow(x, y []value.Datum) bool {
	return slices.EqualFunc(x, y, func(a, b value.Datum) bool {
		return value.CompareNulls(a, b, false) == 0
	})
}

// withoutDraws replaces the volatile expressions of a plan by NULL.
func withoutDraws(n plan.Node) plan.Node {
	inputs, es := slices.Clone(n.Children()), slices.Clone(n.Scalars())
	for i, c := range inputs {
		inputs[i] = withoutDraws(c)
	}
	for i, e := range es {
		if expr.Draws(e) {
			es[i] = expr.Const{T: e.Type()}
		}
	}
	return n.With(inputs).WithScalars(es)
}

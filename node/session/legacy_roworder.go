package session

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/value"
)

// Validators of protocol versions 1 and 2 do not preserve row order, sort some enums as text, and
// evaluate a WITH query once for each reference. On such networks, sessions refuse the statements
// for which they can tell that this would give a wrong result.

// mayOrder matches the keywords that an UPDATE or DELETE needs in order to sort values other than
// by a comparison.
var mayOrder = regexp.MustCompile(`(?i)select|greatest|least`)

func needsVersion3(what, hint string) error {
	return &pgwire.Error{SQLState: "0A000", Message: what + " requires protocol version 3", Hint: hint}
}

// checkRowOrder checks a statement that was bound with the options o for such a network.
func (b *bound) checkRowOrder(raw *plancache.Raw, o sql.Options) error {
	if b.stmt.Common().Rereads {
		return needsVersion3("reading a WITH query with volatile functions more than once",
			"Store its rows in a temporary table first, or return them from an INSERT in WITH.")
	}
	if b.stmt.Common().RoundsKey {
		return needsVersion3("comparing a primary key with a value that its type would round",
			"No row can match. Round the value, or cast it to the type of the key.")
	}
	if raw.LosesClauses() && (o.Rules.Has(legacy.ParenthesesLoseClauses) ||
		b.stmt.Common().Draws) {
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
			o.Rules = o.Rules.Without(legacy.RowOrder | legacy.EnumOrder)
			var err error
			b.stmt, err = raw.Bind(cat, o)
			return err
		}
		if st.Draws && len(st.Parts)+len(plan.Inputs(st.Source)) == 0 {
			ordered := o
			ordered.Rules = o.Rules.Without(legacy.RowOrder)
			if again, err := raw.Bind(cat, ordered); err == nil {
				b.ordered = again.(*sql.Insert).Source
			}
		}
	case *sql.Update, *sql.Delete:
		if !mayOrder.MatchString(raw.Text) { // fast path for short, frequent statements
			return nil
		}
	case *sql.CreateTableAs, *sql.CreateView:
	default:
		return nil
	}
	if len(cat.Types()) == 0 {
		return nil
	}
	o.Rules = o.Rules.Without(legacy.EnumOrder)
	if again, err := raw.Bind(cat, o); err == nil && again.Common().RanksEnums {
		return needsVersion3("ordering an enum by an aggregate, a window, DISTINCT, a set operation, "+
			"greatest or least in a write or a materialized view",
			"Use ORDER BY ... LIMIT or a comparison, or a CASE that numbers the labels.")
	}
	return nil
}

// numbersOutOfOrder reports whether validators would assign sequence values to the constant rows of
// an INSERT in a different order than they are written. The client would then associate the keys
// with the wrong rows.
func (s *session) numbersOutOfOrder(ctx context.Context, b *bound) bool {
	st, ok := b.stmt.(*sql.Insert)
	if !ok || b.ordered == nil {
		return false
	}
	var rows [2][][]value.Datum
	for i, p := range []plan.Node{st.Source, b.ordered} {
		all, err := s.evaluate(ctx, b.state, withoutVolatile(p))
		if err != nil {
			return false // executing the statement reports the error
		}
		for _, r := range all.Rows {
			rows[i] = append(rows[i], r[:len(all.Visible)])
		}
	}
	return !slices.EqualFunc(rows[0], rows[1], sameRow)
}

// rewriteAsValues replaces the constant query of an INSERT with a VALUES list, whose order every
// protocol version preserves. A volatile query cannot be replaced, and is refused if the statement
// returns the keys to the client.
func (s *session) rewriteAsValues(ctx context.Context, b *bound, text string) (string, error) {
	var query *sql.Select
	lo, hi, ok := sql.InsertSource(text)
	if ok {
		source, _ := s.bindText(b.state, text[lo:hi])
		query, _ = source.(*sql.Select)
	}
	switch {
	case query != nil && !query.Draws && !query.Now:
	case sql.Returns(b.stmt) == nil:
		return text, nil
	default:
		return "", needsVersion3("numbering the rows of this INSERT in their written order",
			"Use INSERT ... VALUES, or add WITH ORDINALITY and ORDER BY its number.")
	}
	a, err := s.Queries.Answer(ctx, b.state, query.Plan)
	if err != nil {
		return "", evaluationError(err)
	}
	defer a.Free()
	all, err := a.AllRows()
	if err != nil {
		return "", err
	}
	tuples := make([]string, 0, a.Len())
	for _, r := range all.Rows {
		literals := make([]string, len(query.Columns))
		for i, c := range query.Columns {
			literals[i] = pgcatalog.Literal(r[i], c.Type.Loose())
			if c.Type.Kind == value.Text { // includes enums and json; the column determines the type
				literals[i] = strings.TrimSuffix(literals[i], "::"+c.Type.Loose().String())
			}
		}
		tuples = append(tuples, "("+strings.Join(literals, ", ")+")")
	}
	values := text[:lo] + "VALUES " + strings.Join(tuples, ", ") + text[hi:]
	if len(values) > maxRewritten && sql.Returns(b.stmt) == nil {
		return text, nil
	}
	return values, nil
}

// maxRewritten limits the rewritten text of an INSERT without RETURNING, such as one from
// generate_series, to well below the maximum size of a statement.
const maxRewritten = 64 << 10

func sameRow(x, y []value.Datum) bool {
	return slices.EqualFunc(x, y, func(a, b value.Datum) bool {
		return value.CompareNulls(a, b, false) == 0
	})
}

// withoutVolatile replaces the volatile expressions of a plan with NULL.
func withoutVolatile(n plan.Node) plan.Node {
	inputs, es := slices.Clone(n.Children()), slices.Clone(n.Scalars())
	for i, c := range inputs {
		inputs[i] = withoutVolatile(c)
	}
	for i, e := range es {
		if expr.Draws(e) {
			es[i] = expr.Const{T: e.Type()}
		}
	}
	return n.With(inputs).WithScalars(es)
}

package session

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/plancache"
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
func (b *bound) withoutRowOrder(raw *plancache.Raw, o sql.Options) error {
	if b.stmt.Common().Rereads {
		return needsVersion3("reading a WITH query with volatile functions more than once",
			"Store its rows in a temporary table first, or return them from an INSERT in WITH.")
	}
	if b.stmt.Common().RoundsKey {
		return needsVersion3("comparing a primary key with a value that its type would round",
			"No row can match. Round the value, or cast it to the type of the key.")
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
		if st.Draws && len(st.Parts)+len(plan.Inputs(st.Source)) == 0 {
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

// misnumbers reports whether validators would number the constant rows of an INSERT in another
// order than the written one: the client would match the keys with the wrong rows.
func (s *session) misnumbers(ctx context.Context, b *bound) bool {
	st, ok := b.stmt.(*sql.Insert)
	if !ok || b.ordered == nil {
		return false
	}
	var rows [2][][]value.Datum
	for i, p := range []plan.Node{st.Source, b.ordered} {
		a, err := s.Queries.Answer(ctx, b.state, withoutDraws(p))
		if err != nil {
			return false // the statement itself reports what fails
		}
		for _, r := range a.Rows().Rows {
			rows[i] = append(rows[i], r[:len(a.Visible)])
		}
		a.Free()
	}
	return !slices.EqualFunc(rows[0], rows[1], sameRow)
}

// asValues replaces the constant query of an INSERT by its rows: VALUES keeps its order on every
// version. If the query is volatile it has to stay, which is refused if the client gets the keys.
func (s *session) asValues(ctx context.Context, b *bound, text string) (string, error) {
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
		return "", ofQuery(err)
	}
	defer a.Free()
	tuples := make([]string, 0, a.Len())
	for _, r := range a.Rows().Rows {
		literals := make([]string, len(query.Columns))
		for i, c := range query.Columns {
			literals[i] = pgcatalog.Literal(r[i], c.Type.Loose())
			if c.Type.Kind == value.Text { // also an enum or json: the column gives the type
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

// maxRewritten keeps an INSERT whose keys nobody reads, such as one from generate_series, well
// below the size of a statement.
const maxRewritten = 64 << 10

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

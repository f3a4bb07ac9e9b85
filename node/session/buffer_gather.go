package session

import (
	"slices"
	"strings"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/sql/explicit"
	"weir/stream/value"
)

// plain are the rows of an INSERT into a table that does nothing else. Validators read and bind
// every statement of a transaction, so those of a driver's batch are sent as one.
type plain struct {
	into   string // INSERT INTO ... VALUES, equal for what can be one statement
	rows   string
	tokens int // of the rows
	N      int64
}

// maxTokens is how many tokens the rows of one statement have at most: in version 1 of the rules
// its text may have 16,384.
const maxTokens = 16_000

// drawnTokens is what a row counts at least for each sequence that it draws from: a statement
// brings no more than tx.MaxRanges of their numbers.
const drawnTokens = 16

// plainInsert is what an INSERT is as Plain, nil if it is not that simple.
func plainInsert(stmt sql.Statement, cat *catalog.Catalog) *plain {
	st, ok := stmt.(*sql.Insert)
	if !ok || st.Kind != catalog.Table || st.Conflict != nil || st.Returning != nil || st.Rows == nil {
		return nil
	}
	def := cat.ByID(st.Target)
	if def == nil {
		return nil
	}
	shown := slices.DeleteFunc(def.ShownColumns(), func(i int) bool { return def.Columns[i].Computed })
	if len(shown) == 0 {
		return nil
	}
	values := ") VALUES "
	names := make([]string, len(shown))
	for i, at := range shown {
		c := def.Columns[at]
		if names[i] = expr.QuoteIdent(c.Name); c.Identity == catalog.IdentityAlways {
			values = ") OVERRIDING SYSTEM VALUE VALUES "
		}
	}
	out := &plain{
		into: "INSERT INTO " + sql.Written(cat, def) + " (" + strings.Join(names, ", ") + values,
		N:    int64(len(st.Rows)),
	}
	rows := make([]string, len(st.Rows))
	for i, r := range st.Rows {
		vals, tokens := make([]string, len(shown)), 2*len(shown)+2
		for c, at := range shown {
			if vals[c], ok = plainValue(r[at], def.Columns[at]); !ok {
				return nil
			}
			if expr.Draws(r[at]) {
				tokens += drawnTokens
			}
		}
		rows[i] = "(" + strings.Join(vals, ", ") + ")"
		out.tokens += tokens
	}
	out.rows = strings.Join(rows, ", ")
	return out
}

// Text is the INSERT of the rows.
func (p *plain) Text() string { return p.into + p.rows }

// plainValue writes what a row has for a column: a literal, or DEFAULT. Random values follow from
// the place of their statement, so those are not plain.
func plainValue(e expr.Expr, c catalog.Column) (text string, ok bool) {
	if expr.IsConst(e) {
		d, fault := expr.EvalRow(e, nil, expr.Env{})
		return plainText(d), fault == nil
	}
	if text, ok := explicit.LocalNow(e); ok {
		return text, true
	}
	own, _, err := expr.DecodeExpr(c.Default)
	return "DEFAULT", err == nil && expr.Equal(e, expr.WithoutSettings(own)) && !expr.Random(e)
}

// plainText is a literal that takes the type of its column.
func plainText(d value.Datum) string {
	if d.IsNull() {
		return "NULL"
	}
	return "'" + strings.ReplaceAll(string(value.AppendText(nil, d)), "'", "''") + "'"
}

// Gathered are the statements to send, and for each of the body the place of the one that does it;
// -1 for rows that share one with others, all of which are inserted.
func (q *body) Gathered() (out []Statement, at []int) {
	for i := 0; i < len(q.Statements); {
		if q.Statements[i].own {
			at, i = append(at, -1), i+1
			continue
		}
		n, text := q.gather(i)
		for range n {
			at = append(at, -1)
		}
		one := q.Statements[i]
		if one.Text = text; n == 1 {
			at[i] = len(out)
		} else {
			one.Shown, one.Draw = nil, nil
			one.Known = Together(drawsOf(q.Statements[i : i+n]))
		}
		out, i = append(out, one), i+n
	}
	return out, at
}

// gather joins statements from the one at from on, and returns how many. What is joined is no
// longer than it was.
func (q *body) gather(from int) (n int, text string) {
	text = q.Statements[from].sent()
	first := q.Statements[from].Plain
	if first == nil {
		return 1, text
	}
	var b strings.Builder
	b.WriteString(first.into + first.rows)
	apart, tokens := len(text), first.tokens
	for n = 1; from+n < len(q.Statements); n++ {
		next := q.Statements[from+n].Plain
		if next == nil || next.into != first.into || tokens+next.tokens > maxTokens ||
			b.Len()+len(", ")+len(next.rows) > q.Limits.SQLBytes {
			break
		}
		b.WriteString(", " + next.rows)
		apart, tokens = apart+len(q.Statements[from+n].sent()), tokens+next.tokens
	}
	if n == 1 || b.Len() > apart {
		return 1, text
	}
	return n, b.String()
}

func drawsOf(list []Statement) (out []*Draw) {
	for _, s := range list {
		if s.Draw != nil {
			out = append(out, s.Draw)
		}
	}
	return out
}

package session

import (
	"strings"

	"weir/internal/sqlquote"
	"weir/node/pgcatalog"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/sql"
	"weir/stream/value"
)

// simpleInsert is an INSERT ... VALUES into a table, without ON CONFLICT, RETURNING, triggers or
// routines. Validators parse and bind every statement of a transaction, so consecutive simple
// inserts, such as those of a driver's batch, are coalesced into one statement.
type simpleInsert struct {
	into   string // "INSERT INTO ... VALUES"; inserts with the same prefix can be coalesced
	rows   string
	tokens int // number of tokens in rows
	N      int64
}

// maxInsertTokens limits the tokens in the rows of a coalesced statement.
const maxInsertTokens = 16_000

// tokensPerSequenceCall is the minimum number of tokens charged for each sequence call in a row. It
// keeps a coalesced statement within tx.MaxRanges ranges of sequence values.
const tokensPerSequenceCall = 16

// asSimpleInsert returns a statement as a simpleInsert, or nil if it is not one.
func asSimpleInsert(stmt sql.Statement, cat *catalog.Catalog) *simpleInsert {
	st, ok := stmt.(*sql.Insert)
	if !ok || st.Kind != catalog.Table || st.Conflict != nil || st.Returning != nil ||
		st.Through != nil ||
		st.Rows == nil || len(st.Parts) > 0 || st.Checks != nil || st.Custom != nil || st.Routines {
		return nil
	}
	def := cat.ByID(st.Target)
	if def == nil {
		return nil
	}
	columns := insertableColumns(def)
	if len(columns) == 0 {
		return nil
	}
	values := " VALUES "
	for _, at := range columns {
		if def.Columns[at].Identity == catalog.IdentityAlways {
			values = " OVERRIDING SYSTEM VALUE VALUES "
		}
	}
	out := &simpleInsert{
		into: "INSERT INTO " + sql.Written(cat, def) + " " + pgcatalog.Columns(def, columns) + values,
		N:    int64(len(st.Rows)),
	}
	rows := make([]string, len(st.Rows))
	for i, r := range st.Rows {
		vals, tokens := make([]string, len(columns)), 2*len(columns)+2
		for c, at := range columns {
			if vals[c], ok = columnValueText(r[at], def.Columns[at]); !ok {
				return nil
			}
			if expr.Draws(r[at]) {
				tokens += tokensPerSequenceCall
			}
		}
		rows[i] = "(" + strings.Join(vals, ", ") + ")"
		out.tokens += tokens
	}
	out.rows = strings.Join(rows, ", ")
	return out
}

// columnValueText formats the value of a column as a literal or as DEFAULT. It fails for random
// values and clock_timestamp(), which depend on the inputs of their own statement.
func columnValueText(e expr.Expr, c catalog.Column) (text string, ok bool) {
	if expr.IsConst(e) {
		d, fault := expr.EvalRow(e, nil, fn.Env{})
		return untypedLiteral(d), fault == nil
	}
	if text, ok := localNow(e); ok {
		return text, true
	}
	defaultExpr, _, err := expr.DecodeExpr(c.Default)
	return "DEFAULT", err == nil && expr.Equal(e, expr.WithoutSettings(defaultExpr)) &&
		!expr.Random(e) && !expr.Calls(e, library.ClockTimestamp)
}

// untypedLiteral formats a value as a literal that takes the type of its column.
func untypedLiteral(d value.Datum) string {
	if d.IsNull() {
		return "NULL"
	}
	return sqlquote.Literal(string(value.AppendText(nil, d)))
}

// Coalesce returns the statements to send, with consecutive simple inserts merged. at maps the
// index of each buffered statement to its index in out. The entry is -1 if the statement is not
// sent, or if it was merged with others, in which case all of its rows are inserted.
func (q *txnBuffer) Coalesce() (out []bufferedStatement, at []int) {
	for i := 0; i < len(q.Statements); {
		if q.Statements[i].localOnly {
			at, i = append(at, -1), i+1
			continue
		}
		n, text := q.coalesceFrom(i)
		for range n {
			at = append(at, -1)
		}
		one := q.Statements[i]
		if one.Text = text; n == 1 {
			at[i] = len(out)
		} else {
			one.Digest, one.Volatile = nil, nil
			one.LastValues = mergeUsed(volatileSourcesOf(q.Statements[i : i+n]))
		}
		out, i = append(out, one), i+n
	}
	return out, at
}

// coalesceFrom merges the statements starting at index from, and returns their number and the
// merged text. It merges them only if the result is no longer than the separate texts.
func (q *txnBuffer) coalesceFrom(from int) (n int, text string) {
	text = q.Statements[from].validatorText()
	first := q.Statements[from].Insert
	if first == nil {
		return 1, text
	}
	var b strings.Builder
	b.WriteString(first.into + first.rows)
	apart, tokens := len(text), first.tokens
	for n = 1; from+n < len(q.Statements); n++ {
		next := q.Statements[from+n].Insert
		if next == nil || next.into != first.into || tokens+next.tokens > maxInsertTokens ||
			b.Len()+len(", ")+len(next.rows) > q.Limits.SQLBytes {
			break
		}
		b.WriteString(", " + next.rows)
		apart, tokens = apart+len(q.Statements[from+n].validatorText()), tokens+next.tokens
	}
	if n == 1 || b.Len() > apart {
		return 1, text
	}
	return n, b.String()
}

func volatileSourcesOf(list []bufferedStatement) (out []*VolatileSource) {
	for _, s := range list {
		if s.Volatile != nil {
			out = append(out, s.Volatile)
		}
	}
	return out
}

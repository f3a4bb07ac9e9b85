package sqldiff

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// PostgreSQL's regression scripts show a few things that SQL leaves to the implementation. Each
// rule here removes one of them, after which the results must be equal. None excuses a statement.

var (
	observesTies = regexp.MustCompile(`(?is)^select\b.*\b(over|distinct\s+on)\b`)
	fromItem     = regexp.MustCompile(`(?i)\bfrom\s+(\(|\w+)`)
	orderBy      = regexp.MustCompile(`(?i)\border\s+by\b`)
	window       = regexp.MustCompile(`(?i)\bover\b`)
	rowNumber    = regexp.MustCompile(`(?i)(row_number\(\) over \([^()]*order by[^()]*)\)`)
	distinctOn   = regexp.MustCompile(`(?i)^select distinct on \(([^()]*)\)`)
)

// maxShuffles is far above the 216 orders that the ties of a script have at most.
const maxShuffles = 3000

// followsFromTies reports whether PostgreSQL returns exactly Weir's result for some order of the
// input of a query with a window or DISTINCT ON. They number the rows that tie in any order.
func (t *Tester) followsFromTies(ctx context.Context, sql string, weir result) bool {
	if !observesTies.MatchString(sql) || t.postgres.TxStatus() != idle {
		return false
	}
	t.postgres.exec(ctx, "SELECT setseed(0)")
	sql = withRandomTies(sql)
	for seed := range maxShuffles {
		again, whole := t.postgres.exec(ctx, withShuffledInput(sql, seed)), weir
		if again.err != nil {
			return false
		}
		if withWeirTypes(again); compare(&whole, again, false) == "" {
			return true
		}
	}
	return false
}

// withRandomTies adds a last sort key where that changes no peers. PostgreSQL's sort is not stable,
// so shuffling the input does not yield every order after another sort or a set-returning function.
func withRandomTies(sql string) string {
	if m := distinctOn.FindStringSubmatch(sql); m != nil && !orderBy.MatchString(sql) {
		return sql + " ORDER BY " + m[1] + ", random()"
	}
	if len(rowNumber.FindAllString(sql, -1)) == len(window.FindAllString(sql, -1)) {
		return rowNumber.ReplaceAllString(sql, "$1, random())")
	}
	return sql
}

// withShuffledInput makes a query read its last FROM item in a pseudo-random order. That must be a
// table without an alias, or a subquery without ORDER BY.
func withShuffledInput(sql string, seed int) string {
	for _, m := range slices.Backward(fromItem.FindAllStringSubmatchIndex(sql, -1)) {
		start, end := m[2], m[3]
		alias := sql[start:end]
		if alias == "(" {
			end, alias = start+parenthesised(sql[start:]), ""
		}
		if strings.HasPrefix(sql[end:], "(") || orderBy.MatchString(sql[start:end]) {
			continue // a table function, or an order that Weir must keep
		}
		return fmt.Sprintf("%s(SELECT * FROM %s r ORDER BY md5(r::text || %d)) %s%s",
			sql[:start], sql[start:end], seed, alias, sql[end:])
	}
	return sql
}

// parenthesised returns the length of the part in parentheses with which a text begins.
func parenthesised(text string) (n int) {
	for depth := 0; n < len(text) && (n == 0 || depth > 0); {
		token := nextToken(text[n:])
		if n += len(token); token == "(" {
			depth++
		} else if token == ")" {
			depth--
		}
	}
	return n
}

// sequenceGaps keeps the gaps in sequences equal. PostgreSQL alone takes values in a statement that
// is undone, and a node of Weir takes values in advance for nextval.
type sequenceGaps struct {
	t       *Tester
	aligned map[string]string // PostgreSQL's last values at the last alignment, by OID
	undone  bool              // a statement has been undone since
}

// closeBefore gives Weir the last value of each sequence that has moved in PostgreSQL. Unless a
// statement was undone, it does so only if Weir has returned that very value last, and not before a
// call of nextval, which must continue with the values that the node holds.
func (g *sequenceGaps) closeBefore(ctx context.Context, sql string) {
	weir, postgres := g.t.weir, g.t.postgres
	if postgres.TxStatus() != idle || weir.TxStatus() != idle ||
		!g.undone && strings.Contains(strings.ToLower(sql), "nextval") {
		return
	}
	const list = "SELECT seqrelid, quote_literal(seqrelid::regclass), " +
		"pg_sequence_last_value(seqrelid) FROM pg_sequence"
	for _, row := range postgres.exec(ctx, list).rows {
		oid, name, last := row[0], row[1], row[2]
		moved := last != null && last != g.aligned[oid]
		if g.aligned[oid] = last; !moved {
			continue
		}
		current := weir.exec(ctx, "SELECT currval("+name+")").rows
		if g.undone || len(current) == 1 && current[0][0] == last {
			weir.exec(ctx, "SELECT setval("+name+", "+last+")")
		}
	}
	g.undone = false
}

var objectID = regexp.MustCompile(`^\{"id": \d+`)

// withoutInternals removes what shows how a system stores its data. The ids of keyvalue() must only
// tell objects apart, so they are numbered in order of appearance. The log_cnt of a sequence counts
// values in PostgreSQL's write-ahead log.
func withoutInternals(sql string, r *result) {
	var ids []string
	renumber := func(id string) string {
		if !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
		return `{"id": ` + strconv.Itoa(slices.Index(ids, id))
	}
	for _, row := range r.rows {
		for i, v := range row {
			if strings.HasPrefix(r.names[i], "log_cnt") {
				row[i] = ""
			} else if strings.Contains(sql, ".keyvalue()") {
				row[i] = objectID.ReplaceAllStringFunc(v, renumber)
			}
		}
	}
}

const oidChar, oidName, oidText, oidRegtype = 18, 19, 25, 2206

// withWeirTypes gives PostgreSQL's result the type text in place of three types of its catalogs,
// which Weir lacks. That applies to the types of columns, and to what pg_typeof says of itself.
func withWeirTypes(r *result) {
	for i, oid := range r.oids {
		if oid == oidChar || oid == oidName {
			r.oids[i] = oidText
		}
		for _, row := range r.rows {
			if oid == oidRegtype && r.names[i] == "pg_typeof" && row[i] == "regtype" {
				row[i] = "text"
			}
		}
	}
}

package session

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"weir/app/dml"
	"weir/app/table"
	"weir/app/tx"
	"weir/node/pgcatalog"
	"weir/node/pgwire"
	"weir/node/plancache"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/plan"
	"weir/stream/sql"
	"weir/stream/sql/statement"
	"weir/stream/value"
)

// This file narrows a write that changes few rows, but reads too many for a block. The node does
// the reading, and rewrites the text so that it names what was found:
//
//	part of the statement                              becomes
//	-------------------------------------------------  ------------------------------------------
//	a subquery, WITH query or source of its own        its rows
//	an item of FROM or USING                           its rows that join with the target
//	the WHERE of UPDATE or DELETE; the ON of MERGE     the keys of the matching rows AND itself
//	a correlated subquery in WHERE or SET              nothing, or its rows for each of those keys
//
// The result is an ordinary statement that the client could have sent, so validators apply the
// signer's privileges and policies to it, and the node reads only what the session may select.
// Validators evaluate the conditions and assignments over the rows as they are then, which is the
// recheck of READ COMMITTED. That is impossible for a correlated subquery, so its rows are selected
// FOR UPDATE instead, and a concurrent change is a conflict.

const (
	// largeRelationRows is the size above which a narrowed statement must not scan a relation.
	largeRelationRows = 1000
	// maxNarrowedBytes limits the text of the rows of one query. More would not fit in a transaction.
	maxNarrowedBytes = 4 << 20
)

var (
	errNeedsTxn   = errors.New("the statement can be narrowed only in a transaction")
	errNotNarrow  = errors.New("the statement cannot be narrowed")
	errEnoughRows = errors.New("too many rows for a narrowed statement")
)

// writeNarrowed narrows a statement that was too large, and executes it with run. text has the
// values of its parameters. It returns refused if that is impossible.
func (p *prepared) writeNarrowed(
	ctx context.Context, run writeFunc, b *bound, text string, refused error, out pgwire.RowWriter,
) (string, error) {
	tag, err := p.tryNarrowed(ctx, run, b, text, out)
	if errors.Is(err, errNeedsTxn) {
		var a pgwire.Answer
		_, failed := p.s.runImplicitTxn(ctx, func() error {
			a = pgwire.Answer{}
			tag, err = p.tryNarrowed(ctx, (*session).writeOptimistic, b, text, &resultCollector{&a})
			return err
		}, &resultCollector{&a})
		if err = cmp.Or(failed, err); err == nil {
			err = deliver(a.Notices, a.Rows, out)
		}
	}
	if errors.Is(err, errNotNarrow) || errors.Is(err, errNeedsTxn) {
		return "", refused
	}
	return tag, err
}

func (p *prepared) tryNarrowed(
	ctx context.Context, run writeFunc, b *bound, text string, out pgwire.RowWriter,
) (string, error) {
	s := p.s
	committed, err := s.Latest(ctx)
	counter, ok := committed.(pgcatalog.RowCounter)
	if !ok {
		return "", cmp.Or(err, errNotNarrow)
	}
	n := &narrower{ctx: ctx, s: s, raw: p.raw, state: b.state, original: b.stmt, counter: counter}
	if s.inOptimisticTxn() {
		if n.state, err = s.txn.localTxn(ctx); err != nil {
			return "", err
		}
	}
	f := fragmentOf(text)
	narrowed := n.statement(f)
	if n.err != nil || narrowed == f.String() {
		return "", cmp.Or(n.err, errNotNarrow)
	}
	next := n.bind(narrowed)
	if next == nil || !slices.Equal((&prepared{stmt: next.stmt}).Columns(), p.Columns()) {
		return "", errNotNarrow
	}
	narrowed, err = s.withSettings(next.state, next.stmt, narrowed)
	if err != nil || len(narrowed) > next.state.TxLimits().SQLBytes {
		return "", cmp.Or(err, errNotNarrow)
	}
	if err := sendNotices(append(n.notices, &pgwire.Error{
		Severity: "NOTICE", SQLState: "00000",
		Message: "this node evaluated the queries of the statement, and validators accept their rows",
	}), out); err != nil {
		return "", err
	}
	one := s.outgoing(next, narrowed)
	if one.Change != nil { // a script would test each row against the list of keys
		original, err := s.withSettings(b.state, b.stmt, text)
		if err != nil {
			return "", err
		}
		one.Change = changeOf(b, original)
	}
	tag, err := run(s, ctx, one, next.stmt, out)
	if dml.TooLarge(tx.AsReject(err)) {
		return s.retryInBulk(ctx, next, one, err, out)
	}
	return tag, err
}

// narrower rewrites one statement. Its methods leave unchanged what they cannot narrow.
type narrower struct {
	ctx      context.Context
	s        *session
	raw      *plancache.Raw // for its settings
	original sql.Statement
	counter  pgcatalog.RowCounter
	state    State // that all queries read; it changes only after a wait for a row lock

	with      []string // the definitions of the WITH queries in scope that change nothing
	recursive bool
	// unknown holds the names of the other WITH queries, and of those that read them. Without their
	// definitions, a query would read tables of those names.
	unknown []string
	names   []string // of all WITH queries

	notices []*pgwire.Error
	err     error // once it is set, nothing more is evaluated
}

// statement narrows the entire statement.
func (n *narrower) statement(f fragment) string {
	if !f.is(0, "with") {
		return n.write(f, n.original)
	}
	at, parts := 1, n.original.Common().Parts
	if n.recursive = f.is(at, "recursive"); n.recursive {
		if at++; len(parts) > 0 { // a query may then read a part that follows it
			return f.String()
		}
	}
	var edits []edit
	for more := true; more; {
		name, i := f.terms[at].Text, f.find(f.find(at, "as"), "(")
		if i >= f.len()-1 || f.is(i+1, "search", "cycle") {
			return f.String()
		}
		body, text := f.inside(i), ""
		n.names = append(n.names, name)
		switch {
		case body.is(body.verb(), "insert", "update", "delete"):
			if len(parts) == 0 || body.is(0, "with") {
				return f.String()
			}
			text, parts = n.write(body, parts[0].Statement), parts[1:]
			n.unknown = append(n.unknown, name)
		case n.readsUnknown(body.String()):
			text, n.unknown = body.String(), append(n.unknown, name)
		default:
			if text = body.String(); !n.recursive {
				text = n.subquery(body, false)
			}
			n.with = append(n.with, f.slice(at, i).String()+" ("+text+")")
		}
		edits = append(edits, edit{i, i + 1, "(" + text + ")"})
		if more, at = f.is(i+1, ","), i+1; more {
			at++
		}
	}
	return f.with(append(edits, edit{at, f.len(), n.write(f.from(at), n.original)})...)
}

// verb returns the index of the first word of a statement after its WITH clause.
func (f fragment) verb() int {
	if !f.is(0, "with") {
		return 0
	}
	for i := 1; i < f.len(); i++ {
		if f.is(i-1, "(") && !f.is(i, ",", "as") {
			return i
		}
	}
	return 0
}

// write narrows a statement without its WITH clause.
func (n *narrower) write(f fragment, stmt sql.Statement) string {
	if sql.ThroughOf(stmt) != nil { // the text cannot name the columns of the table
		return f.mapQueries(n.subquery)
	}
	cat := n.state.Catalog()
	switch st := stmt.(type) {
	case *sql.Insert:
		return n.insert(f, cat.ByID(st.Target), st.Named)
	case *sql.Update:
		return n.change(f, cat.ByID(st.Target), st.Restriction == statement.ByCommand)
	case *sql.Delete:
		return n.change(f, cat.ByID(st.Target), st.Restriction == statement.ByCommand)
	case *sql.Merge:
		return n.merge(f, cat.ByID(st.Target))
	}
	return f.mapQueries(n.subquery)
}

// subquery replaces a query by its rows, or else the subqueries in it.
func (n *narrower) subquery(f fragment, _ bool) string {
	if q := n.query(f.String()); readsRelations(q) {
		if rows, ok := n.rows(q); ok {
			return constantQuery(n.state.Catalog(), q.Columns, rows)
		}
	}
	if f.is(0, "with") { // its names are not in n.with
		return f.String()
	}
	return f.mapQueries(n.subquery)
}

// readsRelations reports whether a query, which may be nil, has a result that can change. Small
// relations count too, so that a statement reads all of them at one moment.
func readsRelations(q *sql.Select) bool { return q != nil && len(plan.Inputs(q.Plan)) > 0 }

// insert narrows an INSERT into the given columns of a table.
func (n *narrower) insert(f fragment, def *catalog.Relation, columns []int) string {
	lo := 0
	for lo < f.len() && !f.from(lo).isQuery() && !(f.is(lo, "(") && f.inside(lo).isQuery()) {
		if lo++; f.is(lo, "values") {
			return f.mapQueries(n.subquery)
		}
	}
	hi := lo
	for hi < f.len() && !f.is(hi, "returning") && !(f.is(hi, "on") && f.is(hi+1, "conflict")) {
		hi++
	}
	if lo == hi || def == nil {
		return f.String()
	}
	source, rest := f.slice(lo, hi), f.from(hi).mapQueries(n.subquery)
	head, q := f.slice(0, lo).String()+" ", n.query(source.String())
	if readsRelations(q) && len(q.Columns) == len(columns) {
		if rows, ok := n.rows(q); ok {
			// An untyped literal is text in a query of its own, but takes the type of its column here.
			fields := slices.Clone(q.Columns)
			for i, c := range columns {
				t := def.Columns[c].Type
				if length, _ := t.Length(); fields[i].Type == value.Of(value.Text) && length == 0 {
					fields[i].Type = t
				}
			}
			return head + constantQuery(n.state.Catalog(), fields, rows) + " " + rest
		}
	}
	text := source.String()
	if !source.is(0, "with") {
		text = source.mapQueries(n.subquery)
	}
	if text == source.String() && rest == f.from(hi).String() {
		return f.String()
	}
	return head + text + " " + rest
}

// merge narrows a MERGE. A target row that comes to match later is not matched, as in PostgreSQL.
func (n *narrower) merge(f fragment, def *catalog.Relation) string {
	f = fragmentOf(f.mapQueries(n.subquery))
	using, on, when := f.find(0, "using"), 0, 0
	for ; when < f.len(); when++ {
		if f.is(when, "on") {
			on = when
		} else if f.is(when, "when") &&
			(f.is(when+1, "matched") || f.is(when+1, "not") && f.is(when+2, "matched")) {
			break
		}
	}
	if on <= using {
		return f.String()
	}
	target, condition := f.slice(2, using), f.slice(on+1, when).String()
	source := n.joined(f.slice(using+1, on), f.String(), nil)
	// If anything but the target could change, a row might be inserted although it has a match.
	constant := n.query("SELECT 1 FROM " + source)
	if keys, ok := n.keysOf(def, target); ok && n.isLarge(def.ID) && !n.mayRenumber(def) &&
		constant != nil && !readsRelations(constant) {
		q := n.query("SELECT " + strings.Join(keys.columns(), ", ") + " FROM " + target.String() + ", " +
			source + " WHERE " + condition)
		if rows, ok := n.rows(q); ok && len(plan.Inputs(q.Plan)) == 1 {
			condition = keys.condition(rows) + " AND (" + condition + ")"
		}
	}
	return f.with(edit{using + 1, on, source}, edit{on + 1, when, condition})
}

// keysOf returns the keyList of a target, unless a query cannot name its keys.
func (n *narrower) keysOf(def *catalog.Relation, target fragment) (keyList, bool) {
	if def == nil || def.Kind != catalog.Table || slices.Contains(n.names, def.Name) {
		return keyList{}, false
	}
	return keyList{n.state.Catalog(), def, target.alias()}, true
}

// joined replaces the items of a FROM list by their rows. If matching is not nil, it returns
// the FROM and WHERE clauses of the statement for a given list, and only the rows that satisfy
// those are kept. text is the statement in which the items are used.
func (n *narrower) joined(list fragment, text string, matching func(string) string) string {
	if list.find(0, "left", "right", "full") < list.len() {
		matching = nil // a missing row would be padded with NULLs
	}
	var edits []edit
	for _, e := range list.fromItems() {
		item := list.slice(e.lo, e.hi)
		q := n.query("SELECT * FROM " + item.String())
		if !readsRelations(q) {
			continue
		}
		columns := usedColumns(text, item, q.Columns)
		if matching == nil {
			q = n.query("SELECT " + columns + " FROM " + item.String())
		} else {
			q = n.query("SELECT DISTINCT " + columns + matching(list.with(edits...)))
		}
		if rows, ok := n.rows(q); ok {
			e.text = "(" + constantQuery(n.state.Catalog(), q.Columns, rows) + ") AS " +
				texts.QuoteIdent(item.alias())
			edits = append(edits, e)
		}
	}
	return list.with(edits...)
}

// usedColumns returns a select list with the columns of an item that a statement may use.
func usedColumns(text string, item fragment, all []plan.Field) string {
	alias, names := item.alias(), namesIn(text)
	var used []string
	whole := slices.Contains(names, "natural")
	for _, f := range all {
		if slices.Contains(names, f.Name) {
			used = append(used, f.Name)
		}
	}
	tokens := tokensOf(text)
	for i, t := range tokens.terms {
		whole = whole || tokens.is(i, "*") && tokens.is(i-1, ",", "returning")
		if tokens.is(i-1, ".") && tokens.terms[i-2].Text == alias && !slices.Contains(used, t.Text) {
			used = append(used, t.Text) // a hidden column
		}
	}
	if whole || used == nil || wholeRows(text, alias) > wholeRows(item.String(), alias) {
		return texts.QuoteIdent(alias) + ".*"
	}
	for i, name := range used {
		used[i] = texts.QuoteIdent(alias) + "." + texts.QuoteIdent(name)
	}
	return strings.Join(used, ", ")
}

// isLarge reports whether any of the relations is large, or may be so in the open transaction.
func (n *narrower) isLarge(relations ...uint32) bool {
	return slices.ContainsFunc(relations, func(id uint32) bool {
		rows, _ := n.counter.StoredRows(id)
		return rows > largeRelationRows || n.s.txn.mayHaveChanged(id)
	})
}

// mayRenumber reports whether a table's keys may be row numbers that the open transaction has
// assigned, and which can be others when it commits.
func (n *narrower) mayRenumber(def *catalog.Relation) bool {
	return def.RowNumber() >= 0 && n.s.txn.mayHaveChanged(def.ID)
}

func (n *narrower) readsUnknown(text string) bool {
	return n.unknown != nil && slices.ContainsFunc(namesIn(text), func(name string) bool {
		return slices.Contains(n.unknown, name)
	})
}

// bind binds a text under the settings of the original statement. It returns nil after an error,
// as for a correlated subquery.
func (n *narrower) bind(text string) *bound {
	raws, err := plancache.ParseWithin(text, n.s.Private, &n.s.Queries.Pool)
	if err != nil || len(raws) != 1 {
		return nil
	}
	raws[0].Settings, raws[0].Custom = n.raw.Settings, n.raw.Custom
	b, err := n.s.bindOver(n.state, &raws[0], sql.Options{}, pgcatalog.Transactions{})
	if err != nil || b.system {
		return nil
	}
	return b
}

// bindInScope is bind after the WITH queries of the statement. It returns the bound statement.
func (n *narrower) bindInScope(text string) sql.Statement {
	if n.err != nil || n.readsUnknown(text) {
		return nil
	}
	if n.with != nil {
		if fragmentOf(text).is(0, "with") {
			text = "SELECT * FROM (" + text + ") AS weir_query"
		}
		if text = strings.Join(n.with, ", ") + " " + text; n.recursive {
			text = "RECURSIVE " + text
		}
		text = "WITH " + text
	}
	if b := n.bind(text); b != nil {
		return b.stmt
	}
	return nil
}

// query binds a query, and returns nil unless the node may evaluate it in advance.
func (n *narrower) query(text string) *sql.Select {
	q, _ := n.bindInScope(text).(*sql.Select)
	if q == nil || q.Draws || q.Sets || q.Recalls || len(q.Columns) == 0 ||
		q.Lock != nil && q.Keys == nil || n.state.MayRead(n.s.currentRole(), q.Plan) != nil {
		return nil
	}
	return q
}

// rows evaluates a query, which may be nil. ok is false unless a statement can hold its rows.
func (n *narrower) rows(q *sql.Select) (rows [][]value.Datum, ok bool) {
	if q == nil || n.err != nil {
		return nil, false
	}
	if (q.Keys != nil || q.Now) && !n.s.inOptimisticTxn() { // for its locks, or for the same now()
		n.err = errNeedsTxn
		return nil, false
	}
	read := func(state State) (err error) {
		n.state = state
		rows, err = n.read(q)
		return err
	}
	var err error
	if q.Keys != nil {
		err = n.s.txn.SelectForUpdate(n.ctx, q, false, read)
	} else {
		err = read(n.state)
	}
	if !errors.Is(err, errEnoughRows) {
		n.err = evaluationError(err)
	}
	return rows, err == nil
}

func (n *narrower) read(q *sql.Select) (rows [][]value.Datum, err error) {
	size, full := 0, false
	add := func(b *batch.Batch) error {
		for i := range b.Len {
			row := b.Row(i)[:len(q.Columns)]
			rows, size = append(rows, row), size+len(row)+value.TextBytes(row)
			if full = len(rows) > table.StatementRows || size > maxNarrowedBytes; full {
				return errEnoughRows
			}
		}
		return nil
	}
	a, err := n.s.Queries.Stream(n.ctx, n.state, q.Plan, add)
	if full {
		return nil, errEnoughRows
	} else if err != nil {
		return nil, err
	}
	defer a.Free()
	for lo := 0; lo < a.Len(); {
		part, err := a.Part(lo, min(lo+resultBatchRows, a.Len()))
		if err == nil {
			err = add(part)
		}
		if err != nil {
			return nil, err
		}
		lo += part.Len
	}
	missing, err := n.state.Notices(q.Plan)
	n.notices = append(n.notices, missing...)
	return rows, err
}

package optimistic

import (
	"fmt"
	"slices"
	"strings"

	"weir/app/tx"
	"weir/app/writeset"
	"weir/internal/sqlquote"
	"weir/protocol/legacy"
	"weir/stream/batch"
	"weir/stream/catalog"
	"weir/stream/fn/texts"
	"weir/stream/sql"
	"weir/stream/value"
)

// Temporary relations belong to one session, and validators never see them. A statement that
// changes only temporary relations runs only on this node. Any other statement that reads one is
// sent with its rows, as a common table expression of the same name.

// Temporaries holds the temporary relations of a session.
type Temporaries = writeset.Temporaries

// names collects the relations that a statement refers to.
type names struct{ temporary, network []*catalog.Relation }

func (n *names) note(r *catalog.Relation) {
	list := &n.network
	if r.Schema == catalog.Temporary {
		list = &n.temporary
	}
	if !slices.Contains(*list, r) {
		*list = append(*list, r)
	}
}

// isLocal reports whether a statement affects only the session's temporary relations.
func (n *names) isLocal(cat *catalog.Catalog, stmt sql.Statement) (bool, *tx.Reject) {
	isSequence := func(r *catalog.Relation) bool { return r.Sequence != nil }
	local, rej := n.changesOnlyTemporaries(cat, stmt)
	switch info := stmt.Common(); {
	case rej != nil:
		return false, rej
	case local && info.Sets && len(info.Parts) == 0 && slices.ContainsFunc(n.network, isSequence),
		!local && slices.ContainsFunc(n.temporary, isSequence):
		return false, mixedChanges()
	}
	return local, nil
}

func mixedChanges() *tx.Reject {
	return tx.RejectSQL("0A000", "temporary relations and others cannot be changed by one statement")
}

func (n *names) changesOnlyTemporaries(
	cat *catalog.Catalog, stmt sql.Statement,
) (bool, *tx.Reject) {
	if _, query := stmt.(*sql.Select); query && len(stmt.Common().Parts) == 0 {
		return len(n.temporary) > 0 && len(n.network) == 0, nil
	}
	all, some := sql.Temporary(cat, stmt)
	if some && !all {
		return false, mixedChanges()
	}
	return all, nil
}

// withoutCharge switches to a separate budget, for work that validators will not repeat. The
// returned function restores the transaction's budget to before.
func (t *Txn) withoutCharge(before batch.Budget) func() {
	of, rows := t.s.Budget, t.s.MaxRows
	t.s.Budget, t.s.MaxRows = t.localBudget(), localRows
	return func() { *of, t.s.Budget, t.s.MaxRows = before, of, rows }
}

// withLocalRandoms switches to a separate range of random values until restore is called. The
// statements that are sent must get the values that validators compute without the others.
func (t *Txn) withLocalRandoms() (restore func()) {
	const first = 1 << 63
	sent := t.s.Randoms
	t.s.Randoms = first + t.randoms
	return func() { t.randoms, t.s.Randoms = t.s.Randoms-first, sent }
}

// atCommit records the ON COMMIT action of a new temporary table.
func (t *Txn) atCommit(stmt sql.Statement) {
	do := stmt.Common().AtCommit
	if do == sql.KeepRows {
		return
	}
	switch s := stmt.(type) {
	case *sql.CreateTable:
		t.s.AtCommit(s.Relation.ID, do)
	case *sql.CreateTableAs:
		t.s.AtCommit(s.Relation.ID, do)
	}
}

// TemporariesAtCommit returns the session's temporary relations as they will be after the
// transaction commits.
func (t *Txn) TemporariesAtCommit() *writeset.Temporaries { return t.s.TemporariesAtCommit() }

// inlineTemporaries rewrites a statement to include the rows of the temporary relations that it
// reads.
func (t *Txn) inlineTemporaries(text string, read []*catalog.Relation) (string, *tx.Reject) {
	if len(read) == 0 {
		return text, nil
	}
	defer t.withoutCharge(*t.s.Budget)()
	ctes := make([]string, len(read))
	for i, r := range read {
		q, rej := t.s.Bind("SELECT * FROM "+sql.Written(t.s.Catalog(), r), nil)
		if rej != nil {
			return "", rej
		}
		rows, rej := t.s.Answer(q.(*sql.Select).Plan)
		if rej != nil {
			return "", rej
		}
		ctes[i] = texts.QuoteIdent(r.Name) + t.rowsAsText(q.(*sql.Select), rows)
	}
	out, ok := sql.With(text, strings.Join(ctes, ", "))
	if !ok {
		return "", tx.RejectSQL("0A000", "this statement cannot read temporary relations")
	}
	if limit := t.on.X.TxLimits().SQLBytes; len(out) > limit {
		rej := tx.RejectSQL("54000", fmt.Sprintf("the temporary relations that the statement reads "+
			"are too large to be sent with it; the fixed limit is %d bytes", limit))
		rej.Hint = "Use an ordinary table, or smaller steps."
		return "", rej
	}
	return out, nil
}

// rowsAsText formats rows as a common table expression, without its name. It uses one array literal
// per column, so that the number of tokens does not grow with the rows.
func (t *Txn) rowsAsText(q *sql.Select, rows [][]value.Datum) string {
	var cols, casts, arrays []string
	for i, f := range q.Columns {
		name := texts.QuoteIdent(f.Name)
		cols, casts = append(cols, name), append(casts, name+"::"+t.typeName(f.Type))
		list := make([]value.Datum, len(rows))
		for j, r := range rows {
			if !r[i].IsNull() {
				list[j] = value.NewText(string(value.AppendText(nil, r[i])))
			}
		}
		text := value.AppendText(nil, value.NewArray(value.Of(value.Text), list))
		arrays = append(arrays, sqlquote.Literal(string(text))+"::text[]")
	}
	names := strings.Join(cols, ", ")
	return " (" + names + ") AS (SELECT " + strings.Join(casts, ", ") + " FROM unnest(" +
		strings.Join(arrays, ", ") + ") AS weir_rows (" + names + "))"
}

// typeName returns the name of a type in SQL. An enum needs its own, or it would sort as text.
func (t *Txn) typeName(of value.Type) string {
	if of.RowID() != 0 {
		return sql.TypeSQL(t.Catalog().Along([]string{}), of, 0)
	}
	element, suffix := of, ""
	if of.Kind == value.Array {
		element, suffix = of.ElemType(), "[]"
	}
	if element.EnumNumber() == 0 || t.on.X.Rules.Has(legacy.EnumsSortAsText) {
		return of.String()
	}
	return sql.Written(t.Catalog(), t.Catalog().TypeNumbered(element.EnumNumber())) + suffix
}

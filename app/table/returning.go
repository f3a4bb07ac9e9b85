package table

import (
	"strconv"

	"weir/app/tx"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/row"
	"weir/stream/sql"
	"weir/stream/value"
)

// ReturningBytes is the maximum encoded size of the RETURNING rows of one statement. Exceeding it
// fails with 54000.
const ReturningBytes = 4 << 20

// Returned collects the rows of RETURNING. Every node evaluates them, because an error in one
// rejects the statement. Only the node with the waiting client keeps them, outside the replicated
// state. A nil *Returned, for a statement without RETURNING, ignores all rows.
type Returned struct {
	exprs         []expr.Expr
	keep          bool
	size          int
	rows          [][]value.Datum
	digest        *ResultDigest
	hasSubqueries bool            // RETURNING has subqueries, and is evaluated as a query over raw
	raw           [][]value.Datum // changed rows, followed by the extra columns of the source query
}

// Returning returns a collector for the clause r. With keep, it retains the rows for a client.
func Returning(r *sql.Returning, keep bool) *Returned {
	return &Returned{exprs: r.Exprs, keep: keep, hasSubqueries: r.Asked != nil}
}

// SetDigest makes the collector add its rows to a result digest.
func (r *Returned) SetDigest(s *ResultDigest) { r.digest = s }

// add evaluates RETURNING for one row.
func (r *Returned) add(vals []value.Datum, env fn.Env) *tx.Reject {
	if r == nil {
		return nil
	}
	if r.hasSubqueries {
		r.raw = append(r.raw, vals)
		return nil
	}
	out, fault := expr.ProjectRow(r.exprs, vals, env)
	if fault != nil {
		return tx.RejectError(fault)
	}
	return r.emit(out)
}

// Answer evaluates a RETURNING clause with subqueries, by calling ask with the changed rows. For
// any other clause it does nothing.
func (r *Returned) Answer(ask func(rows [][]value.Datum) ([][]value.Datum, *tx.Reject)) *tx.Reject {
	if r == nil || !r.hasSubqueries {
		return nil
	}
	rows, rej := ask(r.raw)
	r.raw = nil
	for _, one := range rows {
		if rej = r.emit(one); rej != nil {
			return rej
		}
	}
	return rej
}

// emit accounts for one result row, adds it to the digest, and keeps it if requested.
func (r *Returned) emit(out []value.Datum) *tx.Reject {
	size := value.TextBytes(out)
	if size <= ReturningBytes {
		size = len(row.AppendRowDatums(nil, out))
	}
	if r.size += size; r.size > ReturningBytes {
		return tx.RejectSQL("54000", "the result of RETURNING exceeds the fixed limit of "+
			strconv.Itoa(ReturningBytes>>20)+" MiB")
	}
	r.digest.Row(out)
	if r.keep {
		r.rows = append(r.rows, out)
	}
	return nil
}

// Take returns the rows, if they were kept.
func (r *Returned) Take() [][]value.Datum {
	if r == nil {
		return nil
	}
	return r.rows
}

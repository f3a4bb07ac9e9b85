package session

import (
	"context"
	"slices"
	"strings"

	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/sql"
	"weir/stream/value"
)

// This file implements early lock release for statements that commute.
//
// A lock that is held until its transaction's block is decided lets a row change once in a block.
// Most rows for which transactions compete are totals, though, and additions give the same total in
// any order. At COMMIT, a transaction therefore passes on the locks that it took after its last
// statement that does not commute. Their next owner is then behind: its snapshot lacks a
// transaction that precedes it. It may go on as long as it only adds and inserts too, since no
// result can show the difference. Before any other statement, it waits for the decision and moves
// to the newest state, as it would have for the lock.
//
// No order between the two is enforced, so they can be in flight together.

// commutes reports whether a statement gives the client the same result, and leaves the same rows,
// before or after any other for which that is true.
func commutes(b *bound) bool {
	if info := b.stmt.Common(); info.Routines || info.Restricted != "" || len(info.Parts) > 0 {
		return false
	}
	st, ok := b.stmt.(*sql.Update)
	if !ok {
		return plainInsert(b.stmt) != nil
	}
	def := b.state.Catalog().ByID(st.Target)
	if st.Source != nil || st.Returning != nil || len(def.Checks) > 0 ||
		slices.ContainsFunc(def.Columns, func(c catalog.Column) bool { return c.Computed }) {
		return false
	}
	// The columns that such statements read are disjoint from those that they change.
	keys := slices.Clone(def.Key)
	for _, u := range def.Uniques {
		if keys = append(keys, u.Columns...); u.Where != nil {
			return false
		}
	}
	for _, r := range def.References {
		keys = append(keys, r.Columns...)
	}
	isKey := func(column int) bool { return slices.Contains(keys, column) }
	if st.Where != nil && slices.ContainsFunc(expr.Columns(st.Where),
		func(column int) bool { return !isKey(column) }) {
		return false
	}
	return !slices.ContainsFunc(st.Named, func(column int) bool {
		return isKey(column) || !isAddition(st.Set[column], column)
	})
}

// isAddition reports whether e adds a constant to a column, or subtracts one, without rounding.
func isAddition(e expr.Expr, column int) bool {
	call, ok := e.(*expr.Call)
	if !ok {
		return false
	}
	var rounding *expr.Call // to the type of the column
	if strings.HasPrefix(string(call.Fn), fn.CastName+"(") {
		if rounding, ok = call, len(call.Args) == 1; ok {
			call, ok = call.Args[0].(*expr.Call)
		}
	}
	if !ok || !call.T.Kind.IsInteger() && call.T.Kind != value.Numeric ||
		!strings.HasPrefix(string(call.Fn), "add(") && !strings.HasPrefix(string(call.Fn), "sub(") {
		return false
	}
	own, isColumn := call.Args[0].(expr.Column)
	if !isColumn || own.Index != column || !expr.IsConst(call.Args[1]) {
		return false
	}
	if rounding == nil {
		return true
	}
	env := fn.Env{Meter: fn.NewMeter(amountWork, amountWork)}
	amount, fault := expr.EvalRow(call.Args[1], nil, env)
	rounded, lost := expr.EvalRow(
		&expr.Call{Fn: rounding.Fn, Args: call.Args[1:], T: rounding.T}, nil, env)
	return fault == nil && lost == nil && !amount.IsNull() && rounded.Kind == amount.Kind &&
		value.Compare(rounded, amount) == 0
}

// amountWork bounds the evaluation of that constant.
const amountWork = 1000

// noneToPass is transaction.passFrom after a statement that does not commute.
const noneToPass = -1

// bindCaughtUp is rebind on a state that the statement may use.
func (p *prepared) bindCaughtUp(ctx context.Context, args []value.Datum) (*bound, error) {
	s := p.s
	if s.status == 0 {
		return p.rebindToSend(ctx, args)
	}
	b, err := p.rebind(ctx, args)
	if err != nil || !s.inOptimisticTxn() || isSessionLocal(p.raw) {
		return b, err
	}
	if b.commutes = !s.txn.usesSnapshot() && commutes(b); b.commutes {
		return b, nil
	}
	moved, err := s.txn.catchUp(ctx)
	if err == nil && !moved && readsRows(b.stmt) {
		moved, err = s.txn.refresh(ctx)
	}
	if err != nil || !moved {
		return b, err
	}
	return p.rebind(ctx, args)
}

// catchUp prepares for a statement that does not commute. It reports whether the local state has
// changed.
func (txn *transaction) catchUp(ctx context.Context) (moved bool, err error) {
	if txn.passFrom = noneToPass; !txn.owner.Behind() {
		return false, nil
	}
	if err := txn.await(ctx, txn.owner.AwaitPredecessors); err != nil || txn.usesSnapshot() {
		return true, err
	}
	return true, txn.advance(ctx)
}

// PassLocks passes on the locks of the last statements, if those commute. The caller must call
// decided once the node's state has the outcome of the transaction, or that will not be known soon.
func (txn *transaction) PassLocks() (decided func()) {
	if txn.passFrom == noneToPass {
		return func() {}
	}
	return txn.locks.PassOn(txn.owner, txn.passFrom)
}

package routine

import (
	"weir/app/statement"
	"weir/app/tx"
	"weir/stream/catalog"
	bytecode "weir/stream/routine"
	"weir/stream/sql"
	"weir/stream/value"
)

// executeDynamic runs the statements of EXECUTE, and returns the result of the last.
func (h *host) executeDynamic(f *bytecode.Frame, i int) (res bytecode.Result, err *value.Error) {
	text, null := h.Fragments[i].Text(f)
	if null != nil {
		return res, h.fail(statement.Refused(null))
	}
	if rej := h.s.MayExecuteText(h.f); rej != nil {
		return res, h.fail(rej)
	}
	var list []string
	if rej := h.s.ChargeBinding(sql.Options{Rules: h.s.X.Rules}, func(o sql.Options) *tx.Reject {
		var err error
		if list, err = sql.DynamicStatements(text, o); err != nil {
			return statement.Refused(err)
		}
		return nil
	}); rej != nil {
		return res, h.fail(rej)
	}
	for _, one := range list {
		h.text = one
		if res, err = h.executeOne(f, i); err != nil {
			return res, err
		}
	}
	res.Kind = bytecode.Dynamic
	return res, nil
}

func (h *host) bindDynamic(
	cat *catalog.Catalog, bind func(*catalog.Catalog) *tx.Reject,
) *tx.Reject {
	return h.s.BindAmongNamed(h.f, cat, bind)
}

// checkDynamicBlock rejects EXECUTE of DO in a collective's routine, since the statements of the
// block would see all the pins.
func (h *host) checkDynamicBlock(stmt sql.Statement, i int) *tx.Reject {
	q, ok := stmt.(*sql.Select)
	if !ok || q.Command != "DO" || !h.Fragments[i].Dynamic || h.s.Rights().Collective() == "" {
		return nil
	}
	rej := tx.RejectSQL("0A000", "EXECUTE of DO in a joint routine is not supported")
	rej.Hint = "Execute the statements of the block one by one."
	return rej
}

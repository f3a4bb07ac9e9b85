package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/internal/invariant"
	"weir/protocol/legacy"
	"weir/stream/catalog"
	"weir/stream/expr"
	"weir/stream/fn"
	"weir/stream/fn/library"
	"weir/stream/fn/volatile"
	"weir/stream/sql/parse"
	"weir/stream/value"
)

// checkOf decodes the condition of a CHECK constraint.
func checkOf(k catalog.Check) expr.Expr {
	e, _, err := expr.DecodeExpr(k.Expr)
	invariant.Check(err == nil, "CHECK %q does not decode: %v", k.Name, err)
	return e
}

// dropLengthChecks removes the CHECK constraints that enforce the varchar length of column i. It
// returns the names of the other checks that read the column.
func (c *alteration) dropLengthChecks(i int) (others []string) {
	c.next.Checks = slices.DeleteFunc(c.next.Checks, func(k catalog.Check) bool {
		if k.OfDomain() { // applyDomains derives it again
			return k.Name == catalog.DomainCheckName(i)
		}
		e := checkOf(k)
		if cols := expr.Columns(e); len(cols) != 1 || cols[0] != i {
			if slices.Contains(cols, i) {
				others = append(others, k.Name)
			}
			return false
		}
		c.recheck[k.Name] = true
		isLength := c.b.limitsVarchar(c.next, k)
		if !isLength {
			others = append(others, k.Name)
		}
		return isLength
	})
	return others
}

// rebind binds the named CHECK constraints again, after the type of column col has changed.
func (c *alteration) rebind(names []string, col int) error {
	for i := range c.next.Checks {
		k := &c.next.Checks[i]
		if !slices.Contains(names, k.Name) {
			continue
		}
		if !c.b.rules.Has(legacy.RetypeRebindsOldText) {
			k.SQL = c.retypedSQL(c.writtenCheck(*k))
		}
		raw, err := c.parseCheck(k)
		if err != nil {
			return err
		}
		q, _ := raw.Tree.(*ast.SelectStmt)
		condition := q.TargetList.Items[0].(*ast.ResTarget).Val
		in := &exprContext{scope: c.b.rowScope(c.next), clause: "CHECK", noTime: true}
		e, err := c.b.bindCondition(condition, in)
		if err != nil {
			c.b.asError(err).Detail = "The constraint \"" + k.Name + "\" reads the column \"" +
				c.next.Columns[col].Name + "\"."
			return err
		}
		if k.Expr, err = c.b.encodeExpr(e); err != nil {
			return err
		}
		if expr.Calls(e, volatile.Compute) { // its text needs the function, which must stay
			c.b.noteTemplate(template{check: true, name: k.Name}, condition, e.Type(), in)
		} else if c.b.refuses(legacy.FunctionCopiesGoStale) &&
			c.next.Options.Get(checkOption+k.Name) != "" {
			return c.b.unsupported(c.at, "changing the type of a column whose check calls a function is",
				"Drop the constraint "+parse.QuoteIdent(k.Name)+" first, and add it again afterwards.")
		}
		c.reprint(k)
		c.st.Verify, c.recheck[k.Name] = true, true
	}
	return nil
}

// writtenCheck returns the condition of a check, with the calls of routines that it was bound to.
func (c *alteration) writtenCheck(k catalog.Check) expr.Expr {
	stored := checkOf(k)
	if c.b.rules.Has(legacy.RetypeGuessesFunction) || !expr.Calls(stored, volatile.Compute) {
		return stored
	}
	c.b.payOptions(c.next.Options, 1)
	if e := WrittenCheck(c.b.catalog, c.next, k); e != nil {
		c.b.PayExpr(e)
		return e
	}
	return stored
}

func (c *alteration) parseCheck(k *catalog.Check) (parse.Raw, error) {
	if expr.Calls(checkOf(*k), library.Try) { // which the plain syntax lacks
		return parse.Query("SELECT "+k.SQL, c.b.rules, c.b.Meter)
	}
	return parse.PlainQuery("SELECT "+k.SQL, c.b.Meter)
}

// reprint regenerates the SQL text of a CHECK constraint with the current column names.
func (c *alteration) reprint(k *catalog.Check) {
	if !k.OfDomain() {
		k.SQL = expr.Print(checkOf(*k), c.columnNames())
	}
}

func (c *alteration) columnNames() []string {
	names := make([]string, len(c.next.Columns))
	for i, col := range c.next.Columns {
		names[i] = col.Name
	}
	return names
}

// retypedSQL returns the text by which a stored expression is bound to the new types of columns.
func (c *alteration) retypedSQL(e expr.Expr) string {
	expr.Walk(e, func(e expr.Expr) bool { // for NameComputations
		if call, ok := e.(*expr.Call); ok && call.Fn == volatile.Compute {
			for _, f := range c.b.catalog.Functions("") {
				c.b.Pay(3 + len(f.Body)/2)
			}
		}
		return true
	})
	return StoredSQL(c.b.catalog, c.next, c.withoutWidening(e))
}

// withoutWidening removes the casts of a retyped column to a wider integer type. PostgreSQL has
// operators for mixed integer types and stores no such cast, which would round the values of the
// column's new type.
func (c *alteration) withoutWidening(e expr.Expr) expr.Expr {
	return expr.Rewrite(e, func(e expr.Expr) expr.Expr {
		call, ok := e.(*expr.Call)
		if !ok || len(call.Args) != 1 {
			return e
		}
		arg, ok := call.Args[0].(expr.Column)
		from, to := arg.T.Kind, call.T.Kind
		if ok && value.Int2 <= from && from < to && to <= value.Int8 &&
			call.Fn == fn.CastID(from, to) &&
			slices.ContainsFunc(c.retyped, func(r retyped) bool { return r.column == arg.Index }) {
			return expr.Column{Index: arg.Index, T: call.T}
		}
		return e
	})
}

// keptChecks returns the value of statement.Alter.KeptChecks.
func (c *alteration) keptChecks() (kept []bool) {
	if c.b.rules.Has(legacy.AlterRevalidatesChecks) {
		return nil
	}
	old := map[string][]byte{}
	for _, k := range c.old.Checks {
		if !k.NotValid {
			old[k.Name] = k.Expr
		}
	}
	for _, k := range c.next.Checks {
		kept = append(kept, !c.recheck[k.Name] && slices.Equal(old[k.Name], k.Expr))
	}
	return kept
}

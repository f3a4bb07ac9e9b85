package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// createModel binds CREATE MODEL. Like a function, a model that is replaced takes its callers
// along.
func (b *Binder) createModel(s *parse.CreateModel) (statement.Statement, error) {
	var query *ast.SelectStmt
	if s.Hash == nil {
		as, ok := b.Raw.Tree.(*ast.CreateTableAsStmt)
		if ok && !as.Into.SkipData {
			query, _ = as.Query.(*ast.SelectStmt)
		}
		if query == nil {
			return nil, b.Unsupported(s.Name.At, "training on anything but the rows of a query is", "")
		}
	}
	st, err := b.CreateModel(s, query)
	if err != nil {
		return nil, err
	}
	err = b.rebindCallers(&st.CreateFunction)
	if err != nil && query != nil && b.AsError(err).SQLState == "55000" {
		e := b.AsError(b.Unsupported(s.Name.At, "training a model again while it has callers is",
			"Train it under another name, then run CREATE OR REPLACE MODEL ... FROM with that version."))
		e.Detail, err = b.AsError(err).Detail, e
	}
	return st, err
}

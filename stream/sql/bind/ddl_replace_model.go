package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// createModel binds CREATE MODEL. Like a function, a model that is replaced takes its callers
// along.
func (b *binder) createModel(s *parse.CreateModel) (statement.Statement, error) {
	var query *ast.SelectStmt
	if s.Hash == nil {
		as, ok := b.raw.Tree.(*ast.CreateTableAsStmt)
		if ok && !as.Into.SkipData {
			query, _ = as.Query.(*ast.SelectStmt)
		}
		if query == nil {
			return nil, b.unsupported(s.Name.At, "training on anything but the rows of a query is",
				"Write a SELECT after AS.")
		}
	}
	st, err := b.defineModel(s, query)
	if err != nil {
		return nil, err
	}
	err = b.rebindCallers(&st.CreateFunction)
	if err != nil && query != nil && b.asError(err).SQLState == "55000" {
		e := b.asError(b.unsupported(s.Name.At, "training a model again while it has callers is",
			"Train it under another name, then run CREATE OR REPLACE MODEL ... FROM with that version."))
		e.Detail, err = b.asError(err).Detail, e
	}
	return st, err
}

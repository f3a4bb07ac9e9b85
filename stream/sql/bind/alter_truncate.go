package bind

import (
	"slices"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/parse"
	"weir/stream/sql/statement"
)

// truncate binds TRUNCATE. Tables that reference a truncated table by a foreign key must be
// truncated too.
func (b *binder) truncate(s *ast.TruncateStmt) (statement.Statement, error) {
	st := &statement.Truncate{Restart: s.RestartSeqs}
	for _, n := range Items(s.Relations) {
		rv, ok := n.(*ast.RangeVar)
		if !ok {
			continue
		}
		r, err := b.relation(rv)
		if err != nil {
			return nil, err
		}
		if r.Kind != catalog.Table {
			return nil, b.errorf(rv.Location(), stateWrongObject, "%q is not a table", r.Name)
		}
		b.PaySearch(len(st.Tables))
		if !slices.Contains(st.Tables, r.ID) {
			st.Tables = append(st.Tables, r.ID)
		}
	}
	for i := 0; i < len(st.Tables); i++ {
		r := b.catalog.ByID(st.Tables[i])
		for _, child := range b.catalog.ReferredBy(r.ID) {
			b.PaySearch(len(st.Tables))
			if slices.Contains(st.Tables, child.ID) {
				continue
			}
			if s.Behavior != ast.DropCascade {
				e := b.errorf(b.raw.Offset, stateUnsupported,
					"cannot truncate a table referenced in a foreign key constraint")
				e.Detail = "Table \"" + child.Name + "\" references \"" + r.Name + "\"."
				e.Hint = "Truncate table \"" + child.Name +
					"\" at the same time, or use TRUNCATE ... CASCADE."
				return nil, e
			}
			b.notice("00000", "truncate cascades to table "+parse.QuoteIdent(child.Name), "")
			st.Tables = append(st.Tables, child.ID)
		}
	}
	return st, nil
}

package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/statement"
)

// refresh binds REFRESH MATERIALIZED VIEW for a session. It is a no-op that is accepted because
// dumps contain it.
func (b *binder) refresh(s *ast.RefreshMatViewStmt) (statement.Statement, error) {
	r, err := b.relation(s.Relation)
	switch {
	case err != nil:
		return nil, err
	case r.Kind != catalog.View:
		return nil, b.errorf(s.Relation.Location(), stateUnsupported,
			"%q is not a materialized view", r.Name)
	case s.SkipData:
		return nil, b.unsupported(b.raw.Offset, "WITH NO DATA is",
			"ALTER MATERIALIZED VIEW ... SUSPEND stops a view.")
	}
	return &statement.Release{What: statement.RefreshTag}, nil
}

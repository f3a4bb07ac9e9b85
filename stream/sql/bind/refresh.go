package bind

import (
	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/scope"
	"weir/stream/sql/statement"
)

// refresh binds REFRESH MATERIALIZED VIEW for a session. It is a no-op that is accepted because
// dumps contain it.
func (b *Binder) refresh(s *ast.RefreshMatViewStmt) (statement.Statement, error) {
	r, err := b.Relation(s.Relation)
	switch {
	case err != nil:
		return nil, err
	case r.Kind != catalog.View:
		return nil, b.Errorf(s.Relation.Location(), scope.StateUnsupported,
			"%q is not a materialized view", r.Name)
	case s.SkipData:
		return nil, b.Unsupported(b.Raw.Offset, "WITH NO DATA is",
			"ALTER MATERIALIZED VIEW ... SUSPEND stops a view.")
	}
	return &statement.Release{What: statement.RefreshTag}, nil
}

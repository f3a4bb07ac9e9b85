package bind

import (
	"slices"
	"strings"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/stream/catalog"
	"weir/stream/sql/statement"
)

// maintenanceOptions lists the options of PostgreSQL's maintenance statements.
var maintenanceOptions = map[string]string{
	"VACUUM": "full freeze verbose analyze disable_page_skipping skip_locked index_cleanup " +
		"process_main process_toast truncate parallel skip_database_stats only_database_stats " +
		"buffer_usage_limit",
	"ANALYZE": "verbose skip_locked buffer_usage_limit",
	"REINDEX": "verbose concurrently tablespace",
	"CLUSTER": "verbose",
}

// maintenance binds VACUUM, ANALYZE, REINDEX, CLUSTER and CHECKPOINT for a session. They have no
// effect, but the objects and options that they name must exist.
func (b *binder) maintenance(tree ast.Stmt) (statement.Statement, error) {
	st := &statement.Release{What: "CHECKPOINT"}
	var options *ast.NodeList
	var err error
	switch s := tree.(type) {
	case *ast.VacuumStmt:
		st.What, st.OutsideBlock, options = "ANALYZE", s.IsVacuumcmd, s.Options
		if s.IsVacuumcmd {
			st.What = "VACUUM"
		}
		err = b.checkVacuumed(s)
	case *ast.ReindexStmt:
		st.What, st.OutsideBlock, options = "REINDEX", s.Relation == nil, s.Params
		err = b.checkReindexed(s)
	case *ast.ClusterStmt:
		st.What, st.OutsideBlock, options = "CLUSTER", s.Relation == nil, s.Params
		err = b.checkClustered(s)
	}
	for _, n := range Items(options) {
		d, ok := n.(*ast.DefElem)
		if ok && !slices.Contains(strings.Fields(maintenanceOptions[st.What]), d.Defname) {
			return nil, b.errorf(b.raw.Offset, stateSyntax, "unrecognized %s option %q", st.What,
				d.Defname)
		}
	}
	return st, err
}

func (b *binder) checkVacuumed(s *ast.VacuumStmt) error {
	for _, n := range Items(s.Rels) {
		v, ok := n.(*ast.VacuumRelation)
		if !ok || b.isIndex(v.Relation) || v.Relation.SchemaName == "pg_catalog" {
			continue
		}
		r, err := b.relation(v.Relation)
		if err != nil {
			return err
		}
		for _, n := range Items(v.VaCols) {
			if name, _ := settingText(n); columnNamed(r.Columns, name) < 0 {
				return b.errorf(v.Relation.Location(), stateNoColumn,
					"column %q of relation %q does not exist", name, r.Name)
			}
		}
	}
	return nil
}

func (b *binder) checkReindexed(s *ast.ReindexStmt) (err error) {
	switch s.Kind {
	case ast.REINDEX_OBJECT_SCHEMA:
		_, err = b.schema(s.Name, b.raw.Offset)
	case ast.REINDEX_OBJECT_TABLE:
		err = b.checkStored(s.Relation)
	case ast.REINDEX_OBJECT_INDEX:
		if b.isIndex(s.Relation) {
			return nil
		}
		if _, err = b.relation(s.Relation); err == nil {
			err = b.errorf(s.Relation.Location(), stateWrongObject, "%q is not an index",
				s.Relation.RelName)
		}
	}
	return err
}

func (b *binder) checkClustered(s *ast.ClusterStmt) error {
	if s.Relation == nil {
		return nil
	}
	if err := b.checkStored(s.Relation); err != nil || s.Indexname == "" {
		return err
	}
	r, _ := b.relation(s.Relation)
	if x := b.catalog.Within(r.Schema).LookupIndex(s.Indexname); x != nil && x.Of == r.ID ||
		s.Indexname == catalog.KeyName(r) {
		return nil
	}
	return b.errorf(b.raw.Offset, stateNoObject, "index %q for table %q does not exist",
		s.Indexname, r.Name)
}

// checkStored requires a name to refer to a relation that has rows of its own.
func (b *binder) checkStored(n *ast.RangeVar) error {
	r, err := b.relation(n)
	if err == nil && !r.Indexable() && r.Kind != catalog.Stream {
		return b.errorf(n.Location(), stateWrongObject, "%q is not a table or materialized view",
			r.Name)
	}
	return err
}

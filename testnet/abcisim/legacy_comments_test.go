package abcisim

import (
	"testing"

	"weir/stream/catalog"
)

// TestLegacyComments shows legacy.RenameLosesComment and legacy.ReplacedViewLosesComments. No query
// of a scenario can read comments.
func TestLegacyComments(t *testing.T) {
	for _, c := range []struct{ version, want string }{{"version=2", ""}, {"version=3", "kept"}} {
		x := SingleNode(t, c.version)
		x.MustExec(`CREATE TABLE t (a int CONSTRAINT c CHECK (a > 0));
			COMMENT ON CONSTRAINT c ON t IS 'kept';
			ALTER TABLE t RENAME CONSTRAINT c TO d;
			CREATE VIEW v AS SELECT 1 AS a;
			COMMENT ON VIEW v IS 'kept';
			CREATE OR REPLACE VIEW v AS SELECT 2 AS a`)
		cat := x.nodes[0].app.Snapshot().Catalog
		if got := cat.Lookup("t").Comments.On(catalog.OnConstraint, 0, "d"); got != c.want {
			t.Errorf("%s: the constraint has the comment %q", c.version, got)
		}
		if got := cat.Lookup("v").Comments.On(catalog.OnRelation, 0, ""); got != c.want {
			t.Errorf("%s: the view has the comment %q", c.version, got)
		}
	}
}

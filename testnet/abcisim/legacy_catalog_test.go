package abcisim

import (
	"fmt"
	"strings"
	"testing"
)

func TestSearchForInlinedCopiesIsMeteredFromVersion3(t *testing.T) {
	const kib = 300
	for version, metered := range map[int]bool{2: false, 3: true} {
		x := SingleNode(t, fmt.Sprint("version=", version))
		replace := func() int {
			x.MustExec("CREATE OR REPLACE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT 1'")
			x.MustExec("CREATE OR REPLACE FUNCTION f() RETURNS int LANGUAGE sql AS 'SELECT 2'")
			return int(x.LastBlock.TxWork)
		}
		x.MustExec("CREATE TABLE t (s text)")
		before := replace()
		x.MustExec("CREATE INDEX ON t (s) WHERE s <> '" + strings.Repeat("x", kib<<10) + "'")
		if more := replace() - before; metered && more < kib || !metered && more != 0 {
			t.Errorf("version %d: the index adds %d units", version, more)
		}
	}
}

func TestDependenciesAreLimitedFromVersion3(t *testing.T) {
	for version, want := range map[int]string{2: "ok", 3: "53400"} {
		x := SingleNode(t, fmt.Sprint("orgs=(a, b, c, d, e, f, g, h) version=", version))
		x.SignAs("a")
		x.execNumbered(64, "CREATE TYPE e# AS ENUM ('a')")
		condition := "true"
		for i := range 64 {
			condition += fmt.Sprintf(" AND NULL::e%d IS NULL", i)
		}
		for i := range 16 {
			x.execNumbered(16, fmt.Sprintf("CREATE VIEW v%d_# AS SELECT %s", i, condition))
		}
		x.expect(x.Exec("CREATE VIEW more AS SELECT "+condition, false), want)
	}
}

func TestCommentIsDroppedWithItsConstraintFromVersion3(t *testing.T) {
	for version, want := range map[int]int{2: 1, 3: 0} {
		x := SingleNode(t, fmt.Sprint("version=", version))
		x.MustExec(`CREATE TABLE t (n int CONSTRAINT c CHECK (n > 0));
			COMMENT ON CONSTRAINT c ON t IS 'positive'; ALTER TABLE t DROP CONSTRAINT c`)
		if got := x.Snapshot().Catalog.Lookup("t").Comments; len(got) != want {
			t.Errorf("version %d: the comments are %v", version, got)
		}
	}
}

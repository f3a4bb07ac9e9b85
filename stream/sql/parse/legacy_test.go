package parse

import (
	"errors"
	"strings"
	"testing"

	"github.com/multigres/multigres/go/common/parser/ast"

	"weir/protocol"
	"weir/protocol/legacy"
)

// TestLegacySyntax shows each preserved bug of the parser beside its correction.
func TestLegacySyntax(t *testing.T) {
	canonical := func(r *Raw) string { return r.Canonical }
	target := func(r *Raw) string { return r.Tree.(*ast.DeleteStmt).Relation.RelName }
	cast := func(r *Raw) string {
		e := r.Tree.(*ast.SelectStmt).TargetList.Items[0].(*ast.ResTarget).Val
		names := e.(*ast.TypeCast).TypeName.Names.Items
		return names[len(names)-1].(*ast.String).SVal
	}
	accepted := func(*Raw) string { return "ok" }
	located := func(r *Raw) string {
		if !clausesLocated(r) {
			return "lost"
		}
		return "located"
	}
	const (
		stream  = "CREATE STREAM s (ts timestamp, WATERMARK FOR ts AS "
		pattern = "SELECT * FROM s MATCH_RECOGNIZE (ORDER BY ts PATTERN (a) DEFINE a AS "
	)
	for _, c := range []struct {
		bug      legacy.Bug
		text     string
		describe func(*Raw) string
		old, now string // the description, or an SQLSTATE
	}{
		{legacy.ThreePartNamesMisread, "DELETE FROM weir.public.t", target, "weir", "t"},
		{legacy.VerticalTabEscape, `SELECT E'\v'`, canonical, "SELECT '\v'", "SELECT 'v'"},
		{legacy.ShortStatements, "SELECT" + strings.Repeat(" ", 1<<16), accepted, "54000", "ok"},
		{legacy.RisingWaveSyntaxRejected, "SELECT * EXCEPT (a) FROM t", accepted, "42601", "ok"},
		{legacy.ByteEscapesMisread, `SELECT E'\303\251'`, canonical, "SELECT 'Ã©'", "SELECT 'é'"},
		{legacy.ShortFloatIsDouble, "SELECT 1::float(8)", cast, "float8", "float4"},
		{legacy.SubstringSwapsArguments, "SELECT substring(s FOR 1 FROM 2)", accepted, "ok", "0A000"},
		{
			legacy.InnerOrderByOverwritten, "CREATE TABLE t AS (SELECT 1 ORDER BY 1) ORDER BY 1",
			func(r *Raw) string {
				if _, err := r.Merged(); err != nil {
					return "rejected"
				}
				return "ok"
			}, "ok", "rejected",
		},
		{
			legacy.StreamingClausesLost,
			"SELECT nullif(u.ts, 0) AS n FROM t ASOF JOIN u ON t.k = u.k AND t.ts >= u.ts",
			located, "lost", "located",
		},
		{
			legacy.SystemTimeMisattached,
			"SELECT 1 FROM t ASOF JOIN u FOR SYSTEM_TIME AS OF t.ts ON true", accepted, "ok", "42601",
		},
		{legacy.ClauseExpressionsCutShort, pattern + "x = ARRAY[1, 2])", accepted, "42601", "ok"},
		{legacy.WatermarkIgnoresClauses, stream + "ts OFFSET 1)", accepted, "ok", "42601"},
	} {
		for i, want := range []string{c.old, c.now} {
			version := c.bug.FixedIn() - 1 + uint32(i)
			raws, err := ParseAs(c.text, protocol.For(version), nil)
			var got string
			if e := (*Error)(nil); errors.As(err, &e) {
				got = e.SQLState
			} else {
				got = c.describe(&raws[0])
			}
			if got != want {
				t.Errorf("version %d, %.80s: got %q, want %q", version, c.text, got, want)
			}
		}
	}
}

func TestCarriageReturnInAName(t *testing.T) {
	const text = "SELECT 1 AS \"a\rb\""
	if _, err := ParseAs(text, protocol.For(4), nil); err != nil {
		t.Error(err)
	}
	_, err := Parse(text)
	if e, ok := errors.AsType[*Error](err); !ok || e.SQLState != stateUnsupported {
		t.Errorf("the newest version: %v", err)
	}
}

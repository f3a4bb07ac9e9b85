package parse

import (
	"errors"
	"strings"
	"testing"

	"github.com/multigres/multigres/go/common/parser/ast"
)

func TestQualifyIsAClauseOnlyWhereNoNameFits(t *testing.T) {
	for text, clause := range map[string]bool{
		"SELECT a FROM t QUALIFY n = 1":                                     true,
		"SELECT a FROM t qualify QUALIFY (qualify = 1) ORDER BY qualify":    true,
		"SELECT a FROM t JOIN qualify q ON true WHERE b QUALIFY (c)":        true,
		"SELECT a FROM t GROUP BY qualify + 1 WINDOW w AS () QUALIFY NOT b": true,
		"SELECT a FROM t FOR SYSTEM_TIME AS OF now() QUALIFY t.order":       true,
		"SELECT 1 qualify FROM t qualify WHERE qualify - 1 > 0":             false,
		"SELECT a FROM t qualify (a, b)":                                    false,
		"SELECT a FROM f() qualify (a int) WHERE a LIKE qualify(b)":         false,
		"SELECT a FROM t qualify LEFT JOIN u ON true":                       false,
	} {
		for _, text := range []string{text, canonicalOf(t, text)} {
			raws, err := Parse("SELECT 1; " + text)
			if err != nil || (Qualify(raws[1].Tree.(*ast.SelectStmt)) != nil) != clause {
				t.Errorf("%s: %v", text, err)
			}
		}
	}
}

func TestErrorsAfterSplicesPointIntoTheText(t *testing.T) {
	for _, marked := range []string{
		"SELECT 'é'; SELECT TRY_CAST(a AS int), TRY_CAST(b + ^AS int)",
		"SELECT TRY_CAST(a AS int) FROM t QUALIFY TRY_CAST(a AS bool) ORDER ^a",
		"SELECT a FROM t QUALIFY a = ^= 1",
		"SELECT a FROM t ^QUALIFY a, b",
	} {
		before, after, _ := strings.Cut(marked, "^")
		_, err := Parse(before + after)
		if e, ok := errors.AsType[*Error](err); !ok || e.Position != len([]rune(before))+1 {
			t.Errorf("%s: %#v", marked, err)
		}
	}
}

package parse

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/multigres/multigres/go/common/parser/ast"
)

// TestVisit checks that Visit visits the same nodes as the grammar's Rewrite, in the same order.
func TestVisit(t *testing.T) {
	names, err := filepath.Glob("../bind/testdata/*/*")
	if err != nil {
		t.Fatal(err)
	}
	nodes, texts := 0, regexp.MustCompile(`(?s)\n\n[^\n]+\n([^\n].*?)\n----\n`)
	for _, name := range names {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range texts.FindAllSubmatch(b, -1) {
			raws, err := Parse(string(m[1]))
			if err != nil {
				continue
			}
			for _, raw := range raws {
				var got, want []ast.Node
				Visit(raw.Tree, func(n ast.Node) bool {
					got = append(got, n)
					return true
				})
				ast.Rewrite(raw.Tree, func(c *ast.Cursor) bool {
					want = append(want, c.Node())
					ref, shared := c.Node().(*ast.MultiAssignRef)
					return !shared || ref.Colno == 1
				}, nil)
				if !slices.Equal(got, want) {
					t.Errorf("%s: %d nodes, want %d", raw.Text, len(got), len(want))
				}
				nodes += len(want)
			}
		}
	}
	if nodes < 10_000 {
		t.Errorf("only %d nodes are compared", nodes)
	}
}

func TestSharedSourceDoesNotTakeExponentialTime(t *testing.T) {
	const depth = 4
	text := "SELECT 1"
	for range depth {
		text = "WITH u AS (UPDATE t SET (a, b, c) = (" + text + ")) SELECT 1"
	}
	raws, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	updates := 0
	Visit(raws[0].Tree, func(n ast.Node) bool {
		if _, ok := n.(*ast.UpdateStmt); ok {
			updates++
		}
		return true
	})
	if updates != depth {
		t.Errorf("%d visits of %d statements", updates, depth)
	}
}

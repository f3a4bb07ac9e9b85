package verdict

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"weir/client/verify"
	"weir/client/verify/refusal"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// Nodes bind queries under the newest rules, so the newest dialect must have them. A draft that
// declares no difference yet can share the dialect of the version before.
func TestANewVersionNeedsANewDialect(t *testing.T) {
	if dialects[verify.NewestDialect] == (protocol.Rules{}) {
		return
	}
	declares := regexp.MustCompile(fmt.Sprintf(`(fixedIn|Since = )%d\b`, protocol.Drafted))
	files, err := filepath.Glob("../../protocol/*/*.go")
	if err != nil || len(files) == 0 {
		t.Fatal("the declarations of the versions are missing:", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.HasSuffix(file, "_test.go") && declares.Match(text) {
			t.Errorf("%s changes the rules, so add a dialect: see docs/design/proofs.md", file)
		}
	}
}

func TestFileInANewerDialectIsNotCalledForged(t *testing.T) {
	vectors := golden(t)
	v := vectors.Evidence[0]
	e, err := verify.Decode(unhex(t, v.File))
	if err != nil {
		t.Fatal(err)
	}
	for _, e.Dialect = range []verify.Dialect{verify.NewestDialect + 1, verify.Dialect01} {
		file, err := verify.Build(e)
		if err == nil {
			_, err = VerifyWithRoot(file, vectors.root(t, v.Root), verify.Options{})
		}
		if refusal.CodeOf(err) != refusal.Version || !strings.Contains(err.Error(), "dialect") {
			t.Errorf("dialect %d: %v", e.Dialect, err)
		}
	}
}

func TestNodeNamesTheOldestDialectThatVerifiersOfItsNetworkKnow(t *testing.T) {
	cat, err := catalog.LoadSchemas(nil, nil, nil, nil, catalog.FirstUserID)
	if err != nil {
		t.Fatal(err)
	}
	const plain, wide = "SELECT 1", "SELECT 1e50 + 1"
	for _, c := range []struct {
		text            string
		height, network uint32 // the versions at the proven height, and now
		want            verify.Dialect
	}{
		{plain, 3, 3, verify.Dialect02},
		{wide, 3, 4, verify.Dialect03},
		{plain, 4, 4, verify.Dialect03},
		{wide, 4, 4, verify.Dialect03},
		{plain, 5, 5, verify.Dialect03},
	} {
		rules := protocol.Rules{}.OnNetwork(protocol.For(c.network))
		q, err := sql.Query(c.text, cat, sql.Options{Rules: rules})
		if err != nil {
			t.Fatal(err)
		}
		if got := DialectOf(q, c.text, cat, protocol.For(c.height)); got != c.want {
			t.Errorf("%+v: dialect %s", c, got)
		}
	}
	// No older dialect gives this text the plan.
	q, err := sql.Query(plain, cat, sql.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if got := DialectOf(q, wide, cat, protocol.For(4)); got != verify.NewestDialect {
		t.Errorf("dialect %s", got)
	}
}

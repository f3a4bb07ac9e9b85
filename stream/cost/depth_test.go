package cost_test

import (
	"errors"
	"flag"
	"strings"
	"testing"

	"weir/protocol"
	"weir/stream/cost"
	"weir/stream/expr"
	"weir/stream/sql"
	"weir/stream/sql/parse"
)

var deepest = flag.Bool("cost.deepest", false, "bind the deepest trees, in 1 GB of memory")

// TestTreeDepthAtItsEdge tests the limit on parse tree depth. It uses a column named "or", which
// resets the lexical estimate of nesting.
func TestTreeDepthAtItsEdge(t *testing.T) {
	const around = 5 // enclosing levels: statement, select list, target, name list, name
	text := func(depth int) string { return "SELECT t.or" + strings.Repeat("+t.or", depth-around-1) }
	if _, err := sql.Parse(text(parse.MaxTreeDepth)); err != nil {
		t.Error(err)
	}
	if _, err := sql.Parse(text(parse.MaxTreeDepth + 1)); !tooComplex(err) {
		t.Errorf("one level more: %v", err)
	}
	if _, err := sql.Parse("SELECT " + list(10*parse.MaxTreeDepth, "a", " OR ")); err != nil {
		t.Errorf("operands of OR are on one level: %v", err)
	}
}

// TestDeepestTreesFitTheStack checks that the binder survives the deepest tree that fits in an SQL
// text, because blocks without metered planning do not enforce MaxTreeDepth. A stack overflow would
// kill the test binary.
func TestDeepestTreesFitTheStack(t *testing.T) {
	if !*deepest {
		t.Skip("needs -cost.deepest")
	}
	cat := newCatalog(t)
	planned(t, cat, `CREATE TABLE d ("or" int, "end" int)`, cost.MaxWork)
	const version2Text = 1 << 20 // the longest text that is planned without a meter
	for _, form := range []string{
		strings.Repeat("~ ", 120) + "d.or+ @", "@" + strings.Repeat("+1", 120) + "+d.or",
		"@" + strings.Repeat("::int", 120) + "+d.or", strings.Repeat("NOT ", 120) + "d.or= @",
		"@" + strings.Repeat("IN(1)", 120) + "+d.or ", "mod(d.end,@)", "(d.end,@)", "ARRAY[d.end,@]",
		"least(d.end,@)", "d.or IN(d.end,@)",
	} {
		toks, _ := parse.Tokens(strings.Replace(form, "@", "", 1))
		n := min(version2Text/(len(form)-1), parse.MaxTokens/len(toks)) - 20
		o := sql.Options{Meter: cost.Off, Rules: protocol.For(2)}
		// The innermost name is undefined, so the binder descends all the way and then fails immediately.
		raws, err := sql.ParseAs("SELECT "+nest(n, form, "missing ")+" FROM d", o)
		if err == nil {
			_, err = sql.Bind(raws[0], cat, o)
		}
		if e, ok := errors.AsType[*sql.Error](err); !ok || e.SQLState != "42703" {
			t.Errorf("%.30s: %v", form, err)
		}
	}
}

func tooComplex(err error) bool {
	e, ok := errors.AsType[*sql.Error](err)
	return ok && e.SQLState == "54001"
}

// TestStoredExpressionsDecodeAgain is a regression test: a unique index with a predicate too deep
// to decode used to halt every validator.
func TestStoredExpressionsDecodeAgain(t *testing.T) {
	cat := newCatalog(t)
	planned(t, cat, "CREATE FUNCTION f(x boolean) RETURNS boolean RETURN "+strings.Repeat("NOT ", 100)+
		"x", cost.MaxWork)
	index := func(depth int) error {
		return planned(t, cat, "CREATE UNIQUE INDEX ON t (a) WHERE f("+
			strings.Repeat("NOT ", depth-101)+"b)", cost.MaxWork).err
	}
	if err := index(expr.MaxDepth); err != nil {
		t.Error(err)
	}
	if err := index(expr.MaxDepth + 1); !tooComplex(err) {
		t.Errorf("one level more: %v", err)
	}
}

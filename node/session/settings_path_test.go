package session

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/tx"
	"weir/node/pgwire"
)

// TestPath checks that a session uses its role's search path by default. In a network without
// schemas, a path of only public is not sent to validators.
func TestPath(t *testing.T) {
	own := []string{"alpha", "public"}
	for _, c := range []struct {
		set         string
		own         []string
		want, shown string
	}{
		{"", nil, "[]", "public"},
		{"", own, "[alpha public]", `"$user", public`},
		{"public", nil, "[]", "public"},
		{"public", own, "[public]", "public"},
		{`"$user", public`, nil, "[]", `"$user", public`},
		{`"$user", public`, own, "[alpha public]", `"$user", public`},
		{`shop, "My shop"`, own, "[shop My shop]", `shop, "My shop"`},
		{`""`, own, "[pg_catalog]", `""`},
	} {
		v, err := newSettings(pgwire.StartupParams{Options: map[string]string{searchPath: c.set}})
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(v.Path(c.own)); got != c.want {
			t.Errorf("%q of %v: %s, want %s", c.set, c.own, got, c.want)
		}
		if got := v.Displayed(c.own)[searchPath]; got != c.shown {
			t.Errorf("%q of %v is shown as %s, want %s", c.set, c.own, got, c.shown)
		}
	}
}

func TestCheckPath(t *testing.T) {
	most := strings.Repeat("a, ", tx.MaxPath-1) + "a"
	for text, ok := range map[string]bool{
		"": true, "public": true, "a b": false, `"a`: false, most: true, most + ", a": false,
	} {
		if got, err := checkPath(text); (err == nil) != ok || got == "" && ok {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
}

package lightclient

import (
	"strings"
	"testing"

	"weir/client"
)

// TestDial checks that a node that is listed twice counts once, so it cannot be its own witness.
func TestDial(t *testing.T) {
	urls := []string{
		"http://127.0.0.1:1", "http://127.0.0.1:2/", "http://127.0.0.1:1/", "http://127.0.0.1:2",
	}
	n, err := Dial(urls, client.New, t.TempDir(), nil)
	if err != nil || len(n.All) != 2 {
		t.Errorf("%+v, %v", n, err)
	}
}

// TestPlain checks that text from a node cannot control a terminal, change the text direction or
// flood a log.
func TestPlain(t *testing.T) {
	long := strings.Repeat("ü", plainRunes)
	for text, want := range map[string]string{
		"relation \"größe\" is gone":   "relation \"größe\" is gone",
		"\x1b[2J\x07\n\xff":            "?[2J???",
		"a\u202eb\u061cc\u200bd\ufeff": "a?b?c?d?",
		long:                           long,
		long + "ü":                     long + "...",
	} {
		if got := Plain(text); got != want {
			t.Errorf("%q: %q, not %q", text, got, want)
		}
	}
}

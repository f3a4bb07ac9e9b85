package networks

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestRead(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "links.toml")
	for text, want := range map[string]string{
		"\ufeff[north]\r\nnodes = ['https://a']\r\nca = 'a.pem'\r\n": "[https://a]  " +
			filepath.Join(dir, "a.pem"),
		"[north]\nurl = 'https://a'":   `unknown setting "north.url"`,
		"[north]\nnodes = 'https://a'": "line 2",
		"[north]\ntoken = “x”":         "line 2",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(Read(path)); !strings.Contains(got, want) {
			t.Errorf("%q gives %s", text, got)
		}
	}
}

package verify_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"weir/internal/browser"
	"weir/web/verify"
)

var shots = flag.String("shots", "", "write pictures of the page into this directory")

// TestPage opens the page from disk in a real browser and selects files in it, as a user would.
func TestPage(t *testing.T) {
	b := browser.Open(t, "")
	dir := t.TempDir()
	page := filepath.Join(dir, "verify.html")
	if err := os.WriteFile(page, verify.Page("test"), 0o600); err != nil {
		t.Fatal(err)
	}
	bills, err := os.ReadFile("../../node/testdata/v1/bills.weir")
	if err != nil {
		t.Fatal(err)
	}
	spoiled := bytes.Clone(bills)
	spoiled[len(spoiled)/2] ^= 1
	foreign, err := os.ReadFile(genesisFile)
	if err != nil {
		t.Fatal(err)
	}
	foreign = bytes.Replace(foreign, []byte("weir-dev"), []byte("weir-two"), 1)
	put := func(name string, b []byte) string {
		name = filepath.Join(dir, name)
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	genesis, err := filepath.Abs(genesisFile)
	if err != nil {
		t.Fatal(err)
	}
	const other = "SELECT * FROM bills WHERE city = 'Rome'"
	hostile := "<img src=x onerror=alert(1)>\u202e.weir"
	b.Ask("Page.navigate", map[string]any{"url": "file://" + page}, nil)
	until(b, "document.readyState + !!document.querySelector('#proof input')", "completetrue")
	for _, step := range []struct{ name, genesis, proof, says string }{
		{"proven", genesis, put("bills.weir", bills), "This result is proven."},
		{"spoiled", genesis, put("spoiled.weir", spoiled), "This file proves nothing."},
		{
			"foreign", put("other.json", foreign), put("bills.weir", bills),
			"This proof is from another network.",
		},
		{"question", genesis, put("rome.weir", withSQLText(bills, other)), "it gives another plan"},
		{"nonsense", genesis, put(hostile, []byte("<b>")), "This is not a proof."},
		{"again", genesis, put("bills.weir", bills), "1 of 1 validator signed it."},
	} {
		b.Choose("#trust input", step.genesis)
		b.Choose("#proof input", step.proof)
		until(b, "document.getElementById('verdict').innerText", step.says)
		if *shots != "" {
			for _, s := range []struct {
				name, scheme string
				width        int
			}{{"laptop-light", "light", 1440}, {"laptop-dark", "dark", 1440}, {"phone", "light", 390}} {
				screenshot(b, filepath.Join(*shots, step.name+"-"+s.name+".png"), s.width, s.scheme)
			}
		}
	}
	if text := eval(b, "document.body.innerText"); strings.Contains(text, "[object") ||
		!strings.Contains(text, "SELECT * FROM bills WHERE city = 'Oslo'") {
		t.Errorf("the page says %s", text)
	}
	if n := eval(b, "document.querySelectorAll('img, b').length"); n != "0" {
		t.Errorf("a text of a user has become %s elements", n)
	}
	if faults := b.Faults(); len(faults) > 0 {
		t.Errorf("the browser reports %q", faults)
	}
}

// eval returns the value of an expression as text.
func eval(b *browser.Page, expression string) string {
	b.T.Helper()
	return fmt.Sprint(b.Run(expression))
}

// until waits until the value of an expression contains want.
func until(b *browser.Page, expression, want string) {
	b.T.Helper()
	quoted, _ := json.Marshal(want)
	b.Until("String(" + expression + ").includes(" + string(quoted) + ")")
}

// screenshot saves an image of the entire page at a given width and colour scheme.
func screenshot(b *browser.Page, file string, width int, scheme string) {
	b.T.Helper()
	b.Ask("Emulation.setDeviceMetricsOverride", map[string]any{
		"width": width, "height": 800, "deviceScaleFactor": 1, "mobile": width < 600,
	}, nil)
	b.Ask("Emulation.setEmulatedMedia", map[string]any{
		"features": []map[string]string{{"name": "prefers-color-scheme", "value": scheme}},
	}, nil)
	var shot struct{ Data []byte }
	b.Ask("Page.captureScreenshot", map[string]any{"captureBeyondViewport": true}, &shot)
	if err := os.WriteFile(file, shot.Data, 0o600); err != nil {
		b.T.Error(err)
	}
}

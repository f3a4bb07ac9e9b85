package web

import (
	"bytes"
	"errors"
	"io/fs"
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// each visits the console's own files, skipping the third-party libraries in packages/.
func each(t *testing.T, visit func(name, text string)) {
	t.Helper()
	err := fs.WalkDir(Files, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || strings.HasPrefix(name, "packages/") {
			return err
		}
		b, err := fs.ReadFile(Files, name)
		visit(name, string(b))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// dangerous matches the constructs through which user data could become markup or code.
var dangerous = regexp.MustCompile(`innerHTML|outerHTML|dangerouslySet|insertAdjacent|style=|` +
	`document\.write|\beval\b|new Function|srcdoc|javascript:|setHTML|createContextualFragment`)

func TestTextStaysText(t *testing.T) {
	each(t, func(name, text string) {
		for i, line := range strings.Split(text, "\n") {
			if found := dangerous.FindString(line); found != "" {
				t.Errorf("%s:%d has %q", name, i+1, found)
			}
		}
	})
}

var address = regexp.MustCompile(`(?i)\b(?:https?|wss?):\s*//[^\s"'<>]*`)

func TestNoOtherHost(t *testing.T) {
	each(t, func(name, text string) {
		for _, found := range address.FindAllString(text, -1) {
			if found != "http://www.w3.org/2000/svg" {
				t.Errorf("%s names %s", name, found)
			}
		}
	})
}

// The page preloads each of its modules, so that the browser requests them in parallel.
func TestPreload(t *testing.T) {
	page, err := fs.ReadFile(Files, "index.html")
	if err != nil {
		t.Fatal(err)
	}
	named := map[string]bool{"app.js": true}
	preload := regexp.MustCompile(`modulepreload" href="console/([^"]+)"`)
	for _, m := range preload.FindAllSubmatch(page, -1) {
		named[string(m[1])] = true
		if _, err := fs.Stat(Files, string(m[1])); err != nil {
			t.Error(err)
		}
	}
	each(t, func(name, _ string) {
		if strings.HasSuffix(name, ".js") && !strings.HasPrefix(name, "verify/") && !named[name] {
			t.Errorf("index.html does not preload %s", name)
		}
	})
}

// TestScripts runs parts of the console without a browser.
func TestScripts(t *testing.T) {
	node, err := exec.LookPath("node")
	if err != nil {
		t.Skip("node is not installed")
	}
	for script, want := range map[string]string{
		// A tab that opens while another holds the block stream also gets the earlier blocks. A tab that
		// the node refuses draws nothing.
		"second_tab": "refused with 401\ndrawn 0 times\n5 blocks, drawn 1 times\n",
		// The memory of a page that stays open is bounded.
		"busy_stream": "1000 rows are marked\n",
		// A number never loses digits without showing it.
		"cut_fraction": "12.99 0.1234 9.477… 1.23456e+20\n",
	} {
		out, err := exec.CommandContext(t.Context(), node, "testdata/"+script+".mjs").Output()
		if no, ok := errors.AsType[*exec.ExitError](err); ok && bytes.Contains(no.Stderr,
			[]byte("outside a module")) {
			t.Skip("this node is too old to see that a file is a module")
		}
		if err != nil || string(out) != want {
			t.Errorf("%s: %v\n%s, want\n%s", script, err, out, want)
		}
	}
}

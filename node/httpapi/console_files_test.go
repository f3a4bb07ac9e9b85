package httpapi_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/fstest"

	"weir/node/httpapi"
)

// handler serves the console's routes. For an error it writes only the message.
func handler(pages, checker fstest.MapFS) http.Handler {
	mux := http.NewServeMux()
	for _, r := range httpapi.Routes(pages, checker) {
		mux.HandleFunc(r.Pattern, func(w http.ResponseWriter, q *http.Request) {
			if err := r.Handle(w, q); err != nil {
				http.Error(w, err.Error(), http.StatusNotFound)
			}
		})
	}
	return mux
}

func TestFiles(t *testing.T) {
	long := strings.Repeat("a { color: red }\n", 100)
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, _ = io.WriteString(z, "\x00asm")
	_ = z.Close()
	h := handler(fstest.MapFS{
		"index.html":            {Data: []byte("<!doctype html>")},
		"style.css":             {Data: []byte(long)},
		"packages/x-1.2.3/x.js": {Data: []byte("export {}")},
	}, fstest.MapFS{"verify.wasm.gz": {Data: packed.Bytes()}})
	get := func(path string, headers ...string) *httptest.ResponseRecorder {
		r := httptest.NewRequest("GET", path, nil)
		for i := 0; i < len(headers); i += 2 {
			r.Header.Set(headers[i], headers[i+1])
		}
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		return w
	}
	for path, want := range map[string]struct{ kind, cache, body string }{
		"/":                  {"text/html; charset=utf-8", "no-cache", "<!doctype html>"},
		"/console/style.css": {"text/css; charset=utf-8", "no-cache", long},
		"/console/packages/x-1.2.3/x.js": {
			"text/javascript; charset=utf-8", "public, max-age=31536000, immutable", "export {}",
		},
		"/console/verify/verify.wasm": {"application/wasm", "no-cache", "\x00asm"},
	} {
		w := get(path)
		if w.Code != 200 || w.Body.String() != want.body || w.Header().Get("Content-Type") != want.kind ||
			w.Header().Get("Cache-Control") != want.cache || w.Header().Get("Content-Encoding") != "" {
			t.Errorf("%s: %d %v", path, w.Code, w.Header())
		}
		for name, part := range map[string]string{
			"Content-Security-Policy":      "default-src 'none'; script-src 'self' 'wasm-unsafe-eval';",
			"X-Content-Type-Options":       "nosniff",
			"Referrer-Policy":              "no-referrer",
			"Cross-Origin-Opener-Policy":   "same-origin",
			"Cross-Origin-Resource-Policy": "same-origin",
		} {
			if !strings.HasPrefix(w.Header().Get(name), part) {
				t.Errorf("%s: %s is %q", path, name, w.Header().Get(name))
			}
		}
		again := get(path, "If-None-Match", w.Header().Get("ETag"))
		if again.Code != 304 || again.Body.Len() > 0 {
			t.Errorf("%s again: %d, %d bytes", path, again.Code, again.Body.Len())
		}
	}
	for _, path := range []string{"/console/style.css", "/console/verify/verify.wasm"} {
		w := get(path, "Accept-Encoding", "gzip, br")
		if w.Header().Get("Content-Encoding") != "gzip" || w.Body.Len() >= len(long) {
			t.Errorf("%s is not packed: %v", path, w.Header())
		}
	}
	if w := get("/console/"); w.Code != 302 || w.Header().Get("Location") != "/" {
		t.Errorf("/console/: %d", w.Code)
	}
	for _, path := range []string{"/console/nothing.js", "/console/..%2f..%2fgo.mod", "/other"} {
		if w := get(path); w.Code != 404 {
			t.Errorf("%s: %d", path, w.Code)
		}
	}
}

package httpapi

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"mime"
	"net/http"
	"path"
	"regexp"
	"strings"
	"sync"

	"weir/client/api"
)

// FORMER PACKAGE console serves the pages of web/ over HTTP.
//
//	GET /               the page
//	GET /console/...    what it needs
//
// Files whose path names their version stay in the browser for a year; all others are asked for
// again and answered with 304 as long as they are the same. Everything goes out under a
// Content-Security-Policy that lets the page run its own files, talk to its own node, and no more.
//
// The package knows nothing of the network: pages ask the API. Invariant: a path outside of the
// embedded files is never opened.

// policy lets the page run its own scripts and the verifier, and talk to its own node.
const policy = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; worker-src 'self'; " +
	"style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; " +
	"frame-ancestors 'none'; require-trusted-types-for 'script'"

// named is a path that names the version of what it holds.
var named = regexp.MustCompile(`-\d+\.\d+\.\d+/|-[0-9a-f]{16,}\.`)

// types are those of the files here; the table of the operating system may have others.
var types = map[string]string{
	".html": "text/html; charset=utf-8", ".js": "text/javascript; charset=utf-8",
	".css": "text/css; charset=utf-8", ".svg": "image/svg+xml", ".wasm": "application/wasm",
	".json": "application/json",
}

// Routes serve the files of the console, and under verify/ those of the checker of proofs.
func Routes(pages, checker fs.FS) []Route {
	s := &server{pages: pages, checker: checker, ready: map[string]*file{}}
	return []Route{
		{Pattern: "GET /{$}", Handle: func(w http.ResponseWriter, r *http.Request) error {
			return s.send(w, r, "index.html")
		}},
		{Pattern: "GET /console/{file...}", Handle: func(w http.ResponseWriter, r *http.Request) error {
			name := r.PathValue("file")
			if name == "" || name == "index.html" {
				http.Redirect(w, r, "/", http.StatusFound)
				return nil
			}
			return s.send(w, r, name)
		}},
	}
}

// server keeps the files that were asked for as they go out.
type server struct {
	pages, checker fs.FS

	mu    sync.Mutex
	ready map[string]*file
}

// file is a file with its compressed form, nil where that is not shorter.
type file struct {
	plain, packed []byte
	tag           string
}

func (s *server) send(w http.ResponseWriter, r *http.Request, name string) error {
	f, err := s.file(name)
	if err != nil {
		return &api.Error{
			Status: http.StatusNotFound, SQLState: "42704",
			Message: fmt.Sprintf("the console has no file %q", name), Hint: "It begins at /.",
		}
	}
	h := w.Header()
	h.Set("Content-Security-Policy", policy)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	h.Set("ETag", f.tag)
	h.Set("Vary", "Accept-Encoding")
	h.Set("Cache-Control", "no-cache")
	if named.MatchString(name) {
		h.Set("Cache-Control", "public, max-age=31536000, immutable")
	}
	if strings.Contains(r.Header.Get("If-None-Match"), f.tag) {
		w.WriteHeader(http.StatusNotModified)
		return nil
	}
	kind := types[path.Ext(name)]
	if kind == "" {
		kind = mime.TypeByExtension(path.Ext(name))
	}
	if kind == "" {
		kind = "text/plain; charset=utf-8"
	}
	h.Set("Content-Type", kind)
	body := f.plain
	if f.packed != nil && strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		h.Set("Content-Encoding", "gzip")
		body = f.packed
	}
	h.Set("Content-Length", fmt.Sprint(len(body)))
	_, _ = w.Write(body) // a failure means that the reader is gone
	return nil
}

// file reads a file when it is first asked for. One that is stored as NAME.gz goes out as NAME.
func (s *server) file(name string) (*file, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f := s.ready[name]; f != nil {
		return f, nil
	}
	from, at := s.pages, name
	if of, ok := strings.CutPrefix(name, "verify/"); ok {
		from, at = s.checker, of
	}
	f := &file{}
	var err error
	if f.packed, err = fs.ReadFile(from, at+".gz"); err == nil {
		f.plain, err = unpack(f.packed)
	} else if f.plain, err = fs.ReadFile(from, at); err == nil {
		f.packed, err = pack(f.plain)
	}
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(f.plain)
	f.tag = `"` + hex.EncodeToString(sum[:16]) + `"`
	s.ready[name] = f
	return f, nil
}

func unpack(packed []byte) ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}

func pack(plain []byte) ([]byte, error) {
	var b bytes.Buffer
	w, err := gzip.NewWriterLevel(&b, gzip.BestCompression)
	if err != nil {
		return nil, err
	}
	if _, err := w.Write(plain); err != nil {
		return nil, err
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	if b.Len() >= len(plain) {
		return nil, nil
	}
	return b.Bytes(), nil
}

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

// This file serves the web console, whose files are in web/.
//
//	GET /               the page
//	GET /console/...    its scripts, styles and other assets
//
// Files whose path contains a version may be cached for a year. All others are revalidated with an
// ETag. A Content-Security-Policy allows the page to load only its own files and to connect only to
// its own node.
//
// The pages get all information about the network from the API. A path outside the embedded files
// is never opened.

// consolePolicy is the Content-Security-Policy. It lets the page run its own scripts and the proof
// verifier, and connect to its own node.
const consolePolicy = "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; worker-src " +
	"'self'; " +
	"style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; " +
	"frame-ancestors 'none'; require-trusted-types-for 'script'"

// versionedPath matches paths that contain a version number or a content hash.
var versionedPath = regexp.MustCompile(`-\d+\.\d+\.\d+/|-[0-9a-f]{16,}\.`)

// contentTypes fixes the MIME types of the console's files, because the operating system's table
// may differ.
var contentTypes = map[string]string{
	".html": "text/html; charset=utf-8", ".js": "text/javascript; charset=utf-8",
	".css": "text/css; charset=utf-8", ".svg": "image/svg+xml", ".wasm": "application/wasm",
	".json": "application/json",
}

// Routes returns the routes that serve the console's files, and the proof verifier's files under
// verify/.
func Routes(pages, verifier fs.FS) []Route {
	s := &consoleServer{pages: pages, verifier: verifier, cache: map[string]*consoleFile{}}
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

// consoleServer serves the console's files and caches them in compressed and uncompressed form.
type consoleServer struct {
	pages, verifier fs.FS

	mu    sync.Mutex
	cache map[string]*consoleFile
}

// consoleFile is a cached file. gzipped is nil if compression does not make it smaller.
type consoleFile struct {
	plain, gzipped []byte
	etag           string
}

func (s *consoleServer) send(w http.ResponseWriter, r *http.Request, name string) error {
	f, err := s.file(name)
	if err != nil {
		return &api.Error{
			Status: http.StatusNotFound, SQLState: "42704",
			Message: fmt.Sprintf("the console has no file %q", name), Hint: "Open the console at /.",
		}
	}
	h := w.Header()
	h.Set("Content-Security-Policy", consolePolicy)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cross-Origin-Opener-Policy", "same-origin")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	h.Set("ETag", f.etag)
	h.Add("Vary", "Accept-Encoding")
	h.Set("Cache-Control", "no-cache")
	if versionedPath.MatchString(name) {
		h.Set("Cache-Control", "public, max-age=31536000, immutable")
	}
	if strings.Contains(r.Header.Get("If-None-Match"), f.etag) {
		w.WriteHeader(http.StatusNotModified)
		return nil
	}
	kind := contentTypes[path.Ext(name)]
	if kind == "" {
		kind = mime.TypeByExtension(path.Ext(name))
	}
	if kind == "" {
		kind = "text/plain; charset=utf-8"
	}
	h.Set("Content-Type", kind)
	body := f.plain
	if f.gzipped != nil && strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		h.Set("Content-Encoding", "gzip")
		body = f.gzipped
	}
	h.Set("Content-Length", fmt.Sprint(len(body)))
	_, _ = w.Write(body) // a write error means that the client has disconnected
	return nil
}

// file returns a file, loading it on first use. A file that is stored as NAME.gz is served as NAME.
func (s *consoleServer) file(name string) (*consoleFile, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f := s.cache[name]; f != nil {
		return f, nil
	}
	from, at := s.pages, name
	if of, ok := strings.CutPrefix(name, "verify/"); ok {
		from, at = s.verifier, of
	}
	f := &consoleFile{}
	var err error
	if f.gzipped, err = fs.ReadFile(from, at+".gz"); err == nil {
		f.plain, err = gunzipBytes(f.gzipped)
	} else if f.plain, err = fs.ReadFile(from, at); err == nil {
		f.gzipped, err = gzipBytes(f.plain)
	}
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(f.plain)
	f.etag = `"` + hex.EncodeToString(sum[:16]) + `"`
	s.cache[name] = f
	return f, nil
}

func gunzipBytes(packed []byte) ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}

func gzipBytes(plain []byte) ([]byte, error) {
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

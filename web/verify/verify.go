package verify

import (
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"io/fs"
	"strings"
)

//go:generate ../../client/verify/wasm/build .

// Files contains what a page needs to verify proofs: verify-worker.js, wasm_exec.js and
// verify.wasm.gz. Only package verifytest replaces it.
var Files fs.FS = embedded

//go:embed verify-worker.js wasm_exec.js verify.wasm.gz
var embedded embed.FS

//go:embed page/page.html page/page.css page/page.js
var parts embed.FS

// Page returns a self-contained HTML page that verifies proof files without a server. version is
// the release that it displays.
func Page(version string) []byte {
	style, script := read(parts, "page/page.css"), read(parts, "page/page.js")
	policy := "default-src 'none'; style-src " + hashOf(style) + "; script-src " + hashOf(script) +
		" 'wasm-unsafe-eval'; worker-src blob:; base-uri 'none'; form-action 'none'; " +
		"require-trusted-types-for 'script'"
	fill := strings.NewReplacer(
		"{{policy}}", policy, "{{style}}", style, "{{script}}", script, "{{version}}", version,
		"{{worker}}", read(Files, "wasm_exec.js")+read(Files, "verify-worker.js"),
		"{{program}}", base64.StdEncoding.EncodeToString([]byte(read(Files, "verify.wasm.gz"))))
	return []byte(fill.Replace(read(parts, "page/page.html")))
}

// hashOf returns the Content Security Policy source expression that allows an inline script or
// style.
func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

func read(from fs.FS, name string) string {
	b, err := fs.ReadFile(from, name)
	if err != nil {
		panic(err) // embedded files always exist
	}
	return string(b)
}

package verify_test

import (
	"encoding/base64"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	"weir/internal/browser"
	"weir/web/verify"
)

// TestWorker runs the worker as the console does: over HTTP, under its strict Content Security
// Policy.
func TestWorker(t *testing.T) {
	b := browser.Open(t, "")
	module := read(t, "verify.wasm.gz")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", "default-src 'none'; worker-src 'self'; "+
			"script-src 'self' 'wasm-unsafe-eval'; connect-src 'self'; "+
			"require-trusted-types-for 'script'")
		switch r.URL.Path {
		case "/":
			w.Header().Set("Content-Type", "text/html")
			_, _ = io.WriteString(w, "<!doctype html><title>ready</title>")
		case "/verify.wasm":
			w.Header().Set("Content-Type", "application/wasm")
			w.Header().Set("Content-Encoding", "gzip")
			_, _ = w.Write(module)
		default:
			http.ServeFileFS(w, r, verify.Files, r.URL.Path)
		}
	}))
	defer server.Close()
	bills, err1 := os.ReadFile("../../node/testdata/v1/bills.weir")
	genesis, err2 := os.ReadFile(genesisFile)
	if err1 != nil || err2 != nil {
		t.Fatal(err1, err2)
	}
	b.Ask("Page.navigate", map[string]any{"url": server.URL}, nil)
	until(b, "document.title", "ready")
	eval(b, `{
		const bytes = (text) => Uint8Array.from(atob(text), (c) => c.charCodeAt(0));
		const file = bytes("`+base64.StdEncoding.EncodeToString(bills)+`");
		const genesis = bytes("`+base64.StdEncoding.EncodeToString(genesis)+`");
		const policy = trustedTypes.createPolicy("test", { createScriptURL: () => "verify-worker.js" });
		const worker = new Worker(policy.createScriptURL(""));
		globalThis.heard = "";
		worker.onerror = (e) => { heard += e.message; };
		worker.onmessage = ({ data: { id, verdict, error } }) => {
			heard += `+"`${id}: ${verdict ? verdict.answer.rows.length + \" rows\" : error.kind}; `"+`;
		};
		worker.postMessage({ id: 1, file, genesis });
		worker.postMessage({ id: 2, file: genesis, genesis });
		worker.postMessage({ id: 3, file, header: "no header" });
		worker.postMessage({ id: 4, file,
			header: "829:AEADFCB1A56DF6D97863ADF6A8AADDD4B0FB97F7DAC7E4452754D9F6BE61C2EB" });
	}`)
	until(b, "heard", "4: ")
	if got := eval(b, "heard"); got != "1: 2 rows; 2: malformed; 3: trust; 4: 2 rows; " {
		t.Errorf("the worker says %s; %q", got, b.Faults())
	}
}

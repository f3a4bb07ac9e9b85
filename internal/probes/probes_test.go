package probes

import (
	"context"
	"fmt"
	"net/http/httptest"
	"testing"
)

func TestEndpoints(t *testing.T) {
	h := localOnly(Collector(func(_ context.Context, r *Report) {
		r.Unready = "Starting."
		r.Add("a_total", "A.", 1, "l", "\"\\\n\xff")
		r.Add("b", "B.", 2)
		r.Add("a_total", "A.", 3, "l", "x")
	}))
	for url, want := range map[string]string{
		"localhost:1/livez":      "200 ok\n",
		"[::1]:1/readyz":         "503 Starting.\n",
		"page.example:1/metrics": "421 Connect to localhost or 127.0.0.1.\n",
		"localhost:1/metrics": `200 # HELP a_total A.
# TYPE a_total counter
a_total{l="\"\\\n?"} 1
a_total{l="x"} 3
# HELP b B.
# TYPE b gauge
b 2
`,
	} {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest("GET", "http://"+url, nil))
		if got := fmt.Sprintf("%d %s", w.Code, w.Body); got != want {
			t.Errorf("%s: %s", url, got)
		}
	}
}

func TestProblemsAffectHealthButNotReadiness(t *testing.T) {
	h := Collector(func(_ context.Context, r *Report) { r.Problems = []string{"Blocked."} })
	for path, want := range map[string]int{"/readyz": 200, "/healthz": 503} {
		w := httptest.NewRecorder()
		if h.ServeHTTP(w, httptest.NewRequest("GET", path, nil)); w.Code != want {
			t.Errorf("%s: %d", path, w.Code)
		}
	}
}

package httpapi_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"weir/client/api"
	"weir/node/httpapi"
)

func TestOrigins(t *testing.T) {
	const allowed, other = "https://shop.example", "https://shop.example.org"
	h := httpapi.New(newMemory(), httpapi.Options{
		Origins: []string{allowed},
		Guard: func(next http.Handler) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Header.Get("Authorization") == "" {
					w.WriteHeader(http.StatusUnauthorized)
					return
				}
				next.ServeHTTP(w, r)
			})
		},
	})
	for _, c := range []struct {
		method, path, origin, token string
		status                      int
	}{
		{"OPTIONS", api.PathQuery, allowed, "", 204},
		{"OPTIONS", api.PathQuery, other, "", 403},
		{"POST", api.PathQuery, allowed, "t", 200},
		{"POST", api.PathQuery, allowed, "", 401},
		{"POST", api.PathQuery, other, "t", 403},
		{"POST", api.PathQuery, "null", "t", 403},
		{"GET", api.PathStatus, other, "t", 200}, // the browser hides the response
	} {
		r := httptest.NewRequest(c.method, c.path, strings.NewReader(`{"sql": "SELECT 1"}`))
		r.Header = http.Header{
			"Origin": {c.origin}, "Sec-Fetch-Site": {"cross-site"}, "Authorization": {c.token},
			"Access-Control-Request-Method": {"POST"},
		}
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		shared := w.Header().Get("Access-Control-Allow-Origin")
		if w.Code != c.status || (shared != "") != (c.origin == allowed) ||
			w.Header().Get("Vary") != "Origin" {
			t.Errorf("%+v: %d, %v", c, w.Code, w.Header())
		}
	}
}

// failsMidway sends part of a result.
type failsMidway struct{ httpapi.Backend }

func (failsMidway) QueryArrow(_ context.Context, out io.Writer, _ api.Query) error {
	_, _ = out.Write([]byte("rows"))
	return errors.New("the disk is gone")
}

func TestFailedArrowResponseIsIncomplete(t *testing.T) {
	srv := httptest.NewServer(httpapi.New(failsMidway{}, httpapi.Options{}))
	defer srv.Close()
	r, _ := http.NewRequest("POST", srv.URL+api.PathQuery, strings.NewReader(`{"sql": "TABLE t"}`))
	r.Header.Set("Accept", api.TypeArrow+", application/json;q=0.5")
	res, err := srv.Client().Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	if got, err := io.ReadAll(res.Body); string(got) != "rows" ||
		!errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("%q, %v", got, err)
	}
}

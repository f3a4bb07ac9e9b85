package httpapi_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"weir/internal/invariant"
	"weir/node/httpapi"
)

func TestPanicIsLoggedCountedAndAnswered(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var log strings.Builder
	var count atomic.Int32
	handle := func(w http.ResponseWriter, r *http.Request) error {
		switch r.PathValue("when") {
		case "query":
			return fmt.Errorf("a query has failed: %w", &invariant.Panic{Value: "secret"})
		case "late":
			w.Header().Set("Content-Type", "text/plain")
			_ = http.NewResponseController(w).Flush()
		}
		panic("secret")
	}
	server := httpapi.New(newMemory(), httpapi.Options{
		Log: slog.New(slog.NewTextHandler(&log, nil)), Panicked: func() { count.Add(1) },
		Routes: []httpapi.Route{{Pattern: "GET /panic/{when}", Handle: handle}},
	})
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- server.Serve(ctx, ln) }()
	url := "http://" + ln.Addr().String() + "/panic/"
	for _, when := range []string{"early", "query"} {
		status, body := call(t, "GET", url+when, nil)
		if status != 500 || !strings.Contains(body, "XX000") || strings.Contains(body, "secret") {
			t.Errorf("%s: %d %s", when, status, body)
		}
	}
	res, err := http.Get(url + "late")
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	if _, err := io.ReadAll(res.Body); err == nil {
		t.Error("an answer that a panic has cut short looks complete")
	}
	cancel()
	if err := <-done; err != nil || count.Load() != 2 || strings.Count(log.String(), "=ERROR") != 3 {
		t.Errorf("%v, %d panics, and the log\n%s", err, count.Load(), &log)
	}
}

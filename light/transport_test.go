package light

import (
	"bytes"
	"compress/gzip"
	"context"
	"flag"
	"net/http"
	"net/http/httptest"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// redirected is the target of a redirect. It must never receive a request.
var (
	redirected *httptest.Server
	visitors   atomic.Int32
)

func TestMain(m *testing.M) {
	flag.Parse()
	_ = flag.Set("test.parallel", "8") // the tests mostly wait for blocks
	redirected = httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		visitors.Add(1)
	}))
	code := m.Run()
	redirected.Close()
	if visitors.Load() > 0 && code == 0 {
		println("a redirect was followed")
		code = 1
	}
	os.Exit(code)
}

func pause(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(50 * time.Millisecond):
	}
}

// packed is a small compressed payload that expands to 16 MiB.
var packed = sync.OnceValue(func() []byte {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	for range 16 {
		_, _ = z.Write(make([]byte, 1<<20))
	}
	_ = z.Close()
	return b.Bytes()
})

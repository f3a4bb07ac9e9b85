package ranges

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"weir/client/api"
	"weir/client/ranges"
)

// TestRequestSize checks that a request of MaxRequest bytes is read and a longer one is not.
func TestRequestSize(t *testing.T) {
	for size, want := range map[int]int{
		ranges.MaxRequest:     http.StatusBadRequest, // zeros are not a valid request
		ranges.MaxRequest + 1: http.StatusRequestEntityTooLarge,
	} {
		body := strings.NewReader(strings.Repeat("\x00", size))
		_, err := new(Server).ranges(httptest.NewRequest(http.MethodPost, api.PathRanges, body))
		if e, ok := errors.AsType[*api.Error](err); !ok || e.Status != want {
			t.Errorf("%d bytes: %v, want status %d", size, err, want)
		}
	}
}

// TestBounded checks that requests up to the limit are served concurrently, and that one more is
// refused.
func TestBounded(t *testing.T) {
	const most = 3
	inside, leave := make(chan struct{}), make(chan struct{})
	handle := bounded(most, func(*http.Request) ([]byte, error) {
		inside <- struct{}{}
		<-leave
		return []byte("ok"), nil
	})
	done := make(chan error, most)
	for range most {
		go func() { done <- handle(httptest.NewRecorder(), nil) }()
		<-inside
	}
	e, ok := errors.AsType[*api.Error](handle(httptest.NewRecorder(), nil))
	if !ok || e.Status != http.StatusServiceUnavailable || e.SQLState != "53300" {
		t.Errorf("caller %d gets %v", most+1, e)
	}
	close(leave)
	for range most {
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
}

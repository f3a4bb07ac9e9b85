package objstore

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
)

// The behaviour that both stores share is tested in internal/export, which starts an S3 server.

func mockS3(t *testing.T, handler http.HandlerFunc) Store {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	env := map[string]string{"AWS_ENDPOINT_URL": server.URL}
	s, err := openS3("s3://bucket/p", func(name string) string { return env[name] })
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestS3HasNoDefaultEndpoint(t *testing.T) {
	_, err := openS3("s3://bucket/p", func(string) string { return "" })
	if err == nil || !strings.Contains(err.Error(), "AWS_ENDPOINT_URL") {
		t.Fatal(err)
	}
}

func TestS3FollowsNoRedirect(t *testing.T) {
	s := mockS3(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/elsewhere" {
			http.Redirect(w, r, "/elsewhere", http.StatusTemporaryRedirect)
		}
	})
	if _, err := s.Get(t.Context(), "a", 1); err == nil {
		t.Fatal("the redirect was followed")
	}
}

func TestS3Attempts(t *testing.T) {
	for failures, want := range map[int32]error{MaxAttempts - 1: nil, MaxAttempts: ErrUnavailable} {
		var n atomic.Int32
		s := mockS3(t, func(w http.ResponseWriter, _ *http.Request) {
			if n.Add(1) <= failures {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
		})
		if err := s.Put(t.Context(), "a", nil); !errors.Is(err, want) {
			t.Errorf("after %d failures: %v", failures, err)
		}
	}
}

func TestS3CreateAfterLostResponse(t *testing.T) {
	for stored, want := range map[string]error{"mine": nil, "hers": fs.ErrExist} {
		var n atomic.Int32
		s := mockS3(t, func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader([]int{502, 412, 200}[n.Add(1)-1])
			_, _ = io.WriteString(w, stored)
		})
		if err := s.Create(t.Context(), "a", []byte("mine")); !errors.Is(err, want) {
			t.Errorf("%s: %v", stored, err)
		}
	}
}

func TestS3ListsAllPages(t *testing.T) {
	s := mockS3(t, func(w http.ResponseWriter, r *http.Request) {
		key := r.FormValue("continuation-token") + "x"
		fmt.Fprintf(w, "<ListBucketResult><Contents><Key>p/d/%s</Key></Contents><IsTruncated>%t"+
			"</IsTruncated><NextContinuationToken>%[1]s</NextContinuationToken></ListBucketResult>",
			key, len(key) < 2)
	})
	if names, err := s.List(t.Context(), "d"); !slices.Equal(names, []string{"d/x", "d/xx"}) {
		t.Fatal(names, err)
	}
}

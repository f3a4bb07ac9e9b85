package sqlshell

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"weir/client"
)

// The session has no connection, so the test panics if the statement is sent.
func TestSessionSendsNothingToALeaver(t *testing.T) {
	leaver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusForbidden)
	}))
	defer leaver.Close()
	c, _ := client.New(leaver.URL + "/db/ab")
	defer c.Close()
	r := &Runner{client: c, session: &session{node: c.Node()}}
	if _, err := r.ask(t.Context(), "TABLE t", nil, nil); err == nil {
		t.Error("the statement is not refused")
	}
}

package upgrade

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"weir/client"
)

func TestNodeOfAnEarlierReleaseIsNamed(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(http.StatusNotFound)
		fmt.Fprint(w, `{"sqlstate": "42704", "message": "this node has no such route"}`) // as in 0.3.0
	}))
	defer node.Close()
	c, err := client.New(node.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	_, err = (&Upgrader{Client: c}).outdated(t.Context(), 5, "alpha")
	if !strings.Contains(fmt.Sprint(err), "install the release on it first") {
		t.Errorf("got %v", err)
	}
}

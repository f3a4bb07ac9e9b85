package headerlog

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"weir/client/witness"
)

func TestOtherRootAtSameSizeIsARewrite(t *testing.T) {
	for body, rewritten := range map[string]bool{"1\n": true, "": true, "2\n": false} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusConflict)
			fmt.Fprint(w, body)
		}))
		_, err := (&remote{size: 1}).cosign(t.Context(), witness.Witness{URL: server.URL}, nil, 1, nil)
		if server.Close(); err == nil || errors.Is(err, witness.ErrRewritten) != rewritten {
			t.Errorf("%q: %v", body, err)
		}
	}
}

package subscribe_test

import (
	"testing"

	"weir/node/subscribe"
	"weir/node/subscribe/feedtest"
)

// TestHTTPRevoked checks that a subscriber whose privilege is revoked receives an error and no more
// rows.
func TestHTTPRevoked(t *testing.T) {
	n := feedtest.New(t, ddl)
	n.Block(t, "", row(1, 1, "a"))
	s := &source{t: t, url: httpServe(t, n, subscribe.Endpoint{}) + "?relation=t&snapshot=1"}
	s.open()
	for range 2 { // the columns and the snapshot
		if name, e := s.next(); name != "changes" {
			t.Errorf("%s: %s", name, formatEvent(e))
		}
	}
	n.Revoke(t, "t")
	n.Block(t, "", row(1, 2, "secret"))
	if name, e := s.next(); name != "error" {
		t.Errorf("behind the revocation: %s %s", name, formatEvent(e))
	}
	if name, _ := s.next(); name != "end" {
		t.Errorf("behind the error: %s", name)
	}
}

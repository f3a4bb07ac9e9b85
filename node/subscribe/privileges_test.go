package subscribe_test

import (
	"testing"
	"time"
)

// TestRevoked checks that revoking the privilege to read ends a changefeed, and also a cursor,
// including the rows that it has read ahead.
func TestRevoked(t *testing.T) {
	n := serve(t)
	n.put(t, "a", 1, 2, 3)
	c := n.connect(t)
	check(t, c, []step{
		{"DECLARE c CURSOR FOR SUBSCRIBE (SELECT id FROM t)", "DECLARE CURSOR"},
		{"FETCH 1 c", "2 1 1, FETCH 1"},
	})
	done, other := make(chan string, 1), n.connect(t)
	_, before := n.Feeds()
	go func() { done <- respond(t, other, "SUBSCRIBE t WITH (SNAPSHOT = false)") }()
	for _, opened := n.Feeds(); opened == before; _, opened = n.Feeds() {
		time.Sleep(time.Millisecond)
	}
	n.Revoke(t, "t")
	const refused = `42501 permission denied for relation "t" at height 3`
	if got := <-done; got != refused {
		t.Errorf("SUBSCRIBE: %s, want %s", got, refused)
	}
	check(t, c, []step{{"FETCH 1 c", refused}, {"FETCH 1 c", refused}, {"SELECT 1", "1, SELECT 1"}})
}

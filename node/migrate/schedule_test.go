package migrate_test

import "testing"

func TestScheduledScriptNotifies(t *testing.T) {
	c := startConsortium(t)
	c.exec("LISTEN bills")
	c.schedule("DO $$ BEGIN PERFORM pg_notify('bills', 'closed'); END $$", "1 second")
	if n := must(c.conn.WaitForNotification(t.Context()))(t); n.Payload != "closed" {
		t.Errorf("got %+v", n)
	}
}

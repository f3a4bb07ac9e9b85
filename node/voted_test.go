package node_test

import (
	"fmt"
	"testing"

	"weir/app/auth"
	"weir/client"
	"weir/protocol"
)

// Regression test: SHOW and pg_settings did not include the parameters of the network.
func TestSettingsShowVotedParameters(t *testing.T) {
	for version := protocol.OldestWritable; version <= protocol.Newest; version++ {
		n := makeNetworkOf(t, version, func(p *parameters) { p.Views = 77 }, func(g *auth.Genesis) {
			g.Roles[0].Keys[0].Admin = true
		})
		n.start(t)
		c := n.connect(t)
		show := func(sql, want string) {
			t.Helper()
			var got string
			if err := c.QueryRow(t.Context(), sql).Scan(&got); err != nil || got != want {
				t.Errorf("version %d: %s: %q, %v", version, sql, got, err)
			}
		}
		show("SHOW weir.views", "77")
		show("SHOW policy", "authority")
		if err := n.propose(t, "ALTER SYSTEM SET signer_records = 1"); err == nil {
			t.Errorf("version %d accepts signer_records = 1", version)
		}
		if err := n.propose(t, "ALTER SYSTEM SET signer_records = 2000"); err != nil {
			t.Fatal(err)
		}
		show("SHOW signer_records", "2000")
		show("SELECT current_setting('signer_records')", "2000")
		show(`SELECT concat_ws(' ', setting, min_val, vartype) FROM pg_settings
			WHERE name = 'signer_records'`, fmt.Sprint("2000 ", auth.MinVotedAhead, " integer"))
		wantState(t, c, "55P02", "SET signer_records = 5")
	}
}

// propose makes a proposal in a network of one organisation, where it passes at once.
func (n *network) propose(t *testing.T, statement string) error {
	t.Helper()
	cl, err := client.New("http://" + n.http)
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	s, err := cl.NewSigner(t.Context(), &client.Key{Name: "admin", Private: n.devices}, "weir")
	if err != nil {
		t.Fatal(err)
	}
	_, err = s.Exec(t.Context(), "CALL propose($$"+statement+"$$)")
	return err
}

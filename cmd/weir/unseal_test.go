package main

import (
	"path/filepath"
	"strings"
	"testing"

	"weir/protocol"
)

func TestSealedValuesSurviveDropColumn(t *testing.T) {
	if testing.Short() {
		t.Skip("runs a validator")
	}
	o := newOperated(t)
	o.found("protocol_version", int(protocol.Newest))
	alice := filepath.Join(t.TempDir(), "alice.txt")
	o.during(func() {
		_, pub := o.weir("keys", "identity", alice, "--home", o.home)
		weir := func(args ...string) string {
			status, out := o.weir(append(args, "--home", o.home, "--node", o.node)...)
			if status != exitDone {
				t.Errorf("%q: %s", args, out)
			}
			return out
		}
		o.sql(t, "CREATE TABLE bills (id text PRIMARY KEY, a int, b int, price bytea)")
		for _, column := range []string{"a", "b"} {
			weir("load", "bills", writeTestFile(t, "bills.csv", "id,price\n"+column+",secret\n"),
				"--seal", "price text="+strings.TrimSpace(pub))
			o.sql(t, "ALTER TABLE bills DROP COLUMN "+column)
		}
		got := weir("sql", "-c", "SELECT price FROM bills", "--open", "bills.price", "--identity", alice)
		if strings.Count(got, "secret") != 2 {
			t.Error(got)
		}
	})
}

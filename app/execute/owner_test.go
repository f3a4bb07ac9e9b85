package execute_test

import (
	"testing"

	"weir/testnet/abcisim"
)

// The former owner of a table could still restart its sequences, and the new one could not.
func TestSequenceFollowsOwnerOfTable(t *testing.T) {
	x := abcisim.SingleNode(t, "orgs=(alpha, beta)")
	x.SignAs("alpha")
	x.MustExec(`CREATE ROLE clerk;
		CREATE TABLE t (id serial PRIMARY KEY, n int GENERATED ALWAYS AS IDENTITY);
		ALTER TABLE t OWNER TO clerk`)
	cat := x.Snapshot().Catalog.Along([]string{"alpha"})
	for _, name := range []string{"t_id_seq", "t_n_seq"} {
		if owner := cat.Lookup(name).Owner; owner != "clerk" {
			t.Errorf("%s belongs to %s", name, owner)
		}
	}
}

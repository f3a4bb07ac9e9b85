package scan

import (
	"fmt"
	"testing"

	"weir/client"
	"weir/ledger/proof"
	"weir/node/nodetest"
	"weir/protocol"
)

// Version 1 proves the absence of a name differently from the later ones.
func TestNameFoldsOnlyIfNoRelationHasItExactly(t *testing.T) {
	for _, version := range []uint32{protocol.First, protocol.Newest} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			n, operator := nodetest.StartOld(t, version)
			operator.Exec("CREATE TABLE parts (id int PRIMARY KEY)",
				`CREATE TABLE "Parts" (id int PRIMARY KEY)`)
			c, err := client.New(n.URL())
			must(err)
			status, err := c.Status(t.Context())
			must(err)
			r, err := Open(t.Context(), c, "PARTS", State{status.Height, proof.Hash(status.AppHash)})
			must(err)
			if r.Name() != "public.parts" || r.proveMeant(t.Context(), "Parts") == nil {
				t.Errorf("%s passes for Parts", r.Name())
			}
		})
	}
}

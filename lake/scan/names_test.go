package scan

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"weir/app/auth"
	"weir/client"
	"weir/ledger/proof"
	"weir/node/nodetest"
)

// Version 1 proves the absence of a name differently from the later ones.
func TestNameFoldsOnlyIfNoRelationHasItExactly(t *testing.T) {
	for _, version := range []uint32{1, 3} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			must := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			n := nodetest.Start(t, func(g *auth.Genesis) {
				g.ProtocolVersion, g.Parameters = version, auth.ParametersOf(version)
			})
			conn, err := pgconn.Connect(t.Context(), n.DSN("weir"))
			must(err)
			defer conn.Conn().Close()
			for _, name := range []string{"parts", `"Parts"`} {
				must(conn.Exec(t.Context(), "CREATE TABLE "+name+" (id int PRIMARY KEY)").Close())
			}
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

package schema

import (
	"fmt"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/app/replicated"
	"weir/app/tx"
	"weir/ledger"
	"weir/protocol"
	"weir/stream/catalog"
	"weir/stream/sql"
)

// empty is a unit without entries.
type empty struct{}

func (empty) ProbeSorted(keys [][]byte, visit func(int, []byte)) {
	for i := range keys {
		visit(i, nil)
	}
}

func (empty) Scan([]byte, []byte, func(_, _ []byte) bool) {}

var _ ledger.Reader = empty{}

func owners(cat *catalog.Catalog) string {
	var out []string
	for _, s := range cat.Schemas() {
		out = append(out, s.Name+" of "+s.Owner)
	}
	return strings.Join(out, ", ")
}

// TestSyncOrgSchemas checks that a sole organisation has no schema, that both get one when a second
// joins, and that the network inherits the schema of one that leaves.
func TestSyncOrgSchemas(t *testing.T) {
	cat, leaves := catalog.New(), replicated.NewOverlay(empty{})
	for _, c := range []struct {
		orgs, left []string
		want       string
	}{
		{[]string{"alpha"}, nil, ""},
		{[]string{"alpha", "beta"}, nil, "alpha of alpha, beta of beta"},
		{[]string{"alpha", "beta"}, nil, "alpha of alpha, beta of beta"},
		{[]string{"alpha"}, []string{"beta"}, "alpha of alpha, beta of network"},
	} {
		n := &Network{Orgs: c.orgs, Left: c.left, System: "network"}
		n.SyncOrgSchemas(cat, Names{Leaves: leaves}, protocol.For(protocol.Newest))
		if got := owners(cat); got != c.want {
			t.Errorf("organisations %v, left %v: %s, want %s", c.orgs, c.left, got, c.want)
		}
	}
}

func TestCheckOrganisation(t *testing.T) {
	cat := catalog.New()
	if err := cat.CreateSchema(&catalog.Schema{Name: "gamma", Owner: "alpha"}); err != nil {
		t.Fatal(err)
	}
	for name, state := range map[string]string{
		"beta": "", "gamma": "42710", "public": "42P06", "pg_beta": "42939",
	} {
		rej := CheckOrganisation(cat, name, protocol.For(protocol.Newest))
		if (rej == nil) != (state == "") || rej != nil && rej.SQLState != state {
			t.Errorf("%s: %v, want %q", name, rej, state)
		}
	}
}

// TestMayCreate checks where a role of alpha may create objects, in networks with one and with two
// organisations.
func TestMayCreate(t *testing.T) {
	cat, roles := catalog.New(), replicated.NewOverlay(empty{})
	g := &auth.Genesis{ProtocolVersion: 2, Parameters: auth.ParametersOf(2)}
	for _, name := range []string{"alpha", "beta", "meters"} {
		g.Roles = append(g.Roles, auth.Role{Name: name, Rights: []string{"CREATE"}})
	}
	if err := auth.Install(roles, g); err != nil {
		t.Fatal(err)
	}
	(&Network{Orgs: []string{"alpha", "beta"}}).SyncOrgSchemas(cat,
		Names{Leaves: replicated.NewOverlay(empty{})}, protocol.For(protocol.Newest))
	alpha, _ := cat.SchemaNamed("alpha")
	beta, _ := cat.SchemaNamed("beta")
	grant := func(by string, revoke bool) *tx.Reject {
		n := &Network{
			Roles: roles, Orgs: []string{"alpha", "beta"}, System: "network",
			Member: auth.Member{Role: by, Org: by, Rights: auth.Create},
		}
		_, rej := n.Change(cat, &sql.GrantSchema{
			Revoke: revoke, Schemas: []uint32{beta}, Roles: []string{"meters"},
			Privileges: []sql.Privilege{sql.PrivCreate},
		}, tx.DefaultLimits())
		return rej
	}
	may := func(orgs []string, rights auth.Rights) string {
		n := &Network{
			Roles: roles, Orgs: orgs, System: "network",
			Member: auth.Member{Role: "meters", Org: "alpha", Rights: rights},
		}
		return fmt.Sprint(n.MayCreate(cat, catalog.Public) == nil, n.MayCreate(cat, alpha) == nil,
			n.MayCreate(cat, beta) == nil, n.MayDefine(cat) == nil)
	}
	both := []string{"alpha", "beta"}
	check := func(about, got, want string) {
		t.Helper()
		if got != want {
			t.Errorf("%s: public, alpha, beta, anywhere: %s, want %s", about, got, want)
		}
	}
	check("one organisation", may(both[:1], auth.Create), "true true false true")
	check("two", may(both, auth.Create), "false true false true")
	check("without the right CREATE", may(both, 0), "false false false false")
	if rej := grant("alpha", false); rej == nil || rej.SQLState != "42501" {
		t.Errorf("alpha opens the schema of beta: %v", rej)
	}
	if rej := grant("beta", false); rej != nil {
		t.Error(rej)
	}
	check("with a grant", may(both, 0), "false false true true")
	if rej := grant("beta", true); rej != nil {
		t.Error(rej)
	}
	check("after REVOKE", may(both, 0), "false false false false")
}

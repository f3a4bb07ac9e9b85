package nodetest_test

import (
	"errors"
	"slices"
	"testing"

	"weir/app/auth"
	"weir/client"
	"weir/client/api"
	"weir/node/authn"
	"weir/node/nodetest"
)

// An error's detail contains a row only if the HTTP client may read it, regardless of the signer.
func TestReceiptsOfStatements(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	key, err := client.GenerateKey("weir")
	check(err)
	n := nodetest.StartWithTokens(t, func(g *auth.Genesis) {
		g.Roles[0].Keys = []auth.RoleKey{{Key: auth.Key(key.Public()), Admin: true}}
	})
	web, err := client.New(n.URL())
	check(err)
	defer web.Close()
	signer, err := web.NewSigner(t.Context(), key, "weir")
	check(err)
	_, err = signer.Exec(t.Context(), "CREATE ROLE relay")
	check(err)
	r, err := signer.ExecAll(t.Context(), []string{
		"CREATE TABLE secrets (id int PRIMARY KEY)", "INSERT INTO secrets VALUES (1), (77)",
	})
	if check(err); !slices.Equal(r.Counts, []int64{0, 2}) {
		t.Errorf("the counts are %v", r.Counts)
	}
	for role, detail := range map[string]string{"weir": "Key (id)=(77) already exists.", "relay": ""} {
		token, _, err := authn.CreateToken(n.Home, authn.Token{Role: role})
		check(err)
		check(web.Authorize(token))
		_, err = signer.ExecAll(t.Context(), []string{
			"DELETE FROM secrets WHERE id = 1", "INSERT INTO secrets SELECT max(id) FROM secrets",
		})
		e, _ := errors.AsType[*api.Error](err)
		if e == nil || e.SQLState != "23505" || e.Detail != detail {
			t.Errorf("%s gets %#v", role, err)
		}
	}
}

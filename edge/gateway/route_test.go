package gateway_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"weir/client"
	"weir/client/route"
	"weir/edge/gateway"
	"weir/edge/source"
	"weir/node/nodetest"
)

func TestRoutedChangesReachOnePartEach(t *testing.T) {
	key, err := client.GenerateKey("weir")
	if err != nil {
		t.Fatal(err)
	}
	networks, clients := "", map[string]*client.Client{}
	for _, name := range []string{"a", "b", "c"} {
		url := nodetest.Start(t, nodetest.Signs(key.Private)).URL()
		networks += fmt.Sprintf("[network.%s]\nnodes = [%q]\n", name, url)
		clients[name], _ = client.New(url)
		defer clients[name].Close()
		signer, err := clients[name].NewSigner(t.Context(), key, "weir")
		if err == nil {
			_, err = signer.Exec(t.Context(), "CREATE TABLE t (k int PRIMARY KEY)")
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	home := t.TempDir()
	// Each change is the operation, the old key and the new key.
	run := func(targets string, changes ...string) error {
		input := ""
		for _, c := range changes {
			input += fmt.Sprintf(`{"op":"%c","before":{"k":%c},"after":{"k":%c}}`+"\n", c[0], c[1], c[2])
		}
		cfg := configOf(t, home, networks+"[[source]]\nname = 'n'\nfrom = 'stdin:'\n"+
			"frame = 'line debezium'\nconnector = 'checked'\n"+targets, map[string]source.Open{
			"stdin": source.FromReader(strings.NewReader(strings.ReplaceAll(input, `{"k":-}`, "null"))),
		})
		cfg.LoadKey = func(string) (*client.Key, error) { return key, nil }
		g, err := gateway.New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		return g.Run(t.Context())
	}
	const two = "to = ['a.t', 'b.t']\n"
	const routed = two + "route = { column = 'k', bounds = [5] }"
	err = errors.Join(run(routed, "c-1", "c-2", "c-5", "c-6"), run(routed, "u17", "d6-", "u23"))
	if err != nil {
		t.Fatal(err)
	}
	for _, other := range []string{
		two, two + "route = { column = 'k' }",
		"to = ['a.t', 'b.t', 'c.t']\nroute = { column = 'k', bounds = [5, 8] }",
	} {
		if err := run(other, "c-9"); !errors.Is(err, route.ErrChanged) {
			t.Errorf("%s: %v", other, err)
		}
	}
	for name, want := range map[string]string{"a": "{3}", "b": "{5,7}", "c": "{}"} {
		res, err := clients[name].Query(t.Context(), "SELECT ARRAY(SELECT k FROM t ORDER BY k)")
		if err != nil {
			t.Fatal(err)
		}
		if got := *res.Rows[0][0]; got != want {
			t.Errorf("part %s has %s, want %s", name, got, want)
		}
	}
}

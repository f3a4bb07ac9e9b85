package web_test

import (
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"weir/client/api"
	"weir/internal/browser"
	"weir/internal/longtest"
	"weir/internal/porttest"
	"weir/testnet"
)

// TestValidatorsAndLightNodeInBrowser watches four validators, of which two fail, and a light node.
func TestValidatorsAndLightNodeInBrowser(t *testing.T) {
	longtest.Require(t, "builds weir and runs a network of processes")
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	weir := filepath.Join(dir, "weir")
	build := exec.Command("go", "build", "-ldflags=-s -w", "-o", weir, "weir/cmd/weir")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	ports, err := testnet.FreePortsFrom(16_600, 4)
	check(err)
	n, err := testnet.Create(testnet.Options{
		Dir: filepath.Join(dir, "net"), ChainID: "console", Nodes: 4, Ports: ports, Executable: weir,
	})
	check(err)
	t.Cleanup(func() { check(n.Down()) })
	for i := range n.Nodes {
		check(n.Start(i, true))
	}
	_, err = n.WaitFor(t.Context(), 0, func(st *api.Status) bool { return st.Height > 0 })
	check(err)
	home := n.Nodes[0].HTTP()
	if out, err := exec.Command(weir, "sql", "--home", n.Dir, "--node", home, "-c", shop,
		"-c", orders).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	address := porttest.Address(t)
	light := exec.CommandContext(t.Context(), weir, "light", "--home", t.TempDir(),
		"--trust", n.Genesis(), "--node", home, "--http", address, "--pg", porttest.Address(t))
	check(light.Start())
	t.Cleanup(func() { _ = light.Wait() })
	c := &console{Page: browser.Open(t, "http://"+address)}
	c.lightNode()

	c = &console{Page: browser.Open(t, home)}
	c.open("network", 1280, 800)
	check(n.Kill(3))
	c.has("tr", "node3 weirsilent", "node0 weirsigns, serves this page")
	c.open("", 390, 800)
	c.Shows("Three of four validators agree.", "one more failure could halt")
	c.shoot("silent")
	c.open("wall/shop.sales", 390, 800)
	c.has(".unverified", "revenue")
	check(n.Kill(2))
	c.has(".stopped", "revenue")
	c.open("network", 1280, 800)
	c.Shows("2 of 4 validators are silent.", "Blocks resume when node2 or node3 returns.")
	c.lacks("signs")
	c.shoot("halted")
	check(n.Start(2, true))
	c.has("tr", "node2 weirsigns")
	for _, fault := range c.Faults() {
		t.Error(fault)
	}
}

func (c *console) lightNode() {
	c.await("the light node answers", func() bool {
		answer, err := http.Get(c.Home + "/v1/relations")
		return err == nil && answer.Body.Close() == nil && answer.StatusCode == http.StatusOK
	})
	for page, text := range map[string]string{
		"": "shop.sales", "data": "products", "data/shop.sales": "316.08", "network": "This light node",
		"graph": "No view is suspended.", "changes": "Nothing has been proposed.",
	} {
		c.open(page, 1280, 800)
		c.Shows(text, "verified on your machine")
		c.shoot("light-" + strings.ReplaceAll(page, "/", "-"))
	}
	for _, fault := range c.Faults() {
		c.T.Error(fault)
	}
}

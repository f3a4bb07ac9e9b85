package setup

import (
	"bytes"
	"crypto/ed25519"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"weir/app/auth"
	"weir/client/keys"
	"weir/node/authn"
)

// rewrite regenerates the golden file after an intended change to the genesis of new networks.
var rewrite = flag.Bool("rewrite", false, "rewrite the genesis files in testdata")

// organisations reads the organisations' files from testdata.
func organisations(t *testing.T) (all []*Organisation) {
	t.Helper()
	for _, name := range []string{"alpha", "beta", "gamma", "delta"} {
		o, err := ReadOrganisation(filepath.Join("testdata", name+".org.json"))
		mustSucceed(t, err)
		all = append(all, o)
	}
	return all
}

func plan(t *testing.T, old, now string) *Plan {
	t.Helper()
	p, err := parsePlan([]byte(strings.Replace(Example, old, now, 1)))
	mustSucceed(t, err)
	return p
}

func mustSucceed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestSameBytesEverywhere compares the genesis file with a golden file, for different orders of the
// input files.
func TestSameBytesEverywhere(t *testing.T) {
	const golden = "testdata/genesis4.json"
	p := plan(t, "", "")
	all := organisations(t)
	if *rewrite {
		n, err := NewNetwork(p, all)
		mustSucceed(t, err)
		mustSucceed(t, os.WriteFile(golden, n.Genesis, 0o644))
	}
	want, err := os.ReadFile(golden)
	mustSucceed(t, err)
	for range 4 {
		all = append(all[1:], all[0])
		for _, order := range [][]*Organisation{all, {all[2], all[0], all[3], all[1]}} {
			n, err := NewNetwork(p, order)
			mustSucceed(t, err)
			if !bytes.Equal(n.Genesis, want) {
				t.Fatalf("the genesis file is\n%s\nnot %s", n.Genesis, golden)
			}
			if n.MinToHalt() != 2 || len(n.Warnings()) > 0 {
				t.Errorf("%d can stop it, warnings %q", n.MinToHalt(), n.Warnings())
			}
		}
	}
	peers, err := Peers(want)
	if err != nil || len(peers) != 4 || !strings.HasSuffix(peers[0], "@alpha.example:26656") {
		t.Errorf("peers %q, %v", peers, err)
	}
}

// TestOtherInputsOtherChain checks that the chain id, which votes sign, differs whenever any input
// does. The same instant in another time zone is not a difference.
func TestOtherInputsOtherChain(t *testing.T) {
	all := organisations(t)
	seen := map[string]string{}
	for what, p := range map[string]*Plan{
		"example":   plan(t, "", ""),
		"time":      plan(t, "09:00:00Z", "09:00:01Z"),
		"parameter": plan(t, "# batch_rows = 8192", "batch_rows = 8191"),
	} {
		n, err := NewNetwork(p, all)
		mustSucceed(t, err)
		if other, ok := seen[n.ChainID]; ok {
			t.Errorf("%s and %s have the chain id %s", what, other, n.ChainID)
		}
		seen[n.ChainID] = what
	}
	moved := *all[0]
	moved.Address = "alpha.example:26657"
	n, err := NewNetwork(plan(t, "", ""), append([]*Organisation{&moved}, all[1:]...))
	mustSucceed(t, err)
	if other, ok := seen[n.ChainID]; ok {
		t.Errorf("another address and %s have the chain id %s", other, n.ChainID)
	}
	n, err = NewNetwork(plan(t, "09:00:00Z", "10:00:00+01:00"), all)
	if mustSucceed(t, err); seen[n.ChainID] != "example" {
		t.Errorf("another zone gives the chain id %s", n.ChainID)
	}
}

// TestRefusedFiles checks that altered organisation files are rejected.
func TestRefusedFiles(t *testing.T) {
	_, key, err := ed25519.GenerateKey(nil)
	mustSucceed(t, err)
	for want, change := range map[string]func(all []*Organisation){
		"same key":         func(all []*Organisation) { all[1].Validator = all[0].Validator },
		"have the same ad": func(all []*Organisation) { all[1].Address = all[0].Address },
		"same node id":     func(all []*Organisation) { all[1].NodeID = all[0].NodeID },
		"same node name":   func(all []*Organisation) { all[1].Node = all[0].Node },
		"does not name":    func(all []*Organisation) { all[1].Name = "omega" },
		"file of beta is":  func(all []*Organisation) { all[1].Name = "omega" },
	} {
		all := organisations(t)
		change(all)
		if _, err := NewNetwork(plan(t, "", ""), all); err == nil ||
			!strings.Contains(err.Error(), want) {
			t.Errorf("%v, want an error with %q", err, want)
		}
	}
	for want, change := range map[string]func(o *Organisation){
		"small order":         func(o *Organisation) { o.Validator = auth.Key{1} },
		"not an address":      func(o *Organisation) { o.Address = "alpha.example" },
		"every address":       func(o *Organisation) { o.Address = "0.0.0.0:26656" },
		"has another meaning": func(o *Organisation) { o.Name = "network" },
		"1 to 32 characters":  func(o *Organisation) { o.Name = strings.Repeat("a", maxNameBytes+1) },
		"id of a node":        func(o *Organisation) { o.NodeID = "ab" },
		"no certificate":      func(o *Organisation) { o.Certificate = "" },
		"format 2":            func(o *Organisation) { o.Format = 2 },
		"":                    func(o *Organisation) { o.Name = strings.Repeat("a", maxNameBytes) },
	} {
		o := organisations(t)[0]
		change(o)
		o.Admin = auth.Key(key.Public().(ed25519.PublicKey))
		mustSucceed(t, o.sign(t.Context(), &keys.Key{Private: key}))
		text, err := o.Text()
		mustSucceed(t, err)
		_, err = parseOrganisation(text)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want an error with %q", err, want)
		}
	}
	text, err := os.ReadFile("testdata/alpha.org.json")
	mustSucceed(t, err)
	text = bytes.Replace(text, []byte("alpha.example"), []byte("omega.example"), 1)
	if _, err := parseOrganisation(text); err == nil || !strings.Contains(err.Error(), "signature") {
		t.Errorf("a file that somebody changed: %v", err)
	}
	long := filepath.Join(t.TempDir(), "long")
	for size, fits := range map[int]bool{maxFileBytes: true, maxFileBytes + 1: false} {
		mustSucceed(t, os.WriteFile(long, make([]byte, size), 0o600))
		if _, err := readFile(long); (err == nil) != fits {
			t.Errorf("a file of %d bytes: %v", size, err)
		}
	}
}

func TestRefusedPlans(t *testing.T) {
	for _, c := range []struct{ old, now, want string }{
		{`"readings"`, `"` + strings.Repeat("a", maxNetworkName) + `"`, ""},
		{`"readings"`, `"` + strings.Repeat("a", maxNetworkName+1) + `"`, "1 to 17 characters"},
		{"09:00:00Z", "09:00:00", "with its zone"},
		{`"authority"`, `"lottery"`, "authority, stake or delegated"},
		{`"authority"`, `"stake"`, "[units] must give alpha a stake"},
		{"# [units]\n# alpha = 250", "[units]\nalpha = 1", "has no meaning"},
		{"# batch_rows = 8192", "batch_rows = 0", "batch_rows"},
		{"# batch_rows = 8192", "batch_row = 1", "batch_row"},
		{"protocol_version = 4", "", "add the line protocol_version = 4"},
		{"protocol_version = 4", "protocol_version = 3", "must be 4, or 5 for the draft, not 3"},
		{"protocol_version = 4", "protocol_version = 5", ""},
		{"protocol_version = 4", "protocol_version = 6", "must be 4, or 5 for the draft, not 6"},
		{"policy", "polcy", "unknown settings"},
		{`, "gamma"`, `, "alpha"`, "twice"},
	} {
		p, err := parsePlan([]byte(strings.Replace(Example, c.old, c.now, 1)))
		if err == nil {
			_, err = NewNetwork(p, organisations(t))
		}
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want an error with %q", c.now, err, c.want)
		}
	}
}

// TestPowerByStake checks that voting power follows stake, and that no organisation may have a
// third.
func TestPowerByStake(t *testing.T) {
	for _, c := range []struct {
		units string
		want  string
	}{
		{"alpha = 33, beta = 32, gamma = 25, delta = 10", "[1320 1280 400 1000] 2"},
		{"alpha = 333, beta = 333, gamma = 333, delta = 1", "[1332 1332 4 1332] 2"},
		{"alpha = 1, beta = 1, gamma = 1, delta = 0", "must give delta a stake"},
		{"alpha = 2, beta = 2, gamma = 1, delta = 1", "alpha would have 2 of 6 units"},
		{"alpha = 332, beta = 334, gamma = 333, delta = 1", "beta would have 334 of 1000 units"},
	} {
		p, err := parsePlan([]byte("units = {" + c.units + "}\n" +
			strings.Replace(Example, `"authority"`, `"stake"`, 1)))
		got := ""
		if err == nil {
			var n *Network
			if n, err = NewNetwork(p, organisations(t)); err == nil {
				got = fmt.Sprint(n.Powers, n.MinToHalt())
			}
		}
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: %s, want %s", c.units, got, c.want)
		}
	}
}

// TestInstall creates an organisation's home and founds a network with it as the only member.
func TestInstall(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "omega")
	o, err := NewOrganisation(dir, "omega", "omega1", "omega.example:26656")
	mustSucceed(t, err)
	if _, err := NewOrganisation(dir, "omega", "omega1", "omega.example:26656"); err == nil {
		t.Error("keys are made twice in one home")
	}
	p := plan(t, `"alpha", "beta", "gamma", "delta"`, `"omega"`)
	n, err := NewNetwork(p, []*Organisation{o})
	mustSucceed(t, err)
	if len(n.Warnings()) != 1 {
		t.Errorf("one organisation: warnings %q", n.Warnings())
	}
	own, err := n.Install(dir)
	mustSucceed(t, err)
	got, err := os.ReadFile(filepath.Join(dir, "config", "genesis.json"))
	if err != nil || !bytes.Equal(got, n.Genesis) || own != o || Owner(dir) != "omega" {
		t.Errorf("installed for %v, whose owner is %q: %v", own, Owner(dir), err)
	}
	if _, err := authn.Members(dir); err != nil {
		t.Error(err)
	}
	all := organisations(t)
	others, err := NewNetwork(plan(t, "", ""), slices.Clone(all))
	mustSucceed(t, err)
	if _, err := others.Install(dir); err == nil || !strings.Contains(err.Error(), "belongs to none") {
		t.Errorf("a network of others: %v", err)
	}
}

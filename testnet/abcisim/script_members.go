package abcisim

import (
	"crypto/ed25519"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/cockroachdb/datadriven"

	"weir/app/auth"
	"weir/app/members"
)

// actor signs for an organisation.
type actor struct {
	role   string
	key    ed25519.PrivateKey
	writer string // "": that of the script
}

// OrgKey returns the admin key of an organisation.
func OrgKey(org string) ed25519.PrivateKey { return keyOf("admin " + org) }

// GatewayKey returns the gateway key of an organisation's node.
func GatewayKey(org string) ed25519.PrivateKey { return keyOf("gateway " + org) }

// found makes a genesis state of organisations, with a validator of the same name each.
func (x *Script) found(d *datadriven.TestData, g *auth.Genesis) {
	arg, _ := d.Arg("orgs")
	x.council = newCommittee(arg.Vals)
	g.Roles, g.Gateways = nil, nil
	d.MaybeScanArgs(x.t, "policy", &g.Policy)
	for _, org := range arg.Vals {
		g.Gateways = append(g.Gateways, auth.Gateway{Node: org, Key: publicKey(GatewayKey(org))})
		g.Roles = append(g.Roles, auth.Role{
			Name: org, Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{org},
			Keys: []auth.RoleKey{{Key: publicKey(OrgKey(org)), Writers: []string{"*"}, Admin: true}},
		})
		if g.Policy == auth.Stake || g.Policy == auth.Delegated {
			if g.Units == nil {
				g.Units = map[string]uint64{}
			}
			g.Units[org] = 1000
		}
	}
}

// acts is who signs a command.
func (x *Script) acts(d *datadriven.TestData) *actor {
	who := ""
	d.ScanArgs(x.t, "as", &who)
	if d.HasArg("gateway") {
		return &actor{role: who, key: GatewayKey(who)}
	}
	return x.named(who)
}

// ready lets a validator sign that it works, as its own signer does, and hands that in.
func (x *Script) ready(d *datadriven.TestData) string {
	name, node := "", ""
	d.ScanArgs(x.t, "validator", &name)
	x.actor = x.acts(d)
	node = x.actor.role
	d.MaybeScanArgs(x.t, "node", &node)
	height := int64(len(x.history))
	return x.Exec(x.council.ready(x.world.domain, x.actor.role, name, node, height), false)
}

// memberNames are what a script of organisations writes for an address, <name> for that of a
// validator, and for a key, <admin name> for that of an organisation.
var memberNames = regexp.MustCompile(`<(admin )?([a-z0-9]+)>`)

// write puts addresses and keys in the place of names.
func (x *Script) write(text string) string {
	if x.cast != nil || x.council == nil {
		return x.cast.write(text)
	}
	return memberNames.ReplaceAllStringFunc(text, func(name string) string {
		name = strings.Trim(name, "<>")
		if org, found := strings.CutPrefix(name, "admin "); found {
			return fmt.Sprintf("%x", publicKey(OrgKey(org)))
		}
		return members.AddressOf(publicKey(x.council.key(name)))
	})
}

// read puts names in the place of addresses and keys.
func (x *Script) read(text string) string {
	if x.cast != nil || x.council == nil {
		return x.cast.read(text)
	}
	//weir:unordered addresses differ
	for address, name := range x.council.names {
		text = strings.ReplaceAll(text, address, "<"+name+">")
	}
	return text
}

// unbond takes units back from the validator that has the name of its organisation.
func (x *Script) unbond(d *datadriven.TestData) string {
	x.actor = x.acts(d)
	units := 0
	d.ScanArgs(x.t, "units", &units)
	return x.Exec(fmt.Sprintf("CALL unbond('%s', %d)",
		members.AddressOf(publicKey(x.council.key(x.actor.role))), units), false)
}

// epoch makes blocks until the time of an epoch has passed.
func (x *Script) epoch(d *datadriven.TestData) string {
	n := 1
	d.MaybeScanArgs(x.t, "n", &n)
	clear(x.council.silent)
	if arg, ok := d.Arg("silent"); ok {
		for _, name := range arg.Vals {
			x.council.silent[name] = true
		}
	}
	if arg, ok := d.Arg("accuse"); ok {
		for _, name := range arg.Vals {
			x.council.accuse(name, int64(len(x.history)), x.now)
		}
		x.Block(nil)
	}
	out, last := "", ""
	for range n {
		for range 12 {
			x.now = x.now.Add(time.Minute)
			x.Block(nil)
		}
		if line := x.council.String(); line != last {
			out, last = out+line, line
		}
	}
	return out
}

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
	"weir/protocol"
	"weir/protocol/feature"
)

// actor is a signer: a role, a key and a writer.
type actor struct {
	role   string
	key    ed25519.PrivateKey
	writer string // "" for the script's default writer
}

// OrgKey returns the admin key of an organisation.
func OrgKey(org string) ed25519.PrivateKey { return keyOf("admin " + org) }

// GatewayKey returns the gateway key of an organisation's node.
func GatewayKey(org string) ed25519.PrivateKey { return keyOf("gateway " + org) }

// setUpOrgs fills the genesis state with organisations, each with a validator of the same name.
func (x *Script) setUpOrgs(d *datadriven.TestData, g *auth.Genesis) {
	arg, _ := d.Arg("orgs")
	x.council = newCommittee(arg.Vals)
	g.Roles, g.Gateways = nil, nil
	d.MaybeScanArgs(x.t, "policy", &g.Policy)
	admins := protocol.For(g.ProtocolVersion).Supports(feature.Members)
	for _, org := range arg.Vals {
		g.Gateways = append(g.Gateways, auth.Gateway{Node: org, Key: publicKey(GatewayKey(org))})
		g.Roles = append(g.Roles, auth.Role{
			Name: org, Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{org},
			Keys: []auth.RoleKey{
				{Key: publicKey(OrgKey(org)), Writers: []string{"*"}, Admin: admins},
			},
		})
		if g.Policy == auth.Stake || g.Policy == auth.Delegated {
			if g.Units == nil {
				g.Units = map[string]uint64{}
			}
			g.Units[org] = 1000
		}
	}
}

// actorOf returns the signer that a command specifies.
func (x *Script) actorOf(d *datadriven.TestData) *actor {
	who := ""
	d.ScanArgs(x.t, "as", &who)
	if d.HasArg("gateway") {
		return &actor{role: who, key: GatewayKey(who)}
	}
	return x.named(who)
}

// ready submits a validator's signed statement of readiness.
func (x *Script) ready(d *datadriven.TestData) string {
	name, node := "", ""
	d.ScanArgs(x.t, "validator", &name)
	x.actor = x.actorOf(d)
	node = x.actor.role
	d.MaybeScanArgs(x.t, "node", &node)
	height := int64(len(x.history))
	return x.Exec(x.council.ready(x.world.domain, x.actor.role, name, node, height), false)
}

// memberNames matches the placeholders in a script with organisations: <name> for a validator's
// address, and <admin name> for an organisation's admin key.
var memberNames = regexp.MustCompile(`<(admin )?([a-z0-9]+)>`)

// expandNames replaces placeholders with addresses and keys.
func (x *Script) expandNames(text string) string {
	if x.keyring != nil || x.council == nil {
		return x.keyring.expand(text)
	}
	return memberNames.ReplaceAllStringFunc(text, func(name string) string {
		name = strings.Trim(name, "<>")
		if org, found := strings.CutPrefix(name, "admin "); found {
			return fmt.Sprintf("%x", publicKey(OrgKey(org)))
		}
		return members.AddressOf(publicKey(x.council.key(name)))
	})
}

// abbreviateKeys replaces addresses and keys with their placeholders.
func (x *Script) abbreviateKeys(text string) string {
	if x.keyring != nil || x.council == nil {
		return x.keyring.abbreviate(text)
	}
	//weir:unordered addresses differ
	for address, name := range x.council.names {
		text = strings.ReplaceAll(text, address, "<"+name+">")
	}
	return text
}

// unbond unbonds stake from the validator that has the name of its organisation.
func (x *Script) unbond(d *datadriven.TestData) string {
	x.actor = x.actorOf(d)
	units := 0
	d.ScanArgs(x.t, "units", &units)
	return x.Exec(fmt.Sprintf("CALL unbond('%s', %d)",
		members.AddressOf(publicKey(x.council.key(x.actor.role))), units), false)
}

// epoch commits blocks until n epochs have passed, and prints each new validator set.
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

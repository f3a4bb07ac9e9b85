package abcisim

import (
	"cmp"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"strings"

	"weir/app/auth"
	"weir/app/tx"
	weirv1 "weir/proto/weir/v1"
	"weir/stream/sql"
)

// keyring holds the keys of a script by name. A script writes <name> for the public key.
type keyring map[string]ed25519.PrivateKey

func (c keyring) key(name string) ed25519.PrivateKey {
	if c[name] == nil {
		seed := sha256.Sum256([]byte("abcisim " + name))
		c[name] = ed25519.NewKeyFromSeed(seed[:])
	}
	return c[name]
}

func (c keyring) public(name string) auth.Key {
	return auth.Key(c.key(name).Public().(ed25519.PublicKey))
}

var keyNames = regexp.MustCompile(`<([a-z0-9-]+)>`)

// expand replaces placeholders with public keys.
func (c keyring) expand(text string) string {
	if c == nil {
		return text
	}
	return keyNames.ReplaceAllStringFunc(text, func(name string) string {
		key := c.public(strings.Trim(name, "<>"))
		return hex.EncodeToString(key[:])
	})
}

// abbreviate replaces public keys with their placeholders.
func (c keyring) abbreviate(text string) string {
	//weir:unordered keys differ
	for name := range c {
		key := c.public(name)
		text = strings.ReplaceAll(text, hex.EncodeToString(key[:]), "<"+name+">")
	}
	return text
}

// twoMembers sets up the organisations alpha and beta. Each has an admin key, an ordinary key, a
// node with a gateway key, and a sub-role whose key may write as a single producer.
func (x *Script) twoMembers(g *auth.Genesis) {
	c := keyring{}
	x.keyring, g.Roles, g.Gateways = c, nil, nil
	for _, org := range []string{"alpha", "beta"} {
		node := "node-" + org
		g.Gateways = append(g.Gateways, auth.Gateway{Node: node, Key: c.public(node)})
		g.Roles = append(g.Roles, auth.Role{
			Name: org, Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{node},
			Keys: []auth.RoleKey{
				{Key: c.public(org + "-admin"), Admin: true, Writers: []string{}},
				{Key: c.public(org), Writers: []string{auth.AnyWriter}},
			},
		}, auth.Role{
			Name: org + "_part", In: org, Rights: []string{}, Gateways: []string{},
			Keys: []auth.RoleKey{{Key: c.public(org + "-part"), Writers: []string{"p"}}},
		})
	}
}

// named returns the signer with the name role/key. The key defaults to an organisation's admin key
// or, in a network from twoMembers, to the role's name with a dash in place of an underscore.
func (x *Script) named(who string) *actor {
	role, key, found := strings.Cut(who, "/")
	if x.keyring == nil {
		return &actor{role: role, key: OrgKey(cmp.Or(key, role))}
	}
	if !found {
		key = strings.ReplaceAll(role, "_", "-")
	}
	a := &actor{role: role, key: x.keyring.key(key), writer: "p"}
	if strings.HasPrefix(key, "node-") {
		a.writer = auth.GatewayPrefix + key
	}
	return a
}

// lane returns the current signer's lane in a relation, and its writer, which is "script" by
// default.
func (x *Script) lane(relation uint32) (*scriptedSeq, string) {
	at := tx.Lane{Relation: relation, Writer: "script"}
	if x.actor != nil && x.actor.writer != "" {
		at.Role, at.Writer = x.actor.role, x.actor.writer
	}
	if x.seqs[at] == nil {
		x.seqs[at] = &scriptedSeq{}
	}
	return x.seqs[at], at.Writer
}

// together runs one block with transactions of several signers. Each line of text has the form
// role/key: statement.
func (x *Script) together(text string) string {
	var txs [][]byte
	var out strings.Builder
	for line := range strings.Lines(text) {
		who, statement, _ := strings.Cut(line, ": ")
		x.actor = x.named(who)
		raws, err := sql.Parse(statement)
		if err != nil {
			return describe(err)
		}
		if x.group = len(raws) > 1; x.group {
			txs, x.group = append(txs, x.SignSQL(statement)), false
			continue
		}
		op, payload, err := x.operation(raws[0])
		if err != nil {
			return describe(err)
		}
		txs = append(txs, x.Sign([]*weirv1.Operation{op}, payload))
	}
	x.Block(txs)
	for _, res := range x.LastBlock.Txs {
		if res.Rejected != nil {
			out.WriteString(describe(res.Rejected))
		} else {
			fmt.Fprintf(&out, "ok %d\n", res.Ops[0].Rows)
		}
	}
	return out.String()
}

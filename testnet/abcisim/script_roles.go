package abcisim

import (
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

// cast are the keys of scripts by name. A script writes <name> for the public one.
type cast map[string]ed25519.PrivateKey

func (c cast) key(name string) ed25519.PrivateKey {
	if c[name] == nil {
		seed := sha256.Sum256([]byte("abcisim " + name))
		c[name] = ed25519.NewKeyFromSeed(seed[:])
	}
	return c[name]
}

func (c cast) public(name string) auth.Key {
	return auth.Key(c.key(name).Public().(ed25519.PublicKey))
}

var keyNames = regexp.MustCompile(`<([a-z0-9-]+)>`)

// write puts keys in the place of their names.
func (c cast) write(text string) string {
	if c == nil {
		return text
	}
	return keyNames.ReplaceAllStringFunc(text, func(name string) string {
		key := c.public(strings.Trim(name, "<>"))
		return hex.EncodeToString(key[:])
	})
}

// read puts names in the place of keys.
func (c cast) read(text string) string {
	//weir:unordered keys differ
	for name := range c {
		key := c.public(name)
		text = strings.ReplaceAll(text, hex.EncodeToString(key[:]), "<"+name+">")
	}
	return text
}

// twoMembers are the organisations alpha and beta. Each has an admin key, another key, a node with
// a gateway, and a part with a key that is one producer.
func (x *Script) twoMembers(g *auth.Genesis) {
	c := cast{}
	x.cast, g.Roles, g.Gateways = c, nil, nil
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

// named is who a command names: an organisation with its admin key, or role/key in a network of two
// members; there the key of a role has its name, with a dash for the underscore of a part.
func (x *Script) named(who string) *actor {
	if x.cast == nil {
		return &actor{role: who, key: OrgKey(who)}
	}
	role, key, found := strings.Cut(who, "/")
	if !found {
		key = strings.ReplaceAll(role, "_", "-")
	}
	a := &actor{role: role, key: x.cast.key(key), writer: "p"}
	if strings.HasPrefix(key, "node-") {
		a.writer = auth.GatewayPrefix + key
	}
	return a
}

// lane is that of the script in a relation: of the writer "script", or of whoever a command names.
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

// together runs one block of bodies of several signers: on each line role/key: statement.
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

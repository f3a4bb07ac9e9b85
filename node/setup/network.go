package setup

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/cometbft/cometbft/types"

	"weir/app/auth"
	"weir/consensus"
)

// minFaultTolerant is the number of organisations that a network needs to tolerate the failure of
// one.
const minFaultTolerant = 4

// Network is a new network, as computed from a plan and its organisations.
type Network struct {
	Plan          *Plan
	ChainID       string
	Organisations []*Organisation // sorted by name
	Powers        []int64         // voting power of each organisation
	Genesis       []byte          // the contents of genesis.json
}

// NewNetwork computes the network of a plan. The order of the organisations does not matter.
func NewNetwork(p *Plan, all []*Organisation) (*Network, error) {
	all = sortedByName(all)
	if err := errors.Join(checkListed(p, all), checkDistinct(all)); err != nil {
		return nil, err
	}
	n := &Network{Plan: p, Organisations: all}
	sum, err := n.inputs()
	if err != nil {
		return nil, err
	}
	n.ChainID = fmt.Sprintf("%s-%x", p.Name, sum[:16])
	if len(n.ChainID) > types.MaxChainIDLen {
		return nil, fmt.Errorf("the chain id %s has more than %d bytes", n.ChainID, types.MaxChainIDLen)
	}
	if n.Powers, err = powers(p, all); err != nil {
		return nil, err
	}
	return n, n.encodeGenesis(nil, 1)
}

func sortedByName(all []*Organisation) []*Organisation {
	return slices.SortedFunc(slices.Values(all), func(a, b *Organisation) int {
		return strings.Compare(a.Name, b.Name)
	})
}

// encodeGenesis sets the genesis file of a chain that starts at the given height.
func (n *Network) encodeGenesis(predecessor *auth.Predecessor, initial int64) error {
	g, p := n.Members(), n.Plan
	g.ProtocolVersion, g.Parameters, g.Policy, g.Units = p.Protocol, p.Parameters, p.Policy, p.Units
	g.Predecessor = predecessor
	if err := g.Check(); err != nil {
		return err
	}
	state, err := json.Marshal(*g)
	if err != nil {
		return fmt.Errorf("encode the genesis state: %w", err)
	}
	chain := consensus.GenesisSpec{
		ID: n.ChainID, Time: p.GenesisTime, Version: uint64(p.Protocol), AppState: state,
		Initial: initial,
	}
	for i, o := range n.Organisations {
		chain.Validators = append(chain.Validators,
			consensus.GenesisValidator(o.Node, o.Validator, n.Powers[i]))
	}
	n.Genesis, err = chain.Genesis()
	return err
}

// inputs returns the hash of the plan and the organisations, which becomes part of the chain id.
// Consensus votes sign the chain id but not the genesis file, so the id must differ whenever any
// input does.
func (n *Network) inputs() ([32]byte, error) {
	all := make([]Organisation, len(n.Organisations))
	for i, o := range n.Organisations {
		all[i] = *o
		all[i].Signature = nil
	}
	plan := *n.Plan
	plan.Organisations = nil // listed separately below
	text, err := json.Marshal(struct {
		Plan          Plan           `json:"plan"`
		Organisations []Organisation `json:"organisations"`
	}{plan, all})
	if err != nil {
		return [32]byte{}, fmt.Errorf("encode the network: %w", err)
	}
	return sha256.Sum256(text), nil
}

// Members returns a genesis state with only the roles and nodes of the organisations.
func (n *Network) Members() *auth.Genesis {
	g := &auth.Genesis{}
	for _, o := range n.Organisations {
		g.Gateways = append(g.Gateways, auth.Gateway{Node: o.Node, Key: o.Gateway, Address: o.Peer()})
		g.Roles = append(g.Roles, auth.Role{
			Name: o.Name, Rights: []string{"CREATE", "GOVERN"}, Gateways: []string{o.Node},
			Keys: []auth.RoleKey{
				{Key: o.Role, Writers: []string{auth.AnyWriter}},
				{Key: o.Admin, Writers: []string{}, Admin: true},
			},
		})
	}
	return g
}

// Fingerprint returns the fingerprint of the network's genesis file.
func (n *Network) Fingerprint() string { return Fingerprint(n.Genesis) }

// Fingerprint returns the first 160 bits of the SHA-256 of a genesis file, in groups that operators
// can read aloud to compare.
func Fingerprint(genesis []byte) string {
	sum := sha256.Sum256(genesis)
	var groups []string
	for i := range 10 {
		groups = append(groups, fmt.Sprintf("%x", sum[2*i:2*i+2]))
	}
	return strings.Join(groups, " ")
}

// Warnings describes properties of the network that are valid but probably unintended.
func (n *Network) Warnings() (list []string) {
	if n.Plan.Draft != 0 {
		list = append(list, fmt.Sprintf("protocol version %d is a draft: a later release may refuse "+
			"this network", n.Plan.Protocol))
	}
	if have := len(n.Organisations); have < minFaultTolerant {
		list = append(list, fmt.Sprintf("with %d organisations each one can stop the network: %d are "+
			"needed to continue without one", have, minFaultTolerant))
	}
	return list
}

// resolveWait is the timeout for resolving all host names.
const resolveWait = 5 * time.Second

// Unresolved returns a warning for each address whose host name this machine cannot resolve.
func (n *Network) Unresolved(ctx context.Context) (list []string) {
	ctx, cancel := context.WithTimeout(ctx, resolveWait)
	defer cancel()
	for _, o := range n.Organisations {
		host, _, _ := net.SplitHostPort(o.Address)
		if _, err := net.DefaultResolver.LookupHost(ctx, host); err != nil {
			list = append(list, fmt.Sprintf("the name %s of %s does not resolve on this machine",
				host, o.Name))
		}
	}
	return list
}

// checkListed checks that the organisations are exactly those that the plan lists.
func checkListed(p *Plan, all []*Organisation) error {
	var faults []error
	want := slices.Sorted(slices.Values(p.Organisations))
	if len(slices.Compact(slices.Clone(want))) != len(want) {
		faults = append(faults, errors.New("network.toml names an organisation twice"))
	}
	for _, name := range want {
		if !slices.ContainsFunc(all, func(o *Organisation) bool { return o.Name == name }) {
			faults = append(faults, fmt.Errorf("the file of %s is missing: ask it for %[1]s.org.json", name))
		}
	}
	for _, o := range all {
		if !slices.Contains(want, o.Name) {
			faults = append(faults, fmt.Errorf("network.toml does not name the organisation %s", o.Name))
		}
	}
	return errors.Join(faults...)
}

// checkDistinct checks that no name, address, certificate or key is shared between two
// organisations or two purposes.
func checkDistinct(all []*Organisation) error {
	var faults []error
	seen := map[string]string{}
	once := func(what, value, owner string) {
		if before, ok := seen[what+value]; ok {
			faults = append(faults, fmt.Errorf("%s and %s have the same %s: one of them has to run "+
				"weir org new again", before, owner, what))
		}
		seen[what+value] = owner
	}
	for _, o := range all {
		once("name", o.Name, o.Name)
		once("node name", o.Node, o.Name)
		once("node id", o.NodeID, o.Name)
		once("address", o.Address, o.Name)
		once("certificate", o.Certificate, o.Name)
		for _, k := range o.keys() {
			once("key", string(k.key[:]), "the "+k.name+" key of "+o.Name)
		}
	}
	return errors.Join(faults...)
}

// Peers returns the node addresses in a genesis file, as ID@HOST:PORT. Only a genesis file from
// NewNetwork has any.
func Peers(genesis []byte) (list []string, err error) {
	var doc struct {
		State struct {
			Gateways []struct {
				Address string `json:"address"`
			} `json:"gateways"`
		} `json:"app_state"`
	}
	if err := json.Unmarshal(genesis, &doc); err != nil {
		return nil, fmt.Errorf("the genesis file: %w", err)
	}
	for _, g := range doc.State.Gateways {
		if g.Address != "" {
			list = append(list, g.Address)
		}
	}
	return list, nil
}
